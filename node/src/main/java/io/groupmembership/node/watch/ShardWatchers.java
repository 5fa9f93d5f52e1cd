package io.groupmembership.node.watch;

import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.http.EncodedBody;
import io.groupmembership.node.http.ProblemException;
import io.groupmembership.node.http.Problems;
import io.groupmembership.node.http.Shutdown;
import io.groupmembership.node.http.StrictJson;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.node.raft.replica.StateListener;
import io.groupmembership.protocol.lease.ShardList;
import io.quarkus.runtime.StartupEvent;
import io.vertx.core.buffer.Buffer;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jboss.logging.Logger;

/**
 * Sends agents the lists of their shards, on one thread. Each event is the whole list, so nothing is queued or resumed.
 * A member has one stream with at most one write under way, so the unsent bytes are bounded by the number of shards.
 */
@ApplicationScoped
class ShardWatchers implements StateListener {
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(5);
    private static final Logger LOG = Logger.getLogger(ShardWatchers.class);

    private final Replica replica;
    private final WatchStats stats;
    private final Shutdown shutdown;
    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("gm-shard-watch").factory(), new ThreadPoolExecutor.DiscardPolicy());

    /** By incarnation. Only the thread changes it. */
    private final Map<Long, ShardWatcher> watchers = new ConcurrentHashMap<>();

    /** A stream for one incarnation. It has a place in {@link WatchStats} until it has ended. */
    static final class ShardWatcher {
        private final EventResponse stream;
        private final GroupKey group;
        private final String memberId;
        private final long incarnation;
        private final AtomicBoolean behind = new AtomicBoolean(true);
        private boolean lacksFailures;
        private boolean writing;
        private boolean ended;

        ShardWatcher(EventResponse stream, GroupKey group, String memberId, long incarnation) {
            this.stream = stream;
            this.group = group;
            this.memberId = memberId;
            this.incarnation = incarnation;
        }
    }

    ShardWatchers(Replica replica, WatchStats stats, Shutdown shutdown) {
        this.replica = replica;
        this.stats = stats;
        this.shutdown = shutdown;
    }

    void start(@Observes StartupEvent event) {
        replica.addListener(this);
        shutdown.onBegin(() -> endAll(Problems.shuttingDown()));
        var _ = thread.scheduleWithFixedDelay(
                () -> watchers.values().forEach(watcher -> run(watcher, this::keepAlive)),
                KEEP_ALIVE.toMillis(),
                KEEP_ALIVE.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    // ---- from any thread

    /** Call this after a barrier. */
    void begin(ShardWatcher watcher) {
        run(watcher, _ -> {
            // checked first, because a caller must not end the stream of a member that it has no right to
            list(watcher);
            Optional.ofNullable(watchers.get(watcher.incarnation))
                    .ifPresent(earlier -> endHere(earlier, Problems.unavailable("the member has another stream")));
            watchers.put(watcher.incarnation, watcher);
            serve(watcher);
        });
    }

    void end(ShardWatcher watcher, Throwable reason) {
        run(watcher, _ -> endHere(watcher, reason));
    }

    void endAll(Throwable reason) {
        watchers.values().forEach(watcher -> end(watcher, reason));
    }

    @Override
    public void shardsChanged(GroupKey group, Set<Long> incarnations) {
        incarnations.stream().map(watchers::get).filter(Objects::nonNull).forEach(this::fallBehind);
    }

    @Override
    public void replaced(MembershipState state) {
        watchers.values().forEach(this::fallBehind);
    }

    private void fallBehind(ShardWatcher watcher) {
        if (watcher.behind.compareAndSet(false, true)) {
            run(watcher, this::serve);
        }
    }

    private void run(ShardWatcher watcher, Consumer<ShardWatcher> task) {
        thread.execute(() -> {
            try {
                if (!watcher.ended) {
                    task.accept(watcher);
                }
            } catch (ProblemException e) {
                endHere(watcher, e);
            } catch (RuntimeException e) {
                LOG.error("can't send a list of shards: ending the stream", e);
                endHere(watcher, e);
            }
        });
    }

    // ---- on its own thread

    private ShardList list(ShardWatcher watcher) {
        return replica.read(state -> state.shardsOf(watcher.group, watcher.memberId, watcher.incarnation))
                .orElseThrow(() -> Problems.notFound("not-a-member", "the group has no member with this incarnation"));
    }

    private void serve(ShardWatcher watcher) {
        if (!watcher.writing && watcher.behind.getAndSet(false)) {
            ShardList list = list(watcher);
            watcher.lacksFailures = list.failures() == null;
            stats.countEvents(1);
            send(
                    watcher,
                    Buffer.buffer("event: shards\ndata: ")
                            .appendBytes(StrictJson.write(list))
                            .appendString("\n\n"));
        }
    }

    /** Lists have failures only from a certain format level on, and no event announces that. */
    private void keepAlive(ShardWatcher watcher) {
        if (watcher.lacksFailures && replica.read(MembershipState::level).includes(FormatLevel.SEAT_MOVES)) {
            watcher.behind.set(true);
            serve(watcher);
        }
        if (!watcher.writing) {
            send(watcher, Buffer.buffer(": keepalive\n\n"));
        }
    }

    private void send(ShardWatcher watcher, Buffer bytes) {
        watcher.writing = true;
        watcher.stream.write(
                EncodedBody.of(bytes),
                () -> run(watcher, _ -> {
                    watcher.writing = false;
                    serve(watcher);
                }));
    }

    private void endHere(ShardWatcher watcher, Throwable reason) {
        watcher.ended = true;
        watchers.remove(watcher.incarnation, watcher);
        stats.leave();
        watcher.stream.end(reason);
    }

    @PreDestroy
    void stop() {
        thread.shutdownNow();
    }
}
