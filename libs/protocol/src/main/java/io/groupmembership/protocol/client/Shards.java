package io.groupmembership.protocol.client;

import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.ShardHash;
import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.clock.LeaseClock;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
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
    private static final Duration RETRY = Duration.ofMillis(500);
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(2);

    /** Is told when this process gains and loses a shard. All calls are on one thread that belongs to this class. */
    public interface Handler {
        /**
         * Start the shard's work on another thread, and return. If this throws an exception, the process still owns the
         * shard, and the call is not repeated.
         */
        void start(int shard, long token);

        /**
         * Return only when nothing works on the shard any more: its next owner may start as soon as this has returned, and
         * at the end of the lease in any case. If this throws an exception, the next owner waits for that end.
         */
        void stop(int shard);
    }

    private final AgentCalls agent;
    private final int maxShards;
    private final Handler handler;
    private final LeaseClock clock = BootClock.system();
    private final Thread asking = daemon("shards refresh", this::ask);
    private final Thread calling = daemon("shards handler", this::call);

    /** The tokens between {@code start} and {@code stop}, by shard. */
    private final Map<Integer, Long> started = new ConcurrentHashMap<>();

    private volatile ShardsAnswer latest = ShardsAnswer.NONE;
    private volatile long done;
    private volatile boolean closed;

    private Shards(URI agent, int maxShards, Handler handler) {
        this.maxShards = maxShards;
        this.agent = new AgentCalls(agent);
        this.handler = handler;
    }

    /** @param agent the URL of this process's agent, as in {@code http://127.0.0.1:7117} */
    public static Shards of(URI agent, Handler handler) {
        return of(agent, Limits.SHARDS, handler);
    }

    /**
     * The same for a process that takes only so many shards. With 1, a group of K shards has K active members.
     *
     * @throws IllegalArgumentException unless {@code maxShards} is 1 to 65,536
     */
    public static Shards of(URI agent, int maxShards, Handler handler) {
        if (maxShards < 1 || maxShards > Limits.SHARDS) {
            throw new IllegalArgumentException("maxShards must be 1 to " + Limits.SHARDS + ", not " + maxShards);
        }
        Shards shards = new Shards(agent, maxShards, handler);
        shards.asking.start();
        shards.calling.start();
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

    private void ask() throws InterruptedException {
        String after = "";
        boolean failing = false;
        while (!closed) {
            try {
                after = "&after=" + request(after).version();
                failing = false;
            } catch (IOException e) {
                LOG.log(
                        failing ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
                        "can't ask for shards: " + e);
                failing = true;
                Thread.sleep(RETRY.toMillis());
            }
        }
    }

    private ShardsAnswer request(String after) throws IOException {
        ShardsAnswer answer = ShardsAnswer.read(agent.shards(after + "&capacity=" + maxShards + "&done=" + done));
        synchronized (this) {
            latest = answer.isNewerThan(latest) ? answer : latest;
            notifyAll();
        }
        return answer;
    }

    private void call() throws InterruptedException {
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
            start(answer, wanted);
            awaitOtherThan(answer);
        }
    }

    /** Returns false if the handler has failed. */
    private boolean stopAllBut(Map<Integer, Long> wanted) {
        boolean stopped = true;
        for (Integer shard : new TreeSet<>(started.keySet())) {
            if (!Objects.equals(wanted.get(shard), started.get(shard))) {
                started.remove(shard);
                stopped &= tell(() -> handler.stop(shard), "stop", shard);
            }
        }
        return stopped;
    }

    private void acknowledge(long version) {
        if (version != done) {
            done = version;
            try {
                request("");
            } catch (IOException e) {
                // the other thread's next request has it too
            }
        }
    }

    /** Ends early if there is news, because a stop must not wait for many starts. */
    private void start(ShardsAnswer answer, Map<Integer, Long> wanted) {
        for (Map.Entry<Integer, Long> grant : wanted.entrySet()) {
            if (latest.version() != answer.version() || wanted(latest).isEmpty()) {
                return;
            }
            if (started.putIfAbsent(grant.getKey(), grant.getValue()) == null) {
                tell(() -> handler.start(grant.getKey(), grant.getValue()), "start", grant.getKey());
            }
        }
    }

    /** Nothing may end this thread: the other one would go on asking for shards that nobody starts or stops. */
    private static boolean tell(Runnable callback, String name, int shard) {
        try {
            callback.run();
            return true;
        } catch (Exception | Error e) {
            LOG.log(System.Logger.Level.ERROR, "the handler failed to " + name + " shard " + shard, e);
            return false;
        }
    }

    /** Also returns at the end of the lease, if a shard is started. */
    private synchronized void awaitOtherThan(ShardsAnswer answer) throws InterruptedException {
        while (!closed
                && !latest.isNewerThan(answer)
                && (started.isEmpty() || !wanted(answer).isEmpty())) {
            TimeUnit.NANOSECONDS.timedWait(
                    this,
                    started.isEmpty() ? Long.MAX_VALUE : Math.min(answer.endsNanos() - clock.nanos(), RETRY.toNanos()));
        }
    }

    /**
     * Stops all shards and gives them back. Waits for {@link Handler#stop}, at most until the lease would have ended. The
     * member stays in its group.
     */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        asking.interrupt();
        try {
            if (!Thread.currentThread().equals(calling)) {
                long leftNanos = Math.max(0, latest.endsNanos() - clock.nanos());
                TimeUnit.NANOSECONDS.timedJoin(calling, CLOSE_LIMIT.toNanos() + leftNanos);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
