package io.groupmembership.protocol.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Who has led a group. Times are by the clock of the node that led then (RFC 3339, UTC).
 *
 * @param recorded false only from a node of 0.6.0 below format level 8, at which the record begins
 * @param terms the newest first. Between two terms, there may be a time without a leader
 */
public record Leaders(boolean recorded, List<Term> terms) {
    /**
     * The time for which a member had the lead, with one token.
     *
     * @param token the leader's fencing token
     * @param view the first view with this leader; null if it led already when the record began, at {@code since}
     * @param since by the clock of the node that led then, RFC 3339 in UTC
     * @param end null while it leads
     */
    public record Term(
            String memberId,
            long token,
            @Nullable Long view,
            String since,
            @Nullable TermEnd end) {}

    /**
     * How a term ended.
     *
     * @param view the first view after the term
     * @param reason left, crashed, evicted, replaced, drained, not-ready, gave-up, handed-over, recovered or restored
     * @param why the reason in words that follow the member's name, as in "was drained"
     */
    public record TermEnd(long view, String at, String reason, String why) {}
}
