package io.groupmembership.membership;

import org.jspecify.annotations.Nullable;

/**
 * The time for which a member had the lead of its group, with one token. The times are by the clock of the node that
 * led then; only for people, no rule uses them.
 *
 * @param view the first view with this leader, or {@link #EARLIER}
 * @param end null while it leads
 */
public record LeaderTerm(
        String memberId,
        long incarnation,
        long token,
        long view,
        long sinceMillis,
        @Nullable End end) {
    /** Instead of a view: the member led already when the record began. */
    public static final long EARLIER = 0;

    /** @param view the first view after the term */
    public record End(long view, long atMillis, MemberChangeType reason) {}

    public boolean includes(long millis) {
        return millis >= sinceMillis && (end == null || millis < end.atMillis());
    }

    /** Clocks differ between nodes, but no term ends before it began. */
    public LeaderTerm ended(long inView, long atMillis, MemberChangeType reason) {
        return new LeaderTerm(
                memberId,
                incarnation,
                token,
                view,
                sinceMillis,
                new End(inView, Math.max(sinceMillis, atMillis), reason));
    }
}
