package io.groupmembership.protocol.lease;

import org.jspecify.annotations.Nullable;

/**
 * All that an agent needs to know about its member: the data of an event of type {@code member}.
 *
 * @param view the group's view number; if {@code reason} is set, the first view without the member
 * @param incarnation the agent's own while it is a member, otherwise that of a successor, or 0
 * @param reason why the agent's incarnation has left; null if it has not, or if that is no longer on record
 * @param leadOrder the member with the lowest order leads; 0 if it can't lead
 * @param yields whether it was asked to hand the lead over
 * @param boundToRun whether the nodes have bound it to a run of its pod's application
 * @param outlasts whether its group outlasts outages of the nodes, so that promises must be short
 * @param revoked whether it is on its way out of such a group
 * @param wasDrained whether it was drained when it left; null if it has not, or if that is no longer on record
 * @param shards the member's shards, with the log position of this state; null unless it is a member
 * @param idle whether it neither leads, nor is next in line, nor takes shards. A change may wait for the next
 *     repetition
 * @param terminating whether its pod is being deleted
 */
public record OwnState(
        long view,
        long incarnation,
        @Nullable String reason,
        boolean leads,
        boolean drained,
        boolean ready,
        long leadOrder,
        boolean yields,
        boolean boundToRun,
        boolean outlasts,
        boolean revoked,
        @Nullable Boolean wasDrained,
        @Nullable ShardList shards,
        boolean idle,
        boolean terminating) {
    /** The type of the event. */
    public static final String EVENT = "member";

    /** Nodes repeat the state at this interval. If it is large, they mostly send a comment instead. */
    public static final long REPEAT_NANOS = 5_000_000_000L;

    /** After this silence, an agent moves to another node. */
    public static final long SILENCE_LIMIT_NANOS = 12_000_000_000L;

    /** The {@link #fingerprint} of a member whose agent must keep its stream. */
    public static final long NEEDS_STREAM = 0;

    /** The {@link #fingerprint} of an idle member after its removal. It is even, so it matches no state. */
    public static final long REMOVED = 2;

    /**
     * The state of an idle member as one number, which its pings carry. It is the same on every node, and is no hash:
     * two states never share one. The order of the bits is part of the heartbeat protocol.
     */
    public long fingerprint() {
        long bits = leadOrder;
        for (boolean flag : new boolean[] {drained, ready, yields, boundToRun, outlasts, revoked, terminating, idle}) {
            bits = (bits << 1) | (flag ? 1 : 0);
        }
        return idle ? bits : NEEDS_STREAM;
    }

    /** Returns the state for an incarnation that is not in the view. */
    public static OwnState absent(long view, long successor, @Nullable String reason, @Nullable Boolean wasDrained) {
        return new OwnState(
                view,
                successor,
                reason,
                false,
                false,
                false,
                0,
                false,
                false,
                false,
                false,
                wasDrained,
                null,
                false,
                false);
    }
}
