package io.groupmembership.protocol.client;

import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.ShardHash;
import io.groupmembership.protocol.api.ShardFailure;
import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.clock.LeaseClock;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Gives an application with an agent its share of the group's shards:
 *
 * <pre>
 * Shards shards = Shards.of(URI.create("http://127.0.0.1:7117"), term -&gt; {
 *     while (term.sleep(Duration.ofSeconds(1))) {
 *         store.write(term.shard(), term.token(), value);
 *     }
 * });
 * </pre>
 *
 * <p>The rule: while {@link #token} has a value, no other process owns that shard. Like {@link Lease}, it does no I/O,
 * and detects the end of the lease by itself. A process may still be paused between the check and the action, so send the
 * token along.
 *
 * <p>An agent gives its shards to one instance of this class at a time. Thread-safe.
 */
public final class Shards implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Shards.class.getName());
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    /**
     * Receives a call when this process gains or loses a shard. All calls are on one thread that belongs to this class,
     * so a slow call delays all other shards. If a stop can take long, use a {@link Lease.Work} instead.
     */
    public interface Handler {
        /**
         * Start the shard's work on another thread, and return. If this throws an exception, {@link #stop} is called.
         * Once that has succeeded, this call is repeated after a pause. After three failures in a row, the shard moves
         * to another member.
         */
        void start(int shard, long token);

        /**
         * Tell the shard's work to stop, and return without waiting. This is called for all lost shards before the next
         * {@link #stop}, so that they stop side by side.
         */
        default void stopping(int shard) {}

        /**
         * Return only when nothing works on the shard any more: its next owner may start as soon as this has returned,
         * and at the end of the lease in any case. If this throws an exception, the next owner waits for that end.
         */
        void stop(int shard);
    }

    /** A shard whose start has failed. */
    private record Retry(long token, FailureStreak failures) {}

    /** A lost shard. If its stop has failed, it counts as stopping until its promise ends. */
    private record Stop(long promisedNanos, boolean hasFailed) {}

    private final AgentReader agent;
    private final Handler handler;
    private final Optional<ShardWork> work;
    private final ShardRequests requests;
    private final LeaseClock clock = BootClock.system();
    private final Thread handlerThread = new Thread(this::handlerLoop, "shards handler");
    private final Semaphore news = new Semaphore(0);

    /** The tokens between {@code start} and {@code stopping}, by shard. */
    private final Map<Integer, Long> started = new ConcurrentHashMap<>();

    private final Map<Integer, Stop> stopping = new ConcurrentSkipListMap<>();
    private final Map<Integer, Retry> retries = new ConcurrentHashMap<>();
    private volatile boolean closed;
    private volatile long closeEndsNanos;

    private Shards(URI agent, int maxShards, Function<Shards, Handler> handlers) {
        if (maxShards < 1 || maxShards > Limits.SHARDS) {
            throw new IllegalArgumentException("maxShards must be 1 to " + Limits.SHARDS + ", not " + maxShards);
        }
        this.agent = AgentReader.of(agent, true);
        handler = handlers.apply(this);
        work = handler instanceof ShardWork threads ? Optional.of(threads) : Optional.empty();
        requests = new ShardRequests(this.agent, maxShards, stopping.keySet(), this::failingShards, news::release);
    }

    /**
     * Runs the work for each shard of this process, on a thread of its own, until this instance is closed. Each shard
     * moves as soon as its own work has returned.
     *
     * @param agent the URL of this process's agent, as in {@code http://127.0.0.1:7117}
     */
    public static Shards of(URI agent, Lease.Work work) {
        return of(agent, Limits.SHARDS, work);
    }

    /**
     * Runs the work for at most {@code maxShards} shards. With 1, a group of K shards has K active members.
     *
     * @throws IllegalArgumentException unless {@code maxShards} is 1 to 65,536
     */
    public static Shards of(URI agent, int maxShards, Lease.Work work) {
        return new Shards(agent, maxShards, shards -> new ShardWork(shards, work, shards.news::release)).startThreads();
    }

    /** Calls the handler for each shard of this process. It suits many shards that share a few threads. */
    public static Shards of(URI agent, Handler handler) {
        return of(agent, Limits.SHARDS, handler);
    }

    /**
     * Calls the handler for at most {@code maxShards} shards.
     *
     * @throws IllegalArgumentException unless {@code maxShards} is 1 to 65,536
     */
    public static Shards of(URI agent, int maxShards, Handler handler) {
        return new Shards(agent, maxShards, shards -> handler).startThreads();
    }

    private Shards startThreads() {
        handlerThread.setDaemon(true);
        handlerThread.start();
        // the requests go on while close() waits, so that the shards are held until they have stopped
        requests.start(() -> !closed || (handlerThread.isAlive() && closeEndsNanos - clock.nanos() > 0));
        return this;
    }

    /** The shard's fencing token, if this process may work on it now. */
    public OptionalLong token(int shard) {
        return token(requests.latest(), shard);
    }

    /** The token of the key's shard, as {@link ShardHash} maps it. */
    public OptionalLong tokenOf(String key) {
        ShardsAnswer answer = requests.latest();
        return answer.count() == 0 ? OptionalLong.empty() : token(answer, ShardHash.shardOf(key, answer.count()));
    }

    private OptionalLong token(ShardsAnswer answer, int shard) {
        Long token = wanted(answer).get(shard);
        return token != null && token.equals(started.get(shard)) ? OptionalLong.of(token) : OptionalLong.empty();
    }

    /** How many shards the group has; 0 if that is not known yet. It changes only while no shard is started. */
    public int count() {
        return requests.latest().count();
    }

    private Map<Integer, Long> wanted(ShardsAnswer answer) {
        return closed ? Map.of() : answer.at(clock.nanos());
    }

    private List<Integer> failingShards() {
        long nowNanos = System.nanoTime();
        Stream<Integer> failedStarts = retries.entrySet().stream()
                .filter(one -> one.getValue().failures().isPersistent(nowNanos))
                .map(Map.Entry::getKey);
        return Stream.concat(failedStarts, work.stream().flatMap(threads -> threads.failingShards(nowNanos)))
                .limit(ShardFailure.MAX)
                .toList();
    }

    private void handlerLoop() {
        long promisedNanos = clock.nanos();
        while (!closed || !started.isEmpty() || !stopping.isEmpty()) {
            boolean wasClosed = closed;
            ShardsAnswer answer = requests.latest();
            Map<Integer, Long> wanted = wanted(answer);
            promisedNanos = answer.tokens().isEmpty() ? promisedNanos : answer.endsNanos();
            announceLosses(wanted, promisedNanos);
            requests.onSeen(answer.version());
            if (wasClosed) {
                requests.onAllLost();
            }
            retries.entrySet()
                    .removeIf(one -> !Objects.equals(
                            wanted.get(one.getKey()), one.getValue().token()));
            if (stopLost(answer, wanted) && startGranted(answer, wanted)) {
                if (stopping.isEmpty()) {
                    agent.handled(answer.version());
                }
                awaitNews(answer);
            }
        }
        agent.leaveShards();
    }

    /** Whether more shards may have been lost. The handler must learn that before any further slow call. */
    private boolean isOutdated(ShardsAnswer answer, Map<Integer, Long> wanted) {
        ShardsAnswer latest = requests.latest();
        return latest.version() != answer.version() || wanted(latest).size() != wanted.size();
    }

    private void announceLosses(Map<Integer, Long> wanted, long promisedNanos) {
        for (Integer shard : new TreeSet<>(started.keySet())) {
            if (!Objects.equals(wanted.get(shard), started.get(shard))) {
                stopping.put(shard, new Stop(promisedNanos, false));
                started.remove(shard);
                invokeHandler(() -> handler.stopping(shard), "announce the loss of", shard);
            }
        }
    }

    /** Returns false if it has ended early, because the answer is outdated. */
    private boolean stopLost(ShardsAnswer answer, Map<Integer, Long> wanted) {
        for (var left = stopping.entrySet().iterator(); left.hasNext(); ) {
            Map.Entry<Integer, Stop> lost = left.next();
            if (tryToStop(lost.getKey(), lost.getValue())) {
                left.remove();
                requests.onShardStopped();
            }
            if (work.isEmpty() && isOutdated(answer, wanted)) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the shard may move now. */
    private boolean tryToStop(int shard, Stop stop) {
        if (stop.hasFailed()) {
            return stop.promisedNanos() - clock.nanos() <= 0;
        }
        if (work.filter(threads -> threads.isRunning(shard)).isPresent()) {
            return false;
        }
        if (invokeHandler(() -> handler.stop(shard), "stop", shard)) {
            return true;
        }
        stopping.put(shard, new Stop(stop.promisedNanos(), true));
        return false;
    }

    /** Returns false if it has ended early, because a stop must not wait for many starts. */
    private boolean startGranted(ShardsAnswer answer, Map<Integer, Long> wanted) {
        for (Map.Entry<Integer, Long> grant : wanted.entrySet()) {
            if (isOutdated(answer, wanted)) {
                return false;
            }
            if (!stopping.containsKey(grant.getKey())) {
                start(grant.getKey(), grant.getValue());
            }
        }
        return true;
    }

    /** A shard whose start has failed counts as started until its stop has succeeded. */
    private void start(int shard, long token) {
        Retry retry = retries.get(shard);
        FailureStreak failures = retry == null ? FailureStreak.NONE : retry.failures();
        if (retry == null
                ? started.containsKey(shard)
                : System.nanoTime() - failures.lastNanos() < failures.backoff().toNanos()) {
            return;
        }
        if (started.putIfAbsent(shard, token) == null
                && invokeHandler(() -> handler.start(shard, token), "start", shard)) {
            retries.remove(shard);
            return;
        }
        started.remove(shard);
        invokeHandler(() -> handler.stopping(shard), "announce the loss of", shard);
        if (!invokeHandler(() -> handler.stop(shard), "stop", shard)) {
            started.put(shard, token);
        }
        retries.put(shard, new Retry(token, failures.plusOne(0, System.nanoTime())));
    }

    /**
     * Calls the handler and catches its failures. If this thread ended, the other threads would go on requesting
     * shards that nobody starts or stops.
     */
    private static boolean invokeHandler(Runnable callback, String name, int shard) {
        try {
            callback.run();
            return true;
        } catch (Exception | Error e) {
            LOG.log(System.Logger.Level.ERROR, "the handler failed to " + name + " shard " + shard, e);
            return false;
        }
    }

    /** Waits for an answer, a finished stop or the close. Also returns at the end of the lease, and for retries. */
    private void awaitNews(ShardsAnswer answer) {
        long timeoutNanos = stopping.isEmpty() && retries.isEmpty() ? Long.MAX_VALUE : CHECK_INTERVAL.toNanos();
        if (!started.isEmpty()) {
            timeoutNanos = Math.min(answer.endsNanos() - clock.nanos(), CHECK_INTERVAL.toNanos());
        } else if (closed && stopping.isEmpty()) {
            return;
        }
        try {
            var unused = news.tryAcquire(timeoutNanos, TimeUnit.NANOSECONDS);
            news.drainPermits();
        } catch (InterruptedException e) {
            // only the handler can have set the flag, and it still needs this thread
        }
    }

    /**
     * Stops all shards, and gives each back as soon as it has stopped. Waits for that, at most until the lease or the
     * agent's grace time would have ended. The member stays in its group.
     */
    @Override
    public void close() {
        ShardsAnswer latest = requests.latest();
        closeEndsNanos = Math.max(clock.nanos() + latest.graceNanos(), latest.endsNanos()) + CLOSE_TIMEOUT.toNanos();
        closed = true;
        news.release();
        requests.onClosing();
        // the work can't wait for its own end
        if (Thread.currentThread().equals(handlerThread)
                || work.filter(ShardWork::runsOnThisThread).isPresent()) {
            return;
        }
        try {
            TimeUnit.NANOSECONDS.timedJoin(handlerThread, closeEndsNanos - clock.nanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
