package io.groupmembership.node.watch;

import io.groupmembership.membership.ViewChange;
import io.groupmembership.node.api.groups.EncodedBodies;
import io.groupmembership.node.api.groups.ViewReading;
import io.groupmembership.node.http.EncodedBody;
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
class CatchUps {
    /** How many frames one answer has: about as many as a client reads at once. The rest is fetched afterwards. */
    static final int MAX_FRAMES = 256;

    /** An answer also ends with the change that reaches this weight. */
    private static final long ANSWER_BYTES = 256 * 1024;

    /** The frames that event loops have not handled yet. A larger answer goes alone. */
    private static final int PASSING_BYTES = 1024 * 1024;

    private static final Logger LOG = Logger.getLogger(CatchUps.class);

    private record Lack(Watched watched, long position) {}

    private record Request(Lack lack, Receiver receiver) {}

    /** A watcher, which gets one answer on its event loop. */
    record Receiver(Context loop, Watcher watcher) {
        private void accept(CatchUpAnswer answer) {
            loop.runOnContext(_ -> watcher.caughtUp(answer));
        }
    }

    private final Replica replica;
    private final EncodedBodies bodies;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("gm-catch-up").factory());
    private final ConcurrentLinkedQueue<Request> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final Semaphore passing = new Semaphore(PASSING_BYTES);

    CatchUps(Replica replica, EncodedBodies bodies) {
        this.replica = replica;
        this.bodies = bodies;
    }

    void request(Watched watched, long position, Receiver receiver) {
        waiting.add(new Request(new Lack(watched, position), receiver));
        if (scheduled.compareAndSet(false, true)) {
            thread.execute(this::serve);
        }
    }

    private void serve() {
        scheduled.set(false);
        Map<Lack, List<Receiver>> receivers = new LinkedHashMap<>();
        for (Request next = waiting.poll(); next != null; next = waiting.poll()) {
            receivers.computeIfAbsent(next.lack(), lack -> new ArrayList<>()).add(next.receiver());
        }
        receivers.forEach(this::serve);
    }

    private void serve(Lack lack, List<Receiver> receivers) {
        try {
            CatchUpDecision decision =
                    replica.read(state -> CatchUpDecision.of(state, lack.watched(), lack.position()));
            switch (decision) {
                case CatchUpDecision.Changes changes -> pass(frames(lack.watched(), changes), receivers);
                case CatchUpDecision.Anew anew -> receivers.forEach(receiver -> send(lack.watched(), anew, receiver));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.warnf(e, "can't serve the watchers of %s", lack.watched());
            receivers.forEach(receiver -> receiver.accept(new CatchUpAnswer.Failed(e)));
        }
    }

    /** Waits if the event loops are behind. They never wait for a client, so this is brief. */
    private void pass(CatchUpAnswer.Frames answer, List<Receiver> receivers) throws InterruptedException {
        int bytes = Math.min(
                PASSING_BYTES,
                answer.frames().stream()
                        .mapToInt(frame -> frame.bytes().length())
                        .sum());
        passing.acquire(bytes);
        receivers.forEach(receiver -> receiver.accept(answer));
        List<Context> loops = receivers.stream().map(Receiver::loop).distinct().toList();
        AtomicInteger busy = new AtomicInteger(loops.size());
        loops.forEach(loop -> loop.runOnContext(_ -> passing.release(busy.decrementAndGet() == 0 ? bytes : 0)));
    }

    private static CatchUpAnswer.Frames frames(Watched watched, CatchUpDecision.Changes lacking) {
        List<ViewChange> changes = lacking.changes().subList(0, end(lacking.changes()));
        List<Frame> frames = switch (watched) {
            case Watched.Group _ -> oneByOne(changes.stream(), lacking);
            case Watched.Selection selection -> oneByOne(changes.stream().map(selection.filter()::select), lacking);
            case Watched.Everything _ -> EventEncoder.ofEntries(changes, lacking.monitors());
        };
        return new CatchUpAnswer.Frames(
                frames, changes.size() == lacking.changes().size(), lacking.head());
    }

    private static List<Frame> oneByOne(Stream<ViewChange> changes, CatchUpDecision.Changes lacking) {
        return changes.map(change -> EventEncoder.ofGroup(List.of(change), lacking.monitors()))
                .toList();
    }

    /** How many of the changes one answer has. A log entry is never split. */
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

    private void send(Watched watched, CatchUpDecision.Anew anew, Receiver receiver) {
        boolean whole = watched instanceof Watched.Everything;
        CompletableFuture<EncodedBody> encoding = switch (watched) {
            case Watched.Group _ -> bodies.view(anew.views().getFirst());
            case Watched.Selection selection -> bodies.view(anew.views().getFirst(), selection.filter());
            case Watched.Everything _ -> all(anew);
        };
        encoding.<CatchUpAnswer>handle((body, failure) -> body == null
                        ? new CatchUpAnswer.Failed(failure)
                        : new CatchUpAnswer.Anew(
                                anew.reset(),
                                whole ? "" : EventEncoder.head(anew.event(), anew.head()),
                                body,
                                whole ? "" : "\n\n",
                                anew.head()))
                .thenAccept(receiver::accept)
                .exceptionally(failure -> {
                    LOG.error("a watcher's answer was lost", failure);
                    throw new IllegalStateException(failure);
                });
    }

    private CompletableFuture<EncodedBody> all(CatchUpDecision.Anew anew) {
        record Key(String event, long position, long assignmentGeneration) {}
        List<ViewReading> views = anew.views();
        long generation = views.isEmpty() ? 0 : views.getFirst().assignmentGeneration();
        int items = views.stream()
                .mapToInt(view -> 1 + view.view().members().size())
                .sum();
        return bodies.encode(
                new Key(anew.event(), anew.head(), generation),
                items,
                json -> EventEncoder.writeAll(json, anew.event(), views, anew.head()));
    }

    @PreDestroy
    void stop() {
        thread.shutdownNow();
    }

    /** A {@link CatchUpDecision}, encoded. */
    sealed interface CatchUpAnswer {
        /**
         * @param complete whether a watcher is up to date after these; otherwise there is more to fetch
         * @param head the newest position when the history was read
         */
        record Frames(List<Frame> frames, boolean complete, long head) implements CatchUpAnswer {}

        /**
         * A whole view, or the views of all groups.
         *
         * @param before the part of the event before the body; empty if the body has whole events
         */
        record Anew(boolean reset, String before, EncodedBody body, String behind, long head)
                implements CatchUpAnswer {}

        /** The catch-up failed. */
        record Failed(Throwable reason) implements CatchUpAnswer {}
    }
}
