package io.groupmembership.membership.availability;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Member;
import io.groupmembership.protocol.heartbeat.Availability;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells a group's planner whether a transferee, the member that is to get the lead or a shard, can take the work.
 *
 * <p>A member gets work only after it has answered a probe as available. An answer is valid until shortly after the
 * planner has made its plan. A member that has failed a probe, or that its monitor has reported, stays unavailable
 * until it passes one, so that no plan waits for it again. If it keeps missing probes but its monitor does not report
 * it, only this node's path to it is broken, and it counts as available. Not thread-safe.
 */
public class TransfereeCheck {

    /** How long an answer stays valid after a plan. It is shorter than the planners' retry delay. */
    private static final long REUSE_NANOS = 500_000_000;

    /** A dead member is reported within this time plus two intervals, even if its monitor has died too. */
    private static final long TAKEOVER_NANOS = 5_000_000_000L;

    public enum Verdict {
        AVAILABLE,
        UNAVAILABLE,
        PENDING
    }

    private static final class Transferee {
        private Verdict verdict = Verdict.PENDING;
        private @Nullable Availability answer;
        private OptionalLong expiresNanos = OptionalLong.empty();
        private long silentSinceNanos;
        private long checkedNanos;
        private @Nullable GroupPolicy policy;
    }

    private final GroupKey group;
    private final AvailabilityProber prober;
    private final Supplier<GroupPolicy> policy;
    private final Map<Long, Transferee> transferees = new HashMap<>();

    /**
     * Creates the check for one group.
     *
     * @param prober must run the planner again after each answer
     */
    public TransfereeCheck(GroupKey group, AvailabilityProber prober, Supplier<GroupPolicy> policy) {
        this.group = group;
        this.prober = prober;
        this.policy = policy;
    }

    /** Returns what is known about the member, and starts a probe if there is no recent one. */
    public Verdict check(Member member, long nowNanos) {
        Transferee transferee = transferees.get(member.incarnation());
        if (transferee == null) {
            transferee = new Transferee();
            transferee.silentSinceNanos = nowNanos;
            transferees.put(member.incarnation(), transferee);
            probe(member, transferee);
        } else if (transferee.expiresNanos.isPresent() && nowNanos - transferee.expiresNanos.getAsLong() >= 0) {
            probe(member, transferee);
        }
        transferee.checkedNanos = nowNanos;
        boolean isReported = prober.isReported(member);
        // a monitor may still follow the interval of the former policy
        GroupPolicy former = transferee.policy;
        transferee.policy = policy.get();
        if (isReported
                || !transferee.policy.equals(former)
                || (transferee.answer != null && transferee.answer != Availability.SILENT)) {
            transferee.silentSinceNanos = nowNanos;
        }
        if (transferee.answer == null) {
            transferee.verdict =
                    isReported || transferee.verdict == Verdict.UNAVAILABLE ? Verdict.UNAVAILABLE : Verdict.PENDING;
        } else {
            boolean passes = transferee.answer.isAvailable()
                    || nowNanos - transferee.silentSinceNanos
                            > 2 * policy.get().intervalMillis() * 1_000_000 + TAKEOVER_NANOS;
            transferee.verdict = passes ? Verdict.AVAILABLE : Verdict.UNAVAILABLE;
        }
        return transferee.verdict;
    }

    private void probe(Member member, Transferee transferee) {
        transferee.answer = null;
        transferee.expiresNanos = OptionalLong.empty();
        prober.check(group, member, answer -> transferee.answer = answer);
    }

    /**
     * Returns whether the member itself has answered as available. If only its monitor reaches it, a
     * {@link FailoverCoordinator} might skip it at the next handover.
     */
    public boolean hasAnswered(Member member) {
        Transferee transferee = transferees.get(member.incarnation());
        return transferee != null && transferee.answer != null && transferee.answer.isAvailable();
    }

    /**
     * Returns whether the member is known to be unavailable. This may probe it again, but not if it was never checked,
     * or has passed and is not reported.
     */
    public boolean isKnownUnavailable(Member member, long nowNanos) {
        Transferee transferee = transferees.get(member.incarnation());
        if (transferee == null || (transferee.verdict == Verdict.AVAILABLE && !prober.isReported(member))) {
            return prober.isReported(member);
        }
        return check(member, nowNanos) == Verdict.UNAVAILABLE;
    }

    /** Returns whether the member's monitor reports it as silent or disconnected. */
    public boolean isReported(Member member) {
        return prober.isReported(member);
    }

    /**
     * Call this when the planner has made its plan and awaits no answer. Members that the plan did not check are
     * forgotten.
     */
    public void onPlanned(long nowNanos) {
        transferees.values().removeIf(transferee -> transferee.checkedNanos != nowNanos);
        for (Transferee transferee : transferees.values()) {
            if (transferee.answer != null && transferee.expiresNanos.isEmpty()) {
                transferee.expiresNanos = OptionalLong.of(nowNanos + REUSE_NANOS);
            }
        }
    }
}
