package io.groupmembership.node.watch;

import io.groupmembership.membership.ViewChange;
import io.groupmembership.node.api.groups.JsonBodyEncoder;
import io.groupmembership.node.api.groups.MetadataFilter;
import io.groupmembership.node.api.groups.ViewSnapshot;
import io.groupmembership.node.http.memory.EncodedBody;
import io.groupmembership.node.http.request.Requester;
import io.groupmembership.node.raft.replica.Replica;
import io.vertx.core.Context;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/**
 * Fetches what watchers are missing, on a separate thread. Equal requests that wait at the same time share one read of
 * the state and one encoding. Each watcher has at most one request, so their number bounds the queue.
 */
@ApplicationScoped
class CatchUpFetcher {
    /** The most frames in one result: about as many as a client reads at once. The rest is fetched afterwards. */
    static final int MAX_FRAMES = 256;

    /** A result also ends with the change that brings it to this size. */
    private static final long ANSWER_BYTES = 256 * 1024;

    /** The limit on frames that the event loops have not handled yet. A larger result is delivered on its own. */
    private static final int MAX_IN_FLIGHT_BYTES = 1024 * 1024;

    private static final Logger LOG = Logger.getLogger(CatchUpFetcher.class);

    private record Cursor(WatchTarget target, long position) {}

    private record Request(Cursor cursor, Receiver receiver) {}

    /** A watcher, and the event loop on which it gets its result. */
    record Receiver(Context loop, ViewWatcher watcher) {
        private void accept(CatchUpResult answer) {
            loop.runOnContext(_ -> watcher.onCatchUp(answer));
        }
    }

    private final Replica replica;
    private final JsonBodyEncoder bodies;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("gm-catch-up").factory());
    private final ConcurrentLinkedQueue<Request> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final Semaphore inFlightBytes = new Semaphore(MAX_IN_FLIGHT_BYTES);

    CatchUpFetcher(Replica replica, JsonBodyEncoder bodies) {
        this.replica = replica;
        this.bodies = bodies;
    }

    void request(WatchTarget target, long position, Receiver receiver) {
        waiting.add(new Request(new Cursor(target, position), receiver));
        if (scheduled.compareAndSet(false, true)) {
            thread.execute(this::serve);
        }
    }

    private void serve() {
        scheduled.set(false);
        Map<Cursor, List<Receiver>> receivers = new LinkedHashMap<>();
        for (Request next = waiting.poll(); next != null; next = waiting.poll()) {
            receivers
                    .computeIfAbsent(next.cursor(), cursor -> new ArrayList<>())
                    .add(next.receiver());
        }
        receivers.forEach((cursor, all) -> {
            if (all.stream().anyMatch(receiver -> receiver.watcher().isOpen())) {
                serve(cursor, all);
            }
        });
    }

    private void serve(Cursor cursor, List<Receiver> receivers) {
        try {
            CatchUpDecision decision =
                    replica.read(state -> CatchUpDecision.of(state, cursor.target(), cursor.position()));
            switch (decision) {
                case CatchUpDecision.Changes changes -> deliver(frames(cursor.target(), changes), receivers);
                case CatchUpDecision.FullViews fullViews ->
                    receivers.forEach(receiver -> send(cursor.target(), fullViews, receiver));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.warnf(e, "can't serve the watchers of %s", cursor.target());
            receivers.forEach(receiver -> receiver.accept(new CatchUpResult.Failed(e)));
        }
    }

    /**
     * Passes frames to the watchers. It blocks if the event loops are behind, but only briefly: they never wait for a
     * client.
     */
    private void deliver(CatchUpResult.Frames answer, List<Receiver> receivers) throws InterruptedException {
        int bytes = Math.min(
                MAX_IN_FLIGHT_BYTES,
                answer.frames().stream()
                        .mapToInt(frame -> frame.bytes().length())
                        .sum());
        inFlightBytes.acquire(bytes);
        receivers.forEach(receiver -> receiver.accept(answer));
        List<Context> loops = receivers.stream().map(Receiver::loop).distinct().toList();
        AtomicInteger busy = new AtomicInteger(loops.size());
        loops.forEach(loop -> loop.runOnContext(_ -> inFlightBytes.release(busy.decrementAndGet() == 0 ? bytes : 0)));
    }

    private static CatchUpResult.Frames frames(WatchTarget target, CatchUpDecision.Changes missing) {
        List<ViewChange> changes = missing.changes().subList(0, end(missing.changes()));
        List<EventFrame> frames = switch (target) {
            case WatchTarget.Group _ -> oneByOne(changes.stream(), missing);
            case WatchTarget.Selection selection -> oneByOne(changes.stream().map(selection.filter()::select), missing);
            case WatchTarget.Everything _ -> EventEncoder.ofEntries(changes, missing.monitors());
        };
        return new CatchUpResult.Frames(
                frames, changes.size() == missing.changes().size(), missing.head());
    }

    private static List<EventFrame> oneByOne(Stream<ViewChange> changes, CatchUpDecision.Changes missing) {
        return changes.map(change -> EventEncoder.ofGroup(List.of(change), missing.monitors()))
                .toList();
    }

    /** Returns how many of the changes fit into one result. A log entry is never split. */
    private static int end(List<ViewChange> changes) {
        int end = 0;
        long bytes = 0;
        while (end < changes.size()
                && ((end < MAX_FRAMES && bytes < ANSWER_BYTES)
                        || changes.get(end).position() == changes.get(end - 1).position())) {
            bytes += changes.get(end++).weightBytes();
        }
        return end;
    }

    private void send(WatchTarget target, CatchUpDecision.FullViews fullViews, Receiver receiver) {
        Requester requester = new Requester(target.namespace(), receiver.watcher()::isOpen);
        boolean whole = target instanceof WatchTarget.Everything;
        CompletableFuture<EncodedBody> encoding = switch (target) {
            case WatchTarget.Group _ -> bodies.view(requester, fullViews.views().getFirst(), MetadataFilter.EVERYONE);
            case WatchTarget.Selection selection ->
                bodies.view(requester, fullViews.views().getFirst(), selection.filter());
            case WatchTarget.Everything _ -> all(requester, fullViews);
        };
        encoding.<CatchUpResult>handle((body, failure) -> body == null
                        ? new CatchUpResult.Failed(failure)
                        : new CatchUpResult.FullViews(
                                fullViews.reset(),
                                whole ? "" : EventEncoder.head(fullViews.event(), fullViews.head()),
                                body,
                                whole ? "" : "\n\n",
                                fullViews.head()))
                .thenAccept(receiver::accept)
                .exceptionally(failure -> {
                    LOG.error("a watcher's answer was lost", failure);
                    throw new IllegalStateException(failure);
                });
    }

    private CompletableFuture<EncodedBody> all(Requester requester, CatchUpDecision.FullViews fullViews) {
        record Key(String namespace, String event, long position, long assignmentGeneration) {}
        List<ViewSnapshot> views = fullViews.views();
        long generation = views.isEmpty() ? 0 : views.getFirst().assignmentGeneration();
        int items = views.stream()
                .mapToInt(view -> 1 + view.view().members().size())
                .sum();
        return bodies.encode(
                requester,
                new Key(requester.namespace(), fullViews.event(), fullViews.head(), generation),
                items,
                json -> EventEncoder.writeAll(json, fullViews.event(), views, fullViews.head()));
    }

    @PreDestroy
    void stop() {
        thread.shutdownNow();
    }

    /** A {@link CatchUpDecision}, encoded. */
    sealed interface CatchUpResult {
        /**
         * @param complete whether a watcher is up to date after these; otherwise there is more to fetch
         * @param head the newest position when the history was read
         */
        record Frames(List<EventFrame> frames, boolean complete, long head) implements CatchUpResult {}

        /**
         * A whole view, or the views of all groups.
         *
         * @param before the part of the event before the body; empty if the body has whole events
         */
        record FullViews(boolean reset, String before, EncodedBody body, String after, long head)
                implements CatchUpResult {}

        /** The catch-up failed. */
        record Failed(Throwable reason) implements CatchUpResult {}
    }
}
