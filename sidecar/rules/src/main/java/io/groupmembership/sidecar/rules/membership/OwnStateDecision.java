package io.groupmembership.sidecar.rules.membership;

import io.groupmembership.protocol.lease.OwnState;
import io.groupmembership.protocol.lease.ShardList;

/**
 * Decides what an event of the member's stream means for one of its incarnations.
 *
 * <p>An incarnation leaves once and never comes back, so an event that reports this is always right. If an event merely
 * lacks the incarnation, that only matters if its view is newer than what the member already knows: a node that lags
 * behind may not know the member yet.
 */
sealed interface OwnStateDecision {
    /** The member is still in the group, and the event is up to date. */
    record Present(ShardList shards) implements OwnStateDecision {}

    /** The member is out of the group. The reason is one of the API's, or {@link #MISSING}. */
    record Gone(String reason) implements OwnStateDecision {}

    /** The node's view is older than the one that the member knows. */
    record Outdated() implements OwnStateDecision {}

    /** The reason if the removal is no longer on record. */
    String MISSING = "missing";

    /**
     * @param incarnation the member's own
     * @param knownView the newest view in which the member has seen itself, or the one before its first
     */
    static OwnStateDecision of(OwnState own, long incarnation, long knownView) {
        String reason = own.reason();
        if (reason != null) {
            return new Gone(reason);
        }
        ShardList shards = own.shards();
        if (own.incarnation() == incarnation && shards != null) {
            return own.view() < knownView ? new Outdated() : new Present(shards);
        }
        if (own.incarnation() > incarnation) {
            return new Gone("replaced");
        }
        return own.view() <= knownView ? new Outdated() : new Gone(MISSING);
    }
}
