package io.groupmembership.membership.pod;

import io.groupmembership.membership.Member;
import io.groupmembership.membership.Member.Revocation;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.pod.PodRunRules.Admission;
import io.groupmembership.membership.pod.PodRunRules.RunStatus;
import io.groupmembership.protocol.PodRun;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Decides whether a pod may join now. A <em>run</em> is one execution of its application; see {@link PodRunRules}.
 *
 * <ol>
 *   <li>If the same instance asks again, it is the same join, as long as its run lives. Once the run has ended, so has
 *       the membership.
 *   <li>An instance that waits to replace another does so for one run. Once that run has ended, it no longer waits.
 *   <li>If the application does not run, the pod does not join, and a membership of an earlier run ends.
 *   <li>Otherwise it joins, or replaces the previous run once that run's lease has expired.
 * </ol>
 */
public sealed interface PodJoinDecision {
    /** The retry delay while the previous run's lease expires. */
    int RETRY_SECONDS = 1;

    /**
     * The pod may join.
     *
     * @param run the run to record in the metadata of a new member
     */
    record Admit(Optional<String> run) implements PodJoinDecision {}

    /**
     * The pod must retry after its previous membership has ended.
     *
     * @param former the previous member, whose membership must end first
     * @param status the status of that member's run
     */
    record EndFormer(Member former, RunStatus status, String reason, int retryAfterSeconds)
            implements PodJoinDecision {}

    /**
     * The pod must retry later.
     *
     * @param waiting the joiner itself, if it waits to replace another and must stop waiting
     */
    record NotYet(Optional<MemberSpec> waiting, String reason, int retryAfterSeconds) implements PodJoinDecision {}

    /**
     * Decides on one join request.
     *
     * @param found the member that has the pod's name now
     * @param instance the joiner's instance
     * @param nowSeconds the time in seconds since 1970
     */
    static PodJoinDecision of(
            ObservedPod pod, String group, Optional<Member> found, Optional<UUID> instance, long nowSeconds) {
        Admission admission = PodRunRules.admission(pod, group, nowSeconds);
        if (admission instanceof Admission.Unbound) {
            return new Admit(Optional.empty());
        }
        Optional<Member> own = found.filter(member -> belongsTo(member.spec(), pod));
        RunStatus status = own.map(member -> status(pod, group, member.spec())).orElse(new RunStatus.Running());
        boolean isRunning = status instanceof RunStatus.Running;
        if (own.filter(member -> member.spec().instance().equals(instance)).isPresent()) {
            return isRunning
                    ? new Admit(Optional.empty())
                    : new EndFormer(
                            own.get(),
                            status,
                            status instanceof RunStatus.Unlabelled
                                    ? "the pod has lost its label"
                                    : "the application run that joined has ended",
                            RETRY_SECONDS);
        }
        Optional<MemberSpec> waiting = found.flatMap(member -> Optional.ofNullable(member.revocation()))
                .flatMap(Revocation::successor)
                .filter(successor -> successor.instance().equals(instance));
        return switch (admission) {
            case Admission.Runs(String run)
            when waiting.isEmpty() || PodRun.ofMember(waiting.get().metadata()).equals(Optional.of(run)) ->
                new Admit(Optional.of(run));
            case Admission.Runs _ -> new NotYet(waiting, "the application has been restarted since", RETRY_SECONDS);
            case Admission.NotYet(String reason, int seconds)
            when waiting.isPresent() || isRunning -> new NotYet(waiting, reason, seconds);
            case Admission.NotYet(String reason, int seconds) ->
                new EndFormer(own.orElseThrow(), status, reason, seconds);
            case Admission.Unbound _ -> throw new IllegalStateException("such a pod was admitted above");
        };
    }

    /**
     * Returns the status of this pod's member, from its run and the pod's label. An agent that the user has put into
     * the pod needs no label.
     */
    static RunStatus status(ObservedPod pod, String group, MemberSpec member) {
        RunStatus status = runStatus(pod, member);
        boolean needsLabel = pod.injected() || member.isPodWithoutAgent();
        return status instanceof RunStatus.Running && needsLabel && !pod.group().equals(Optional.of(group))
                ? new RunStatus.Unlabelled()
                : status;
    }

    /** Returns the status of the member's run. A member without a recorded run counts as running. */
    static RunStatus runStatus(ObservedPod pod, MemberSpec member) {
        Map<String, String> metadata = member.metadata();
        return PodRun.ofMember(metadata)
                .map(run -> PodRunRules.status(pod, run, PodRun.askedSeconds(metadata)))
                .orElse(new RunStatus.Running());
    }

    /** Returns whether a member is this pod, and not another pod with its name. */
    static boolean belongsTo(MemberSpec member, ObservedPod pod) {
        return pod.uid().equals(member.metadata().get(PodRun.POD_UID));
    }
}
