package io.groupmembership.protocol.client;

import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.ShardHash;
import io.groupmembership.protocol.api.ShardFailure;
import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.clock.LeaseClock;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Gives an application with an agent its share of the group's shards:
 *
 * <pre>
 * try (Shards shards = Shards.of(URI.create("http://127.0.0.1:7117"), handler)) {
 *     ...
 *     shards.token(shard).ifPresent(token -&gt; store.write(token, value));
 * }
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
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    /**
     * Receives a call when this process gains or loses a shard. All calls are on one thread that belongs to this class.
     */
    public interface Handler {
        /**
         * Start the shard's work on another thread, and return. If this throws an exception, {@link #stop} is called.
         * Once that has succeeded, this call is repeated after a pause. After three failures in a row, the shard moves
         * to another member.
         */
        void start(int shard, long token);

        /**
         * Return only when nothing works on the shard any more: its next owner may start as soon as this has returned,
         * and at the end of the lease in any case. If this throws an exception, the next owner waits for that end.
         */
        void stop(int shard);
    }

    /** A shard whose start has failed. */
    private record Retry(long token, FailureStreak failures) {}

    private final AgentReader agent;
    private final int maxShards;
    private final Handler handler;
    private final LeaseClock clock = BootClock.system();
    private final Thread requestThread = daemon("shards refresh", this::requestLoop);
    private final Thread handlerThread = daemon("shards handler", this::handlerLoop);

    /** The tokens between {@code start} and {@code stop}, by shard. */
    private final Map<Integer, Long> started = new ConcurrentHashMap<>();

    private final Map<Integer, Retry> retries = new ConcurrentHashMap<>();
    private volatile ShardsAnswer latest = ShardsAnswer.NONE;
    private volatile long acknowledgedVersion;
    private volatile boolean closed;
    private volatile long closeEndsNanos;

    private Shards(URI agent, int maxShards, Handler handler) {
        this.maxShards = maxShards;
        this.agent = AgentReader.of(agent, true);
        this.handler = handler;
    }

    /** @param agent the URL of this process's agent, as in {@code http://127.0.0.1:7117} */
    public static Shards of(URI agent, Handler handler) {
        return of(agent, Limits.SHARDS, handler);
    }

    /**
     * Creates an instance for a process that takes at most {@code maxShards} shards. With 1, a group of K shards has K
     * active members.
     *
     * @throws IllegalArgumentException unless {@code maxShards} is 1 to 65,536
     */
    public static Shards of(URI agent, int maxShards, Handler handler) {
        if (maxShards < 1 || maxShards > Limits.SHARDS) {
            throw new IllegalArgumentException("maxShards must be 1 to " + Limits.SHARDS + ", not " + maxShards);
        }
        Shards shards = new Shards(agent, maxShards, handler);
        shards.requestThread.start();
        shards.handlerThread.start();
        return shards;
    }

    /** The shard's fencing token, if this process may work on it now. */
    public OptionalLong token(int shard) {
        return token(latest, shard);
    }

    /** The token of the key's shard, as {@link ShardHash} maps it. */
    public OptionalLong tokenOf(String key) {
        ShardsAnswer answer = latest;
        return answer.count() == 0 ? OptionalLong.empty() : token(answer, ShardHash.shardOf(key, answer.count()));
    }

    private OptionalLong token(ShardsAnswer answer, int shard) {
        Long token = wanted(answer).get(shard);
        return token != null && token.equals(started.get(shard)) ? OptionalLong.of(token) : OptionalLong.empty();
    }

    /** How many shards the group has; 0 if that is not known yet. It changes only while no shard is started. */
    public int count() {
        return latest.count();
    }

    private Map<Integer, Long> wanted(ShardsAnswer answer) {
        return closed ? Map.of() : answer.at(clock.nanos());
    }

    private interface Loop {
        void run() throws InterruptedException;
    }

    private static Thread daemon(String name, Loop loop) {
        Thread thread = new Thread(
                () -> {
                    try {
                        loop.run();
                    } catch (InterruptedException e) {
                        // closed; the agent's promise runs out
                    }
                },
                name);
        thread.setDaemon(true);
        return thread;
    }

    private void requestLoop() throws InterruptedException {
        OptionalLong after = OptionalLong.empty();
        boolean failing = false;
        // it goes on asking while close() waits, so that the shards are held until they have stopped
        while (!closed || (handlerThread.isAlive() && closeEndsNanos - clock.nanos() > 0)) {
            try {
                after = OptionalLong.of(request(after).version());
                failing = false;
            } catch (IOException e) {
                LOG.log(
                        failing || closed ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
                        "can't ask for shards: " + e);
                failing = true;
                Thread.sleep(RETRY_DELAY.toMillis());
            }
        }
    }

    private ShardsAnswer request(OptionalLong after) throws IOException {
        List<Integer> failing = retries.entrySet().stream()
                .filter(one -> one.getValue().failures().isPersistent())
                .map(Map.Entry::getKey)
                .limit(ShardFailure.MAX)
                .toList();
        ShardsAnswer answer = agent.shards(after, maxShards, acknowledgedVersion, failing);
        synchronized (this) {
            latest = answer.isNewerThan(latest) ? answer : latest;
            notifyAll();
        }
        return answer;
    }

    private void handlerLoop() throws InterruptedException {
        long promisedNanos = clock.nanos();
        while (true) {
            boolean isLast = closed;
            ShardsAnswer answer = latest;
            Map<Integer, Long> wanted = wanted(answer);
            promisedNanos = answer.tokens().isEmpty() ? promisedNanos : answer.endsNanos();
            if (!stopAllBut(wanted)) {
                TimeUnit.NANOSECONDS.sleep(promisedNanos - clock.nanos());
            }
            if (isLast) {
                agent.leaveShards();
                return;
            }
            acknowledge(answer.version());
            retries.entrySet()
                    .removeIf(one -> !Objects.equals(
                            wanted.get(one.getKey()), one.getValue().token()));
            start(answer, wanted);
            agent.handled(answer.version());
            awaitOtherThan(answer);
        }
    }

    /** Returns false if the handler has failed. */
    private boolean stopAllBut(Map<Integer, Long> wanted) {
        boolean stopped = true;
        for (Integer shard : new TreeSet<>(started.keySet())) {
            if (!Objects.equals(wanted.get(shard), started.get(shard))) {
                started.remove(shard);
                stopped &= invokeHandler(() -> handler.stop(shard), "stop", shard);
            }
        }
        return stopped;
    }

    private void acknowledge(long version) {
        if (version != acknowledgedVersion) {
            acknowledgedVersion = version;
            try {
                request(OptionalLong.empty());
            } catch (IOException e) {
                // the other thread's next request has it too
            }
        }
    }

    /** Starts shards. It returns early if a newer answer arrives, because a stop must not wait for many starts. */
    private void start(ShardsAnswer answer, Map<Integer, Long> wanted) {
        for (Map.Entry<Integer, Long> grant : wanted.entrySet()) {
            if (latest.version() != answer.version() || wanted(latest).isEmpty()) {
                return;
            }
            start(grant.getKey(), grant.getValue());
        }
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
        if (!invokeHandler(() -> handler.stop(shard), "stop", shard)) {
            started.put(shard, token);
        }
        retries.put(shard, new Retry(token, failures.plusOne(System.nanoTime())));
    }

    /**
     * Calls the handler and catches its failures. If this thread ended, the request thread would go on requesting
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

    /**
     * Waits for a different answer. Also returns at the end of the lease, if a shard is started, and in time for each
     * retry.
     */
    private synchronized void awaitOtherThan(ShardsAnswer answer) throws InterruptedException {
        while (!closed
                && !latest.isNewerThan(answer)
                && (started.isEmpty() || !wanted(answer).isEmpty())) {
            TimeUnit.NANOSECONDS.timedWait(
                    this,
                    started.isEmpty() && retries.isEmpty()
                            ? Long.MAX_VALUE
                            : Math.min(answer.endsNanos() - clock.nanos(), RETRY_DELAY.toNanos()));
            if (!retries.isEmpty()) {
                return;
            }
        }
    }

    /**
     * Stops all shards and gives them back. Waits for {@link Handler#stop}, at most until the lease or the agent's
     * grace time would have ended. The member stays in its group.
     */
    @Override
    public void close() {
        synchronized (this) {
            closeEndsNanos =
                    Math.max(clock.nanos() + latest.graceNanos(), latest.endsNanos()) + CLOSE_TIMEOUT.toNanos();
            closed = true;
            notifyAll();
        }
        try {
            if (!Thread.currentThread().equals(handlerThread)) {
                TimeUnit.NANOSECONDS.timedJoin(handlerThread, closeEndsNanos - clock.nanos());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
