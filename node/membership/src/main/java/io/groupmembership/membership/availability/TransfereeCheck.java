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
 * Tells one group's planner whether a member can take work.
 *
 * <p>The rule: a member gets work only after it has answered a probe as available. An answer counts until the planner
 * has made its plan, and for a moment longer. A member that has failed, or that its monitor has reported, is unavailable
 * until it passes, so no plan waits for it again. If it stays silent, and its monitor does not report it, only this
 * node's path to it is broken, and it is available. Not thread-safe.
 */
public class TransfereeCheck {

    /** Less than the time after which a planner tries again. */
    private static final long REUSE_NANOS = 500_000_000;

    /** With two intervals, the time in which a dead member is reported, even if its monitor has died too. */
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

    /** @param prober must run the planner again after each answer */
    public TransfereeCheck(GroupKey group, AvailabilityProber prober, Supplier<GroupPolicy> policy) {
        this.group = group;
        this.prober = prober;
        this.policy = policy;
    }

    /** Starts a probe if it needs one. */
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
            boolean passes = transferee.answer == Availability.AVAILABLE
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

    /** False if only its monitor vouches for it. The next {@link FailoverCoordinator} might then pass it over. */
    public boolean hasAnswered(Member member) {
        Transferee transferee = transferees.get(member.incarnation());
        return transferee != null && transferee.answer == Availability.AVAILABLE;
    }

    /** Starts no probe of a member that has never been checked, or has passed. */
    public boolean isKnownUnavailable(Member member, long nowNanos) {
        Transferee transferee = transferees.get(member.incarnation());
        if (transferee == null || (transferee.verdict == Verdict.AVAILABLE && !prober.isReported(member))) {
            return prober.isReported(member);
        }
        return check(member, nowNanos) == Verdict.UNAVAILABLE;
    }

    /** The planner has made its plan, and waits for no answer. Forgets the members that it has not asked about now. */
    public void onPlanned(long nowNanos) {
        transferees.values().removeIf(transferee -> transferee.checkedNanos != nowNanos);
        for (Transferee transferee : transferees.values()) {
            if (transferee.answer != null && transferee.expiresNanos.isEmpty()) {
                transferee.expiresNanos = OptionalLong.of(nowNanos + REUSE_NANOS);
            }
        }
    }
}
