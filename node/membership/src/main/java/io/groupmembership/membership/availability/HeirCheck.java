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
public class HeirCheck {

    /** Less than the time after which a planner tries again. */
    private static final long REUSE_NANOS = 500_000_000;

    /** With two intervals, the time in which a dead member is reported, even if its monitor has died too. */
    private static final long TAKEOVER_NANOS = 5_000_000_000L;

    public enum Verdict {
        AVAILABLE,
        UNAVAILABLE,
        PENDING
    }

    private static final class Heir {
        private Verdict verdict = Verdict.PENDING;
        private @Nullable Availability answer;
        private OptionalLong expiresNanos = OptionalLong.empty();
        private long silentSinceNanos;
        private long askedNanos;
        private @Nullable GroupPolicy policy;
    }

    private final GroupKey group;
    private final Prober prober;
    private final Supplier<GroupPolicy> policy;
    private final Map<Long, Heir> heirs = new HashMap<>();

    /** @param prober must run the planner again after each answer */
    public HeirCheck(GroupKey group, Prober prober, Supplier<GroupPolicy> policy) {
        this.group = group;
        this.prober = prober;
        this.policy = policy;
    }

    /** Starts a probe if it needs one. */
    public Verdict check(Member member, long nowNanos) {
        Heir heir = heirs.get(member.incarnation());
        if (heir == null) {
            heir = new Heir();
            heir.silentSinceNanos = nowNanos;
            heirs.put(member.incarnation(), heir);
            probe(member, heir);
        } else if (heir.expiresNanos.isPresent() && nowNanos - heir.expiresNanos.getAsLong() >= 0) {
            probe(member, heir);
        }
        heir.askedNanos = nowNanos;
        boolean isReported = prober.isReported(member);
        // a monitor may still follow the interval of the former policy
        GroupPolicy former = heir.policy;
        heir.policy = policy.get();
        if (isReported || !heir.policy.equals(former) || (heir.answer != null && heir.answer != Availability.SILENT)) {
            heir.silentSinceNanos = nowNanos;
        }
        if (heir.answer == null) {
            heir.verdict = isReported || heir.verdict == Verdict.UNAVAILABLE ? Verdict.UNAVAILABLE : Verdict.PENDING;
        } else {
            boolean passes = heir.answer == Availability.AVAILABLE
                    || nowNanos - heir.silentSinceNanos
                            > 2 * policy.get().intervalMillis() * 1_000_000 + TAKEOVER_NANOS;
            heir.verdict = passes ? Verdict.AVAILABLE : Verdict.UNAVAILABLE;
        }
        return heir.verdict;
    }

    private void probe(Member member, Heir heir) {
        heir.answer = null;
        heir.expiresNanos = OptionalLong.empty();
        prober.check(group, member, answer -> heir.answer = answer);
    }

    /** False if only its monitor vouches for it. The next {@link Succession} might then pass it over. */
    public boolean hasAnswered(Member member) {
        Heir heir = heirs.get(member.incarnation());
        return heir != null && heir.answer == Availability.AVAILABLE;
    }

    /** Starts no probe of a member that has never been checked, or has passed. */
    public boolean isKnownUnavailable(Member member, long nowNanos) {
        Heir heir = heirs.get(member.incarnation());
        if (heir == null || (heir.verdict == Verdict.AVAILABLE && !prober.isReported(member))) {
            return prober.isReported(member);
        }
        return check(member, nowNanos) == Verdict.UNAVAILABLE;
    }

    /** The planner has made its plan, and waits for no answer. Forgets the members that it has not asked about now. */
    public void planned(long nowNanos) {
        heirs.values().removeIf(heir -> heir.askedNanos != nowNanos);
        for (Heir heir : heirs.values()) {
            if (heir.answer != null && heir.expiresNanos.isEmpty()) {
                heir.expiresNanos = OptionalLong.of(nowNanos + REUSE_NANOS);
            }
        }
    }
}
