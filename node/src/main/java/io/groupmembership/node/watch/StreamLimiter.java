package io.groupmembership.node.watch;

import io.groupmembership.node.NodeSettings;
import io.groupmembership.node.OpenFileLimit;
import io.groupmembership.node.http.memory.Holdings;
import io.groupmembership.node.http.memory.HttpMemory;
import io.groupmembership.node.http.memory.Quota;
import io.groupmembership.node.http.problem.ProblemException;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.request.Requester;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;

/**
 * Limits the number and the heap of a node's streams. If there is no room for one, the namespace that holds the most
 * gives way: first its oldest watchers, which may have leaked, and then its newest agents. Otherwise an agent, which
 * can't work without its stream, displaces the newest watchers of its own namespace. Thread-safe.
 */
@Singleton
final class StreamLimiter {
    /** The operator counts as a namespace of its own, so its one stream never gives way. No namespace has this name. */
    static final String OPERATOR = "(operator)";

    private final int maxStreams;
    private final Quota heap;
    private final WatchStats stats;
    private final Holdings counts = new Holdings();
    private final Holdings bytes = new Holdings();
    private final Map<Holder, SequencedSet<Permit>> permits = new HashMap<>();

    /** The agents of a namespace, or its other clients. */
    record Holder(String namespace, boolean isAgent) {}

    /** One stream's share of the limits. */
    static final class Permit {
        private final Holder holder;
        private final long bytes;
        private final Runnable disconnect;
        private boolean acquired;
        private boolean released;

        /** @param disconnect closes the stream's connection, without blocking */
        Permit(Holder holder, long bytes, Runnable disconnect) {
            this.holder = holder;
            this.bytes = bytes;
            this.disconnect = disconnect;
        }
    }

    @Inject
    StreamLimiter(NodeSettings settings, HttpMemory memory, WatchStats stats) {
        this(Math.min(settings.maxWatchers(), OpenFileLimit.ofThisProcess().maxStreams()), memory.streams(), stats);
    }

    StreamLimiter(int maxStreams, Quota heap, WatchStats stats) {
        this.maxStreams = maxStreams;
        this.heap = heap;
        this.stats = stats;
    }

    /**
     * Admits a stream, or throws a problem if there is no room. Does nothing if the client has already disconnected.
     */
    synchronized void acquire(Permit permit) {
        if (permit.released) {
            return;
        }
        while (isAtMaxStreams() || !heap.tryAcquire(permit.bytes)) {
            stats.countRefusal();
            Permit displaced = displacedBy(permit).orElseThrow(() -> refusal(permit.holder.namespace()));
            release(displaced);
            displaced.disconnect.run();
        }
        permit.acquired = true;
        counts.add(permit.holder.namespace(), 1);
        bytes.add(permit.holder.namespace(), permit.bytes);
        permits.computeIfAbsent(permit.holder, _ -> new LinkedHashSet<>()).add(permit);
    }

    private boolean isAtMaxStreams() {
        return counts.total() >= maxStreams;
    }

    private Optional<Permit> displacedBy(Permit newcomer) {
        String namespace = newcomer.holder.namespace();
        Optional<String> largest =
                isAtMaxStreams() ? counts.givingWayTo(namespace, 1) : bytes.givingWayTo(namespace, newcomer.bytes);
        return largest.flatMap(other -> held(other, false)
                        .map(SequencedSet::getFirst)
                        .or(() -> held(other, true).map(SequencedSet::getLast)))
                .or(() -> held(namespace, false)
                        .filter(_ -> newcomer.holder.isAgent())
                        .map(SequencedSet::getLast));
    }

    private Optional<SequencedSet<Permit>> held(String namespace, boolean isAgent) {
        return Optional.ofNullable(permits.get(new Holder(namespace, isAgent)));
    }

    /** Names only the caller's own namespace. No other holds much more, or it would have given way. */
    private ProblemException refusal(String namespace) {
        return Problems.unavailable((isAtMaxStreams()
                        ? "this node already serves its limit of " + maxStreams + " watchers"
                        : "the heap of this node has no room for more watchers")
                + ", with " + counts.of(namespace) + " of its " + counts.total() + " streams for "
                + Requester.describe(namespace) + ": close some, or use another node");
    }

    synchronized void release(Permit permit) {
        if (permit.acquired && !permit.released) {
            counts.add(permit.holder.namespace(), -1);
            bytes.add(permit.holder.namespace(), -permit.bytes);
            heap.release(permit.bytes);
            permits.computeIfPresent(permit.holder, (_, held) -> held.remove(permit) && held.isEmpty() ? null : held);
        }
        permit.released = true;
    }

    synchronized Map<String, Long> countsByNamespace() {
        return counts.byNamespace();
    }

    /** Returns how full the fuller of the two limits is. */
    synchronized int percentUsed() {
        return Math.toIntExact(
                Math.max(100 * counts.total() / Math.max(1, maxStreams), 100 * heap.used() / heap.limit()));
    }
}
