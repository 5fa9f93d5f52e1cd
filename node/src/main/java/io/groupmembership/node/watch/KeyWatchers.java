package io.groupmembership.node.watch;

import io.groupmembership.membership.kv.KeyChange;
import io.groupmembership.membership.kv.KeyPosition;
import io.groupmembership.membership.state.KeyWatchCursor;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.http.ShutdownSignal;
import io.groupmembership.node.http.memory.EncodedBody;
import io.groupmembership.node.http.memory.SharedBuffers;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.raft.replica.OverloadedException;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.node.raft.replica.StateListener;
import io.groupmembership.node.schedule.PeriodicJobs;
import io.quarkus.runtime.StartupEvent;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/**
 * Serves all watchers of keys, on one thread. Nothing is queued for a watcher: its next events are read from the state
 * when its socket has taken the previous ones. Large events are in {@link SharedBuffers}. If there is no room for one,
 * only its watchers wait.
 *
 * <p>Each watcher has at most one write in flight, so their number bounds the thread's queue.
 */
@ApplicationScoped
class KeyWatchers implements StateListener {
    private static final int STEP_BYTES = 32 * 1024;
    private static final Duration TICK = Duration.ofMillis(500);
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(15);
    private static final Logger LOG = Logger.getLogger(KeyWatchers.class);

    private final Replica replica;
    private final WatchStats stats;
    private final ShutdownSignal shutdown;
    private final SharedBuffers buffers;
    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("gm-key-watch").factory(), new ThreadPoolExecutor.DiscardPolicy());
    private final AtomicBoolean woken = new AtomicBoolean();
    private volatile boolean watched;

    private final Map<EventStreamResponse, KeyWatcher> watchers = new HashMap<>();
    private final KeyWatcherIndex<KeyWatcher> index = new KeyWatcherIndex<>();

    /** The watchers that are behind and can take more events, in the order in which they are served. */
    private final SequencedSet<KeyWatcher> ready = new LinkedHashSet<>();

    /** The watchers for whose events there was no memory. They retry at each tick. */
    private final SequencedSet<KeyWatcher> starved = new LinkedHashSet<>();

    /** Every change up to this position has marked its watchers as behind. */
    private KeyPosition announced = KeyPosition.NONE;

    private static final class KeyWatcher {
        final EventStreamResponse stream;
        final boolean stale;
        KeyWatchCursor cursor;

        /** If false, none of its keys has changed between its cursor and {@code announced}. */
        boolean behind = true;

        /** Whether it waits for its barrier, or for its socket. */
        boolean waiting = true;

        boolean started;
        long sentNanos;

        KeyWatcher(EventStreamResponse stream, boolean stale, KeyWatchCursor cursor) {
            this.stream = stream;
            this.stale = stale;
            this.cursor = cursor;
        }
    }

    /** @param body empty if there is no room for it */
    private record EncodedStep(KeyWatchCursor from, KeyWatchCursor.Step step, Optional<EncodedBody> body) {}

    /** @param keys empty if the history no longer has all changes */
    private record ChangedKeys(Optional<Set<String>> keys, KeyPosition upTo) {}

    KeyWatchers(Replica replica, WatchStats stats, ShutdownSignal shutdown, SharedBuffers buffers) {
        this.buffers = buffers;
        this.replica = replica;
        this.stats = stats;
        this.shutdown = shutdown;
    }

    void start(@Observes StartupEvent event) {
        replica.addListener(this);
        shutdown.onBegin(() -> run(() -> all().forEach(watcher -> end(watcher, Problems.shuttingDown()))));
        PeriodicJobs.schedule(thread, TICK, () -> runAndServe(this::tick));
    }

    // ---- from any thread

    /** Registers a stream. The stream must be counted in {@link WatchStats}. Nothing is sent before {@link #begin}. */
    void add(EventStreamResponse stream, KeyWatchCursor cursor, boolean stale) {
        run(() -> {
            KeyWatcher watcher = new KeyWatcher(stream, stale, cursor);
            watchers.put(stream, watcher);
            index.add(cursor.selection(), watcher);
            watched = true;
        });
    }

    void begin(EventStreamResponse stream) {
        run(() -> find(stream).ifPresent(this::onWritable));
    }

    /** Ends a stream, or forgets one whose connection is closed. */
    void end(EventStreamResponse stream, Throwable reason) {
        run(() -> find(stream).ifPresent(watcher -> end(watcher, reason)));
    }

    /** Ends the streams that need a majority. */
    void onMajorityLost() {
        run(() -> all().stream()
                .filter(watcher -> !watcher.stale)
                .forEach(watcher -> end(watcher, MajorityCheck.refusal())));
    }

    @Override
    public void onApplied(long logIndex) {
        wake();
    }

    @Override
    public void onStateReplaced(MembershipState state) {
        wake();
    }

    private void wake() {
        if (watched && woken.compareAndSet(false, true)) {
            run(this::announce);
        }
    }

    private void run(Runnable task) {
        thread.execute(() -> runAndServe(task));
    }

    // ---- on its own thread

    private void runAndServe(Runnable task) {
        try {
            task.run();
            serve();
        } catch (RuntimeException e) {
            LOG.error("can't serve the watchers of keys: ending their streams", e);
            all().forEach(watcher -> end(watcher, e));
        }
    }

    private void announce() {
        woken.set(false);
        ChangedKeys changed = replica.read(state -> new ChangedKeys(
                state.keyChangesAfter(announced)
                        .map(changes -> changes.stream().map(KeyChange::key).collect(Collectors.toSet())),
                state.keyPosition()));
        changed.keys.ifPresentOrElse(
                keys -> keys.forEach(key -> index.forEachOf(key, this::markBehind)),
                () -> watchers.values().forEach(this::markBehind));
        announced = changed.upTo;
    }

    private void markBehind(KeyWatcher watcher) {
        if (!watcher.behind) {
            watcher.cursor = watcher.cursor.skipTo(announced);
            watcher.behind = true;
            if (!watcher.waiting) {
                ready.add(watcher);
            }
        }
    }

    private void serve() {
        while (!ready.isEmpty()) {
            EncodedStep encoded = encode(ready.getFirst().cursor);
            // watchers of the same keys are neighbours, and usually have equal cursors
            while (!ready.isEmpty() && ready.getFirst().cursor.equals(encoded.from)) {
                serve(ready.removeFirst(), encoded);
            }
            encoded.body.ifPresent(EncodedBody::release);
        }
    }

    private EncodedStep encode(KeyWatchCursor cursor) {
        KeyWatchCursor.Step step = replica.read(state -> cursor.step(state, STEP_BYTES));
        Object key = KeyEventEncoder.identity(step.events());
        String selected = cursor.selection().key();
        String namespace = selected.substring(0, selected.indexOf('/'));
        try {
            return new EncodedStep(
                    cursor,
                    step,
                    buffers.find(key)
                            .or(() ->
                                    Optional.of(buffers.share(namespace, key, KeyEventEncoder.encode(step.events())))));
        } catch (OverloadedException e) {
            return new EncodedStep(cursor, step, Optional.empty());
        }
    }

    private void serve(KeyWatcher watcher, EncodedStep encoded) {
        if (encoded.body.isEmpty()) {
            starved.add(watcher);
            return;
        }
        List<KeyWatchCursor.Event> events = encoded.step.events();
        boolean reset = !events.isEmpty() && events.getFirst() instanceof KeyWatchCursor.Event.Reset;
        if (reset && !watcher.cursor.position().equals(KeyPosition.NONE)) {
            stats.countReset();
        }
        stats.countEvents(events.size());
        starved.remove(watcher);
        watcher.cursor = encoded.step.next();
        watcher.behind = encoded.step.more();
        if (!events.isEmpty() || !watcher.started) {
            send(watcher, encoded.body.get().retainedDuplicate());
        }
    }

    private void send(KeyWatcher watcher, EncodedBody body) {
        watcher.started = true;
        watcher.waiting = true;
        watcher.sentNanos = System.nanoTime();
        watcher.stream.write(body, () -> run(() -> find(watcher.stream).ifPresent(this::onWritable)));
    }

    private void onWritable(KeyWatcher watcher) {
        watcher.waiting = false;
        if (watcher.behind) {
            ready.add(watcher);
        }
    }

    private void tick() {
        for (boolean room = true; room && !starved.isEmpty(); ) {
            EncodedStep encoded = encode(starved.getFirst().cursor);
            serve(starved.getFirst(), encoded);
            room = encoded.body.isPresent();
            encoded.body.ifPresent(EncodedBody::release);
        }
        long nowNanos = System.nanoTime();
        for (KeyWatcher watcher : watchers.values()) {
            if (!watcher.waiting && !watcher.behind && nowNanos - watcher.sentNanos > KEEP_ALIVE.toNanos()) {
                watcher.cursor = watcher.cursor.skipTo(announced);
                send(watcher, EncodedBody.of(KeyEventEncoder.keepAlive(watcher.cursor)));
            }
        }
    }

    private void end(KeyWatcher watcher, Throwable reason) {
        watchers.remove(watcher.stream);
        index.remove(watcher.cursor.selection(), watcher);
        ready.remove(watcher);
        starved.remove(watcher);
        watched = !watchers.isEmpty();
        stats.onStreamClosed();
        watcher.stream.end(reason);
    }

    private Optional<KeyWatcher> find(EventStreamResponse stream) {
        return Optional.ofNullable(watchers.get(stream));
    }

    private List<KeyWatcher> all() {
        return List.copyOf(watchers.values());
    }

    @PreDestroy
    void stop() {
        thread.shutdownNow();
    }
}
