package io.groupmembership.membership.pod;

import io.groupmembership.membership.Member;
import io.groupmembership.membership.Member.Revocation;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.pod.RunRule.Admission;
import io.groupmembership.membership.pod.RunRule.Fate;
import io.groupmembership.protocol.PodRun;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Decides on the join of a pod, given its present state.
 *
 * <ol>
 *   <li>If the same instance asks again, it is the same join, as long as its run lives. Once the run has ended, so has
 *       the membership.
 *   <li>An instance that waits to replace another does so for one run. Once that run has ended, it no longer waits.
 *   <li>If the application does not run, the pod does not join, and a membership of an earlier run ends.
 *   <li>Otherwise it joins, or replaces the previous run once that run's lease has expired.
 * </ol>
 */
public sealed interface PodJoin {
    /** The retry time while the previous run's lease expires. */
    int SOON_SECONDS = 1;

    /** @param run for the metadata of a new member */
    record Admit(Optional<String> run) implements PodJoin {}

    /**
     * Not now.
     *
     * @param former the previous member, whose membership must end first
     * @param fate of its run
     */
    record EndFormer(Member former, Fate fate, String why, int retryAfterSeconds) implements PodJoin {}

    /** @param waiting the joiner itself, if it waits to replace another and must stop waiting */
    record NotYet(Optional<MemberSpec> waiting, String why, int retryAfterSeconds) implements PodJoin {}

    /**
     * @param found the member that has the pod's name now
     * @param instance of the joiner
     * @param nowSeconds since 1970
     */
    static PodJoin of(PodSeen pod, String group, Optional<Member> found, Optional<UUID> instance, long nowSeconds) {
        Admission standing = RunRule.standing(pod, group, nowSeconds);
        if (standing instanceof Admission.Unbound) {
            return new Admit(Optional.empty());
        }
        Optional<Member> own = found.filter(member -> isOf(member.spec(), pod));
        Fate fate = own.map(member -> fate(pod, group, member.spec())).orElse(new Fate.Lives());
        boolean lives = fate instanceof Fate.Lives;
        if (own.filter(member -> member.spec().instance().equals(instance)).isPresent()) {
            return lives
                    ? new Admit(Optional.empty())
                    : new EndFormer(
                            own.get(),
                            fate,
                            fate instanceof Fate.Unlabelled
                                    ? "the pod has lost its label"
                                    : "the application run that joined has ended",
                            SOON_SECONDS);
        }
        Optional<MemberSpec> waiting = found.flatMap(member -> Optional.ofNullable(member.revocation()))
                .flatMap(Revocation::successor)
                .filter(successor -> successor.instance().equals(instance));
        return switch (standing) {
            case Admission.Runs(String run)
            when waiting.isEmpty() || PodRun.ofMember(waiting.get().metadata()).equals(Optional.of(run)) ->
                new Admit(Optional.of(run));
            case Admission.Runs _ -> new NotYet(waiting, "the application has been restarted since", SOON_SECONDS);
            case Admission.NotYet(String why, int seconds)
            when waiting.isPresent() || lives -> new NotYet(waiting, why, seconds);
            case Admission.NotYet(String why, int seconds) -> new EndFormer(own.orElseThrow(), fate, why, seconds);
            case Admission.Unbound _ -> throw new IllegalStateException("such a pod was admitted above");
        };
    }

    /** The fate of a member that is this pod. An agent that the user has put into the pod needs no label. */
    static Fate fate(PodSeen pod, String group, MemberSpec member) {
        Fate fate = fateOfRun(pod, member);
        boolean needsLabel = pod.injected() || member.isPodWithoutAgent();
        return fate instanceof Fate.Lives && needsLabel && !pod.group().equals(Optional.of(group))
                ? new Fate.Unlabelled()
                : fate;
    }

    /** A member without a run lives on. */
    static Fate fateOfRun(PodSeen pod, MemberSpec member) {
        Map<String, String> metadata = member.metadata();
        return PodRun.ofMember(metadata)
                .map(run -> RunRule.fate(pod, run, PodRun.askedSeconds(metadata)))
                .orElse(new Fate.Lives());
    }

    /** Whether a member is this pod, and not another pod with its name. */
    static boolean isOf(MemberSpec member, PodSeen pod) {
        return pod.uid().equals(member.metadata().get(PodRun.POD_UID));
    }
}
