package io.groupmembership.node.watch;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.http.ShutdownSignal;
import io.groupmembership.node.http.memory.EncodedBody;
import io.groupmembership.node.http.problem.ProblemException;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.request.StrictJson;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.node.raft.replica.StateListener;
import io.groupmembership.node.schedule.PeriodicJobs;
import io.groupmembership.protocol.lease.OwnState;
import io.quarkus.runtime.StartupEvent;
import io.vertx.core.buffer.Buffer;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Streams to each agent the state of its own member, on one thread. A change visits only the streams of the members
 * that it affects. Each event has the whole state, so nothing is queued or resumed, and resending it periodically keeps
 * the stream alive. A member has one stream with at most one write in flight, so the unsent bytes are bounded by the
 * number of shards.
 */
@ApplicationScoped
class MemberWatchers implements StateListener {
    /** The periodic resends are spread over this many ticks, so that a handover waits behind only a few of them. */
    private static final int TICKS = 50;

    /**
     * Large states are resent less often, because a list of shards can have megabytes. For each multiple of this size,
     * a keep-alive comment replaces one resend.
     */
    private static final int BYTES_PER_SKIPPED_RESEND = 4 * 1024;

    /** Skipping is limited, because an agent learns of a new format level only from a resend. */
    private static final int MAX_SKIPPED_RESENDS = 11;

    private static final Logger LOG = Logger.getLogger(MemberWatchers.class);

    private final Replica replica;
    private final WatchStats stats;
    private final ShutdownSignal shutdown;
    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("gm-member-watch").factory(), new ThreadPoolExecutor.DiscardPolicy());

    /** The watchers by incarnation. Only this class's thread changes the map. */
    private final Map<Long, MemberWatcher> watchers = new ConcurrentHashMap<>();

    private int tick;

    /** A stream for one incarnation. It is counted in {@link WatchStats} until it has ended. */
    static final class MemberWatcher {
        private final EventStreamResponse stream;
        private final GroupKey group;
        private final String memberId;
        private final long incarnation;
        private final Optional<UUID> instance;
        private final AtomicBoolean behind = new AtomicBoolean(true);
        private int resendsToSkip;
        private boolean writing;
        private boolean ended;

        /** @param instance empty for a stream of only the shards */
        MemberWatcher(
                EventStreamResponse stream,
                GroupKey group,
                String memberId,
                long incarnation,
                Optional<UUID> instance) {
            this.stream = stream;
            this.group = group;
            this.memberId = memberId;
            this.incarnation = incarnation;
            this.instance = instance;
        }
    }

    /** @param isLast whether the member has left, so that this event ends the stream */
    private record Event(String type, Object data, boolean isLast) {}

    MemberWatchers(Replica replica, WatchStats stats, ShutdownSignal shutdown) {
        this.replica = replica;
        this.stats = stats;
        this.shutdown = shutdown;
    }

    void start(@Observes StartupEvent event) {
        replica.addListener(this);
        shutdown.onBegin(() -> endAll(Problems.shuttingDown()));
        long nanos = OwnState.REPEAT_NANOS / TICKS;
        PeriodicJobs.schedule(thread, Duration.ofNanos(nanos), this::resendDue);
    }

    // ---- from any thread

    int count() {
        return watchers.size();
    }

    /**
     * Starts a stream, which replaces the member's earlier one. Call this after a read barrier.
     *
     * @param acquirePermit runs only for a present member, and may throw a problem. Any other caller gets a single
     *     event
     */
    void begin(MemberWatcher watcher, Runnable acquirePermit) {
        run(watcher, _ -> {
            // checked first, because a caller must not end the stream of a member that it has no right to
            if (!event(watcher).isLast()) {
                acquirePermit.run();
                Optional.ofNullable(watchers.put(watcher.incarnation, watcher))
                        .ifPresent(earlier -> endNow(earlier, Problems.unavailable("the member has another stream")));
            }
            serve(watcher);
        });
    }

    void end(MemberWatcher watcher, Throwable reason) {
        run(watcher, _ -> endNow(watcher, reason));
    }

    void endAll(Throwable reason) {
        watchers.values().forEach(watcher -> end(watcher, reason));
    }

    @Override
    public void onOwnStateChanged(GroupKey group, Set<Long> incarnations, long position) {
        incarnations.forEach(incarnation -> markBehind(watchers.get(incarnation)));
    }

    @Override
    public void onRemoved(GroupKey group, Member member) {
        markBehind(watchers.get(member.incarnation()));
    }

    @Override
    public void onStateReplaced(MembershipState state) {
        watchers.values().forEach(this::markBehind);
    }

    private void markBehind(@Nullable MemberWatcher watcher) {
        if (watcher != null && watcher.behind.compareAndSet(false, true)) {
            run(watcher, this::serve);
        }
    }

    private void run(MemberWatcher watcher, Consumer<MemberWatcher> task) {
        thread.execute(() -> {
            try {
                if (!watcher.ended) {
                    task.accept(watcher);
                }
            } catch (ProblemException e) {
                endNow(watcher, e);
            } catch (RuntimeException e) {
                LOG.error("can't send the state of a member: ending the stream", e);
                endNow(watcher, e);
            }
        });
    }

    // ---- on its own thread

    private Event event(MemberWatcher watcher) {
        if (watcher.instance.isEmpty()) {
            return replica.read(state -> state.shardsOf(watcher.group, watcher.memberId, watcher.incarnation))
                    .map(list -> new Event("shards", list, false))
                    .orElseThrow(
                            () -> Problems.notFound("not-a-member", "the group has no member with this incarnation"));
        }
        UUID instance = watcher.instance.get();
        OwnEvent own = replica.read(
                state -> OwnEvent.of(state, watcher.group, watcher.memberId, watcher.incarnation, instance));
        return new Event(OwnState.EVENT, own, own.state().shards() == null);
    }

    private void serve(MemberWatcher watcher) {
        if (watcher.writing || !watcher.behind.getAndSet(false)) {
            return;
        }
        Event event = event(watcher);
        Buffer bytes = Buffer.buffer("event: " + event.type() + "\ndata: ")
                .appendBytes(StrictJson.write(event.data()))
                .appendString("\n\n");
        stats.countEvents(1);
        watcher.resendsToSkip = Math.min(bytes.length() / BYTES_PER_SKIPPED_RESEND, MAX_SKIPPED_RESENDS);
        send(watcher, bytes, event.isLast());
    }

    private void send(MemberWatcher watcher, Buffer bytes, boolean isLast) {
        watcher.writing = true;
        watcher.stream.write(
                EncodedBody.of(bytes),
                () -> run(watcher, _ -> {
                    watcher.writing = false;
                    if (isLast) {
                        endNow(watcher, Problems.unavailable("the member has left"));
                    } else {
                        serve(watcher);
                    }
                }));
    }

    private void resendDue() {
        tick = (tick + 1) % TICKS;
        watchers.forEach((incarnation, watcher) -> {
            if (incarnation % TICKS == tick) {
                run(watcher, this::resend);
            }
        });
    }

    private void resend(MemberWatcher watcher) {
        if (watcher.resendsToSkip == 0) {
            watcher.behind.set(true);
            serve(watcher);
        } else if (!watcher.writing) {
            watcher.resendsToSkip--;
            send(watcher, EventEncoder.comment("keepalive"), false);
        }
    }

    private void endNow(MemberWatcher watcher, Throwable reason) {
        watcher.ended = true;
        watchers.remove(watcher.incarnation, watcher);
        stats.onStreamClosed();
        watcher.stream.end(reason);
    }

    @PreDestroy
    void stop() {
        thread.shutdownNow();
    }
}
