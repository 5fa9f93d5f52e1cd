package io.groupmembership.sidecar.rules.membership;

import io.groupmembership.protocol.lease.OwnState;
import io.groupmembership.protocol.lease.ShardList;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a group's event that matter to one member.
 *
 * @param full whether the event lists the whole view (snapshot, reset) or one change (view)
 * @param view the view's number
 * @param leader the memberId of the leader in that view; null if there is none
 * @param listedIncarnation the incarnation that the event lists for the memberId, in the view or as joined; 0 if it
 *     lists none
 * @param leftReason why the member's own incarnation left; null if the event does not say so
 * @param entry the state of the member's own incarnation as a possible leader; null if the event has none
 * @param boundToRun whether the event shows that the nodes have bound this incarnation to a run of its pod's
 *     application
 * @param shards null unless the event is the {@link OwnState} of a member
 */
public record GroupEvent(
        boolean full,
        long view,
        @Nullable String leader,
        long listedIncarnation,
        @Nullable String leftReason,
        @Nullable MemberEntry entry,
        boolean boundToRun,
        @Nullable ShardList shards) {
    /** Creates an event about the whole group, which has no shards. */
    public GroupEvent(
            boolean full,
            long view,
            @Nullable String leader,
            long listedIncarnation,
            @Nullable String leftReason,
            @Nullable MemberEntry entry,
            boolean boundToRun) {
        this(full, view, leader, listedIncarnation, leftReason, entry, boundToRun, null);
    }

    /** Converts the member's own state. It counts as a full view, in which no other member matters. */
    public static GroupEvent of(OwnState own, String memberId) {
        return new GroupEvent(
                true,
                own.view(),
                own.leads() ? memberId : null,
                own.incarnation(),
                own.reason(),
                entry(own),
                own.boundToRun(),
                own.shards());
    }

    private static @Nullable MemberEntry entry(OwnState own) {
        if (own.shards() != null) {
            return new MemberEntry(
                    own.drained(),
                    own.ready(),
                    own.leadOrder(),
                    own.yields(),
                    own.outlasts(),
                    own.revoked(),
                    own.fingerprint(),
                    own.terminating());
        }
        Boolean wasDrained = own.wasDrained();
        return wasDrained == null ? null : new MemberEntry(wasDrained, false, 0);
    }

    /**
     * What an event says about the agent's own member. Only an {@link OwnState} has the fields from {@code yields} on.
     *
     * @param order the member with the lowest order leads; 0 if it can't lead
     * @param yields whether the member was asked to hand the lead over
     */
    public record MemberEntry(
            boolean drained,
            boolean ready,
            long order,
            boolean yields,
            boolean outlasts,
            boolean revoked,
            long fingerprint,
            boolean terminating) {
        public MemberEntry(boolean drained, boolean ready, long order) {
            this(drained, ready, order, false, false, false, OwnState.NEEDS_STREAM, false);
        }
    }
}
