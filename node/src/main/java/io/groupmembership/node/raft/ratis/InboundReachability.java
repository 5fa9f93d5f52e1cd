package io.groupmembership.node.raft.ratis;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Finds out when the other nodes can reach this one after its start. Under the same name it may have a new address,
 * which each of them learns at its own time. Until then, it counts for the majority only as long as the leader stays.
 *
 * <p>Nodes ask each other for their capacity every few seconds, each on one stream. So this node is reachable once it
 * has as many incoming streams as there are nodes that answer its own requests.
 */
public final class InboundReachability {
    /**
     * After this long the node counts as reachable anyway, so that a node that never connects can't block it. It is
     * longer than a DNS server of Kubernetes caches a name.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(45);

    private final LongSupplier clockNanos;
    private final long startNanos;
    private int streams;
    private int respondingPeers = Integer.MAX_VALUE;
    private boolean reachable;

    /** @param hasFixedAddress whether the others know this node by its address, and not by a name */
    public InboundReachability(boolean hasFixedAddress, LongSupplier clockNanos) {
        this.reachable = hasFixedAddress;
        this.clockNanos = clockNanos;
        this.startNanos = clockNanos.getAsLong();
    }

    synchronized void onStreamOpened() {
        streams++;
    }

    synchronized void onStreamClosed() {
        streams--;
    }

    /** Records how many other nodes have answered the last poll. */
    public synchronized void setRespondingPeers(int nodes) {
        respondingPeers = nodes;
    }

    public synchronized boolean isReachable() {
        reachable |= streams >= respondingPeers || clockNanos.getAsLong() - startNanos > TIMEOUT.toNanos();
        return reachable;
    }
}
