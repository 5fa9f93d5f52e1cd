package io.groupmembership.node.watch;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.ViewChange;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.api.groups.GroupScope;
import io.groupmembership.node.api.groups.MonitorNames;
import io.groupmembership.node.http.ShutdownSignal;
import io.groupmembership.node.http.memory.SharedBuffers;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.node.raft.replica.StateListener;
import io.netty.channel.EventLoop;
import io.quarkus.runtime.StartupEvent;
import io.vertx.core.Context;
import io.vertx.core.impl.ContextInternal;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Passes changes from the thread that applies them to the watchers' event loops. Each watched change is encoded only
 * once, on one thread.
 */
@ApplicationScoped
class ViewFanOut implements StateListener {
    private static final int FEED_CAPACITY = 1_024;
    private static final long FEED_BYTES = 1024 * 1024;

    /**
     * The limit on the events encoded for one log entry, which grow with the number of selections. Watchers fetch
     * whatever exceeds it by a catch-up.
     */
    private static final long ENTRY_BYTES = 2 * 1024 * 1024;

    private final Replica replica;
    private final CatchUpFetcher catchUps;
    private final WatchStats stats;
    private final ShutdownSignal shutdown;
    private final SharedBuffers buffers;
    private final Subscriptions subscriptions = new Subscriptions();
    private final ConcurrentHashMap<EventLoop, EventLoopWatchers> loops = new ConcurrentHashMap<>();
    private final LossyQueue<List<ViewChange>> feed = new LossyQueue<>(FEED_CAPACITY, FEED_BYTES);
    private final Thread thread =
            Thread.ofPlatform().daemon().name("gm-fan-out").unstarted(this::run);
    private volatile boolean stopped;

    /** The changes of the entry that is being applied. */
    private List<ViewChange> currentChanges = new ArrayList<>();

    ViewFanOut(
            Replica replica,
            CatchUpFetcher catchUps,
            WatchStats stats,
            ShutdownSignal shutdown,
            SharedBuffers buffers) {
        this.buffers = buffers;
        this.replica = replica;
        this.catchUps = catchUps;
        this.stats = stats;
        this.shutdown = shutdown;
    }

    void start(@Observes StartupEvent event) {
        replica.addListener(this);
        shutdown.onBegin(() -> loops.values().forEach(EventLoopWatchers::endAll));
        thread.start();
    }

    // ---- on the thread that applies entries

    @Override
    public void onViewChanged(ViewChange change) {
        if (!subscriptions.isEmpty()) {
            currentChanges.add(change);
        }
    }

    /**
     * Makes the group's watchers start over: if the group is created again, its view numbers continue from a higher
     * one.
     */
    @Override
    public void onGroupDropped(GroupKey group) {
        if (subscriptions.has(new WatchTarget.Group(group))
                || !subscriptions.selections(group).isEmpty()) {
            feed.markLoss();
            LockSupport.unpark(thread);
        }
    }

    @Override
    public void onApplied(long logIndex) {
        if (!currentChanges.isEmpty()) {
            feed.offer(
                    currentChanges,
                    currentChanges.stream().mapToLong(ViewChange::weightBytes).sum());
            currentChanges = new ArrayList<>();
            LockSupport.unpark(thread);
        }
    }

    @Override
    public void onRecovered() {
        feed.markLoss();
        LockSupport.unpark(thread);
    }

    @Override
    public void onStateReplaced(MembershipState state) {
        currentChanges = new ArrayList<>();
        feed.markLoss();
        LockSupport.unpark(thread);
    }

    // ---- on the fan-out thread

    private void run() {
        List<List<ViewChange>> entries = new ArrayList<>();
        MonitorNames monitors = replica.read(MonitorNames::of);
        while (!stopped) {
            entries.clear();
            boolean lost = feed.drainTo(entries);
            for (List<ViewChange> changes : entries) {
                if (!covers(monitors, changes)) {
                    monitors = replica.read(MonitorNames::of);
                }
                deliver(changes, monitors);
            }
            if (lost) {
                loops.values().forEach(EventLoopWatchers::resync);
            } else if (entries.isEmpty()) {
                LockSupport.park(this);
            }
        }
    }

    private static boolean covers(MonitorNames monitors, List<ViewChange> changes) {
        for (ViewChange change : changes) {
            for (Member member : change.joined()) {
                if (!monitors.covers(member.monitorSlot())) {
                    return false;
                }
            }
        }
        return true;
    }

    private void deliver(List<ViewChange> changes, MonitorNames monitors) {
        Map<WatchTarget, Supplier<EventFrame>> wanted = wanted(changes, monitors);
        Map<WatchTarget, EventFrame> frames = new HashMap<>();
        long bytes = 0;
        for (var next = wanted.entrySet().iterator(); next.hasNext() && bytes < ENTRY_BYTES; ) {
            var one = next.next();
            EventFrame frame = one.getValue().get();
            frames.put(one.getKey(), frame);
            bytes += frame.bytes().length();
        }
        if (!frames.isEmpty()) {
            EncodedEntry entry = new EncodedEntry(frames, bytes);
            loops.values().forEach(loop -> loop.offer(entry));
        }
        if (frames.size() < wanted.size()) {
            loops.values().forEach(EventLoopWatchers::resync);
        }
    }

    /** Returns a lazy encoder of the changes for each target that has watchers. */
    private Map<WatchTarget, Supplier<EventFrame>> wanted(List<ViewChange> changes, MonitorNames monitors) {
        Map<WatchTarget, Supplier<EventFrame>> wanted = new HashMap<>();
        changes.stream().collect(Collectors.groupingBy(ViewChange::group)).forEach((key, own) -> {
            WatchTarget group = new WatchTarget.Group(key);
            if (subscriptions.has(group)) {
                wanted.put(group, () -> EventEncoder.ofGroup(own, monitors));
            }
            for (WatchTarget.Selection selection : subscriptions.selections(key)) {
                wanted.put(
                        selection,
                        () -> EventEncoder.ofGroup(
                                own.stream().map(selection.filter()::select).toList(), monitors));
            }
        });
        Map<GroupScope, List<ViewChange>> byScope = new HashMap<>(Map.of(GroupScope.CLUSTER, changes));
        byScope.putAll(changes.stream()
                .collect(Collectors.groupingBy(
                        change -> new GroupScope(change.group().namespace()))));
        byScope.forEach((scope, own) -> {
            WatchTarget everything = new WatchTarget.Everything(scope);
            if (subscriptions.has(everything)) {
                wanted.put(everything, () -> EventEncoder.ofEntry(own, monitors));
            }
        });
        return wanted;
    }

    // ---- for watchers

    /** The watchers of the caller's event loop. */
    EventLoopWatchers loopOf(Context context) {
        ContextInternal own = ((ContextInternal) context).unwrap();
        return loops.computeIfAbsent(
                own.nettyEventLoop(), eventLoop -> new EventLoopWatchers(own, catchUps, stats, subscriptions, buffers));
    }

    /** Ends the streams that need a majority. */
    void onMajorityLost() {
        loops.values().forEach(EventLoopWatchers::onMajorityLost);
    }

    @PreDestroy
    void stop() {
        stopped = true;
        LockSupport.unpark(thread);
    }

    /** The events of one log entry, by what is watched. */
    record EncodedEntry(Map<WatchTarget, EventFrame> frames, long bytes) {}
}
