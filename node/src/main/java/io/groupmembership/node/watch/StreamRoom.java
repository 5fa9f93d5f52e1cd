package io.groupmembership.node.watch;

import io.groupmembership.node.http.Problems;
import io.groupmembership.node.http.Quota;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * Limits the number and the heap of a node's streams. An agent can't work without its stream, so if there is no room for
 * it, the newest watchers lose theirs. Thread-safe.
 */
final class StreamRoom {

    private final int maxStreams;
    private final Quota heap;
    private final WatchStats stats;
    private final SequencedSet<Place> watchers = new LinkedHashSet<>();
    private int streams;

    /** What one stream needs. */
    static final class Place {
        private final long bytes;
        private final Runnable disconnect;
        private boolean taken;
        private boolean released;

        /** @param disconnect closes the stream's connection, without blocking */
        Place(long bytes, Runnable disconnect) {
            this.bytes = bytes;
            this.disconnect = disconnect;
        }
    }

    StreamRoom(int maxStreams, Quota heap, WatchStats stats) {
        this.maxStreams = maxStreams;
        this.heap = heap;
        this.stats = stats;
    }

    /** Throws a problem if there is no room. Does nothing if the client has left already. */
    synchronized void take(Place place, boolean isAgent) {
        if (place.released) {
            return;
        }
        while (streams >= maxStreams || !heap.tryTake(place.bytes)) {
            stats.countRefusal();
            if (!isAgent || watchers.isEmpty()) {
                throw Problems.unavailable(
                        streams >= maxStreams
                                ? "this node already serves its limit of " + maxStreams + " watchers: use another node"
                                : "the heap of this node has no room for more watchers: use another node");
            }
            Place newest = watchers.getLast();
            release(newest);
            newest.disconnect.run();
        }
        streams++;
        place.taken = true;
        if (!isAgent) {
            watchers.add(place);
        }
    }

    synchronized void release(Place place) {
        if (place.taken && !place.released) {
            streams--;
            heap.giveBack(place.bytes);
            watchers.remove(place);
        }
        place.released = true;
    }
}
