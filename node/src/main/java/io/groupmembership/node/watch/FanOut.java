package io.groupmembership.node.watch;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.ViewChange;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.api.groups.MonitorNames;
import io.groupmembership.node.http.SharedBuffers;
import io.groupmembership.node.http.Shutdown;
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
class FanOut implements StateListener {
    private static final int FEED_CAPACITY = 1_024;
    private static final long FEED_BYTES = 1024 * 1024;

    /** Each selection has its own events. Those of one entry that exceed this are left to the catch-ups. */
    private static final long ENTRY_BYTES = 2 * 1024 * 1024;

    private final Replica replica;
    private final CatchUps catchUps;
    private final WatchStats stats;
    private final Shutdown shutdown;
    private final SharedBuffers buffers;
    private final Interest interest = new Interest();
    private final ConcurrentHashMap<EventLoop, WatcherLoop> loops = new ConcurrentHashMap<>();
    private final BoundedFeed<List<ViewChange>> feed = new BoundedFeed<>(FEED_CAPACITY, FEED_BYTES);
    private final Thread thread =
            Thread.ofPlatform().daemon().name("gm-fan-out").unstarted(this::run);
    private volatile boolean stopped;

    /** The changes of the entry that is being applied. */
    private List<ViewChange> ofThisEntry = new ArrayList<>();

    FanOut(Replica replica, CatchUps catchUps, WatchStats stats, Shutdown shutdown, SharedBuffers buffers) {
        this.buffers = buffers;
        this.replica = replica;
        this.catchUps = catchUps;
        this.stats = stats;
        this.shutdown = shutdown;
    }

    void start(@Observes StartupEvent event) {
        replica.addListener(this);
        shutdown.onBegin(() -> loops.values().forEach(WatcherLoop::endAll));
        thread.start();
    }

    // ---- on the thread that applies entries

    @Override
    public void onViewChanged(ViewChange change) {
        if (!interest.isEmpty()) {
            ofThisEntry.add(change);
        }
    }

    /**
     * Makes the group's watchers start over: if the group is created again, its view numbers continue from a higher
     * one.
     */
    @Override
    public void onGroupDropped(GroupKey group) {
        if (interest.has(new Watched.Group(group))
                || !interest.selections(group).isEmpty()) {
            feed.lose();
            LockSupport.unpark(thread);
        }
    }

    @Override
    public void onApplied(long logIndex) {
        if (!ofThisEntry.isEmpty()) {
            feed.offer(
                    ofThisEntry,
                    ofThisEntry.stream().mapToLong(ViewChange::weightBytes).sum());
            ofThisEntry = new ArrayList<>();
            LockSupport.unpark(thread);
        }
    }

    @Override
    public void onRecovered() {
        feed.lose();
        LockSupport.unpark(thread);
    }

    @Override
    public void onStateReplaced(MembershipState state) {
        ofThisEntry = new ArrayList<>();
        feed.lose();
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
                loops.values().forEach(WatcherLoop::resync);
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
        Map<Watched, Supplier<Frame>> wanted = wanted(changes, monitors);
        Map<Watched, Frame> frames = new HashMap<>();
        long bytes = 0;
        for (var next = wanted.entrySet().iterator(); next.hasNext() && bytes < ENTRY_BYTES; ) {
            var one = next.next();
            Frame frame = one.getValue().get();
            frames.put(one.getKey(), frame);
            bytes += frame.bytes().length();
        }
        if (!frames.isEmpty()) {
            EncodedEntry entry = new EncodedEntry(frames, bytes);
            loops.values().forEach(loop -> loop.offer(entry));
        }
        if (frames.size() < wanted.size()) {
            loops.values().forEach(WatcherLoop::resync);
        }
    }

    /** How to encode the changes for each thing that is watched. */
    private Map<Watched, Supplier<Frame>> wanted(List<ViewChange> changes, MonitorNames monitors) {
        Map<Watched, Supplier<Frame>> wanted = new HashMap<>();
        changes.stream().collect(Collectors.groupingBy(ViewChange::group)).forEach((key, own) -> {
            Watched group = new Watched.Group(key);
            if (interest.has(group)) {
                wanted.put(group, () -> EventEncoder.ofGroup(own, monitors));
            }
            for (Watched.Selection selection : interest.selections(key)) {
                wanted.put(
                        selection,
                        () -> EventEncoder.ofGroup(
                                own.stream().map(selection.filter()::select).toList(), monitors));
            }
        });
        Watched everything = new Watched.Everything();
        if (interest.has(everything)) {
            wanted.put(everything, () -> EventEncoder.ofEntry(changes, monitors));
        }
        return wanted;
    }

    // ---- for watchers

    /** The watchers of the caller's event loop. */
    WatcherLoop loopOf(Context context) {
        ContextInternal own = ((ContextInternal) context).unwrap();
        return loops.computeIfAbsent(
                own.nettyEventLoop(), eventLoop -> new WatcherLoop(own, catchUps, stats, interest, buffers));
    }

    /** Ends the streams that need a majority. */
    void cutOff() {
        loops.values().forEach(WatcherLoop::cutOff);
    }

    @PreDestroy
    void stop() {
        stopped = true;
        LockSupport.unpark(thread);
    }

    /** The events of one log entry, by what is watched. */
    record EncodedEntry(Map<Watched, Frame> frames, long bytes) {}
}
