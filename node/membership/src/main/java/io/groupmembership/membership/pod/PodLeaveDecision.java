package io.groupmembership.membership.pod;

import io.groupmembership.membership.MemberSpec;

/**
 * What the goodbye of a pod's agent says about its application.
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

    /** The times are whole seconds, and two API servers may have taken them. */
    private static final int MARGIN_SECONDS = 1;

    /** @param pod has the member's name; a pod that is gone is {@link #UNCERTAIN} */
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
