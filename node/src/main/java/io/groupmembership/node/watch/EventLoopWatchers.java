package io.groupmembership.node.watch;

import io.groupmembership.node.http.memory.EncodedBody;
import io.groupmembership.node.http.memory.SharedBuffers;
import io.groupmembership.node.raft.replica.OverloadedException;
import io.groupmembership.node.watch.ViewFanOut.EncodedEntry;
import io.vertx.core.Context;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The watchers of one event loop. {@link #offer} and {@link #resync} are for the fan-out thread; the rest happens on
 * the loop. The loop is woken once, however many changes arrive while it is busy.
 */
final class EventLoopWatchers {
    private static final long KEEP_ALIVE_TICK_MILLIS = 250;
    private static final int FEED_CAPACITY = 512;
    private static final long FEED_BYTES = 1024 * 1024;

    /**
     * How many watchers one task serves. It is small, because Netty checks the clock only after 64 tasks, and reads no
     * request before that.
     */
    private static final int SLICE = 8;

    private final Context context;
    private final CatchUpFetcher catchUps;
    private final WatchStats stats;
    private final Subscriptions subscriptions;
    private final SharedBuffers buffers;
    private final Map<WatchTarget, Set<ViewWatcher>> watchers = new HashMap<>();
    private final LossyQueue<EncodedEntry> feed = new LossyQueue<>(FEED_CAPACITY, FEED_BYTES);
    private final AtomicBoolean woken = new AtomicBoolean();

    /**
     * Keeps the bodies of the current slice alive. Otherwise each watcher whose socket takes a body at once would free
     * it, and the next would make a new copy.
     */
    private final List<EncodedBody> held = new ArrayList<>();

    private boolean isDelivering;

    EventLoopWatchers(
            Context context,
            CatchUpFetcher catchUps,
            WatchStats stats,
            Subscriptions subscriptions,
            SharedBuffers buffers) {
        this.buffers = buffers;
        this.context = context;
        this.catchUps = catchUps;
        this.stats = stats;
        this.subscriptions = subscriptions;
        context.runOnContext(started -> context.owner().setPeriodic(KEEP_ALIVE_TICK_MILLIS, timer -> keepAlive()));
    }

    WatchStats stats() {
        return stats;
    }

    // ---- from the fan-out thread

    void offer(EncodedEntry entry) {
        feed.offer(entry, entry.bytes());
        wake();
    }

    void resync() {
        feed.markLoss();
        wake();
    }

    private void wake() {
        if (woken.compareAndSet(false, true)) {
            context.runOnContext(ready -> deliver());
        }
    }

    // ---- on the loop

    private void deliver() {
        woken.set(false);
        if (isDelivering) {
            return;
        }
        List<EncodedEntry> entries = new ArrayList<>();
        boolean lost = feed.drainTo(entries);
        Map<WatchTarget, List<EventFrame>> waiting = new HashMap<>();
        entries.forEach(entry -> entry.frames()
                .forEach((target, frame) ->
                        waiting.computeIfAbsent(target, _ -> new ArrayList<>()).add(frame)));
        Queue<Runnable> offers = new ArrayDeque<>();
        waiting.forEach((target, list) -> {
            FrameBatch frames = new FrameBatch(target, list);
            watchers.getOrDefault(target, Set.of()).forEach(watcher -> offers.add(() -> watcher.offer(frames)));
        });
        if (lost) {
            forEach(watcher -> offers.add(watcher::resync));
        }
        if (!offers.isEmpty()) {
            isDelivering = true;
            deliverSlice(offers);
        }
    }

    /**
     * Serves a few watchers, and then yields to the loop's other work. Later changes accumulate for the next delivery.
     */
    private void deliverSlice(Queue<Runnable> offers) {
        context.runOnContext(_ -> {
            held.forEach(EncodedBody::release);
            held.clear();
            if (offers.isEmpty()) {
                isDelivering = false;
                deliver();
            } else {
                deliverSlice(offers);
            }
        });
        for (int done = 0; done < SLICE && !offers.isEmpty(); done++) {
            offers.remove().run();
        }
    }

    /** The bytes of a frame, for one watcher; empty if there is no room for them. */
    Optional<EncodedBody> share(WatchTarget target, EventFrame frame) {
        record Key(WatchTarget target, long first, long number, int events) {}
        try {
            EncodedBody body = buffers.share(
                    target.namespace(), new Key(target, frame.first(), frame.number(), frame.events()), frame.bytes());
            if (isDelivering) {
                held.add(body.retainedDuplicate());
            }
            return Optional.of(body);
        } catch (OverloadedException e) {
            return Optional.empty();
        }
    }

    /**
     * Adds a watcher. From then on it is offered changes, so it can't miss any between its first fetch and the first
     * offer.
     */
    void add(ViewWatcher watcher) {
        subscriptions.add(watcher.watched());
        watchers.computeIfAbsent(watcher.watched(), target -> new HashSet<>()).add(watcher);
    }

    void remove(ViewWatcher watcher) {
        Set<ViewWatcher> list = watchers.get(watcher.watched());
        if (list != null) {
            list.remove(watcher);
            if (list.isEmpty()) {
                watchers.remove(watcher.watched());
            }
        }
        subscriptions.remove(watcher.watched());
        stats.onStreamClosed();
    }

    void fetch(ViewWatcher watcher, long position) {
        stats.countCatchUp();
        catchUps.request(watcher.watched(), position, new CatchUpFetcher.Receiver(context, watcher));
    }

    private void keepAlive() {
        long nowMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        forEach(watcher -> watcher.keepAlive(nowMillis));
    }

    void endAll() {
        context.runOnContext(ending -> forEach(ViewWatcher::end));
    }

    void onMajorityLost() {
        context.runOnContext(ending -> forEach(ViewWatcher::onMajorityLost));
    }

    private void forEach(Consumer<ViewWatcher> visitor) {
        watchers.values().stream().flatMap(Set::stream).toList().forEach(visitor);
    }
}
