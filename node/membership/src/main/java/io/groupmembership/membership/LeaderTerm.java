package io.groupmembership.membership;

import org.jspecify.annotations.Nullable;

/**
 * A period in which one member led its group with one token; it is unrelated to Raft's terms. The times come from the
 * clock of the Raft leader, and are only displayed. No rule uses them.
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
    /** Stands for the view if the member was already leading when the cluster began to record terms. */
    public static final long EARLIER = 0;

    /**
     * When and why a term ended.
     *
     * @param view the first view after the term
     */
    public record End(long view, long atMillis, MemberChangeType reason) {}

    public boolean includes(long millis) {
        return millis >= sinceMillis && (end == null || millis < end.atMillis());
    }

    /** Returns a copy that has ended. Its end is never before its start, although the nodes' clocks differ. */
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
