package io.groupmembership.node.watch;

import io.groupmembership.node.http.memory.Quota;
import io.groupmembership.node.http.problem.Problems;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * Limits the number and the heap of a node's streams. An agent can't work without its stream, so if there is no room
 * for it, the newest watchers lose theirs. Thread-safe.
 */
final class StreamLimiter {

    private final int maxStreams;
    private final Quota heap;
    private final WatchStats stats;
    private final SequencedSet<Permit> watchers = new LinkedHashSet<>();
    private int streams;

    /** One stream's share of the limits. */
    static final class Permit {
        private final long bytes;
        private final Runnable disconnect;
        private boolean acquired;
        private boolean released;

        /** @param disconnect closes the stream's connection, without blocking */
        Permit(long bytes, Runnable disconnect) {
            this.bytes = bytes;
            this.disconnect = disconnect;
        }
    }

    StreamLimiter(int maxStreams, Quota heap, WatchStats stats) {
        this.maxStreams = maxStreams;
        this.heap = heap;
        this.stats = stats;
    }

    /**
     * Admits a stream, or throws a problem if there is no room. Does nothing if the client has already disconnected.
     */
    synchronized void acquire(Permit permit, boolean isAgent) {
        if (permit.released) {
            return;
        }
        while (streams >= maxStreams || !heap.tryAcquire(permit.bytes)) {
            stats.countRefusal();
            if (!isAgent || watchers.isEmpty()) {
                throw Problems.unavailable(
                        streams >= maxStreams
                                ? "this node already serves its limit of " + maxStreams + " watchers: use another node"
                                : "the heap of this node has no room for more watchers: use another node");
            }
            Permit newest = watchers.getLast();
            release(newest);
            newest.disconnect.run();
        }
        streams++;
        permit.acquired = true;
        if (!isAgent) {
            watchers.add(permit);
        }
    }

    synchronized void release(Permit permit) {
        if (permit.acquired && !permit.released) {
            streams--;
            heap.release(permit.bytes);
            watchers.remove(permit);
        }
        permit.released = true;
    }
}
