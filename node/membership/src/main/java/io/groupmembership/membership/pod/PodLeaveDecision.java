package io.groupmembership.membership.pod;

import io.groupmembership.membership.MemberSpec;

/**
 * Decides whether a pod's application has ended when its agent sends a leave.
 *
 * <p>While the grace period of a deleted pod lasts, the kubelet stops the sidecar only after the application has ended,
 * and reports that end later. When the period is over, it stops the sidecar at once, but gives the application two more
 * seconds.
 */
public enum PodLeaveDecision {
    /** The application has ended: the member leaves at once. */
    ENDED,
    /** The agent stops alone, or the kubelet has not reported the application's end yet. */
    RUNS,
    /** The application is being killed, but may still act: the membership ends when its lease expires. */
    UNCERTAIN;

    /** A margin for the grace period, whose timestamps are whole seconds and may come from two API servers. */
    private static final int MARGIN_SECONDS = 1;

    /**
     * Decides for one member.
     *
     * @param pod the pod with the member's name; if there is none, use {@link #UNCERTAIN}
     */
    public static PodLeaveDecision of(ObservedPod pod, MemberSpec member) {
        if (!PodJoinDecision.belongsTo(member, pod)) {
            return UNCERTAIN;
        }
        if (PodJoinDecision.runStatus(pod, member) instanceof PodRunRules.RunStatus.Ended) {
            return ENDED;
        }
        if (!pod.deleting()) {
            return RUNS;
        }
        return pod.graceLeftSeconds().getAsLong() > MARGIN_SECONDS ? ENDED : UNCERTAIN;
    }
}
