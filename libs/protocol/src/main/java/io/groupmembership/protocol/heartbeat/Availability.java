package io.groupmembership.protocol.heartbeat;

import java.util.List;

/**
 * Whether a member can take the lead or a shard. Its agent says so in each answer, so the order is part of the format.
 */
public enum Availability {
    /** An agent that does not track its availability always says this. */
    AVAILABLE,
    /** The agent is about to leave. */
    STOPPING,
    /** The agent answers heartbeats, but can't use the nodes' API. The work that it has goes on. */
    DISCONNECTED,
    /** It is disconnected and runs no work, and its application takes shards. */
    WAITS_FOR_SHARDS,
    /** It is disconnected and runs no work, and its application takes the lead, and perhaps shards too. */
    WAITS_FOR_LEAD,
    /**
     * The agent is opening its stream, because it was idle or the stream has just ended. It knows within three seconds
     * whether that works.
     */
    CONNECTING,
    /**
     * It is available, and a node has just answered its request promptly, so the nodes' API is not overloaded. Older
     * nodes read this as {@link #AVAILABLE}.
     */
    RESPONSIVE,
    /** The member has not answered. No agent sends this. */
    SILENT;

    private static final List<Availability> ALL = List.of(values());

    /** An unknown code has no effect, as with nodes that know none. */
    static Availability ofCode(long code) {
        return code < SILENT.ordinal() ? ALL.get((int) code) : AVAILABLE;
    }

    public boolean isAvailable() {
        return this == AVAILABLE || this == RESPONSIVE;
    }

    public boolean isDisconnected() {
        return this == DISCONNECTED || isStalled();
    }

    /** Whether the member can't start work that it is given, and has none that its removal would stop. */
    public boolean isStalled() {
        return this == WAITS_FOR_SHARDS || this == WAITS_FOR_LEAD;
    }
}
