package io.groupmembership.node.monitor;

import io.groupmembership.protocol.HeartbeatMode;
import java.io.Closeable;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Probes members without an agent, over TCP. An accepted connection, or an HTTP status from 200 to 399 over it, is the
 * answer.
 *
 * <p>Members outside the allowed networks are never connected to, and each ping to them fails. This is checked at each
 * ping, because a name may resolve differently each time. Pods that the API server has confirmed are exempt.
 *
 * <p>The number of open attempts is limited; the others wait in a queue. An attempt stays open until it succeeds, fails
 * or has taken an interval. Used only on the event loop.
 *
 * <p>Connections are closed so that the member has nothing to log. After an HTTP status the rest of the answer is read,
 * until the server closes the connection as requested. Otherwise this side first sends the end of its data, which a
 * server sees as a normal end, and then resets (SO_LINGER 0). Without the reset each ping would leave a socket in
 * TIME_WAIT for a minute: 240,000 of them at 20,000 members, and as many entries in the connection tables of firewalls.
 */
final class AgentlessProber implements Closeable {
    /** The limit on attempts that begin in one pass of the loop: a connect may take 100 us. */
    private static final int STARTS_PER_PASS = 256;

    /** The limits for reading an answer after its status, in bytes and time. */
    private static final int MAX_DISCARDED_BYTES = 1024 * 1024;

    private static final long DISCARD_TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();
    private static final int READ_BYTES = 64 * 1024;

    /** An open connection. */
    static final class Attempt {
        private final ProbeTarget target;
        private final long begunNanos;
        private final SocketChannel channel;
        private final @Nullable HttpProbe http;
        /** Whether its result is known, and only the rest of the answer is being read. */
        private boolean decided;

        private long decidedNanos;
        private int discardedBytes;
        /** Whether it was released. The channel can't tell, because it closes itself if it can't connect. */
        private boolean released;

        private Attempt(ProbeTarget target, long begunNanos, SocketChannel channel) {
            this.target = target;
            this.begunNanos = begunNanos;
            this.channel = channel;
            this.http = target.mode == HeartbeatMode.HTTP ? new HttpProbe(target.address.configured) : null;
        }
    }

    private final Selector selector;
    private final int maxOpen;
    private final LongSupplier clock;
    private final LoopCounters counters;
    private final ProbeNetworks networks;
    private final ArrayDeque<ProbeTarget> waiting = new ArrayDeque<>();
    /** Attempts whose result is known, the oldest first; some may have ended. */
    private final ArrayDeque<Attempt> decided = new ArrayDeque<>();

    private final ByteBuffer discardBuffer = ByteBuffer.allocateDirect(READ_BYTES);
    private int open;

    AgentlessProber(Selector selector, int maxOpen, LongSupplier clock, LoopCounters counters, ProbeNetworks networks) {
        this.networks = networks;
        this.selector = selector;
        this.maxOpen = maxOpen;
        this.clock = clock;
        this.counters = counters;
    }

    int openCount() {
        return open;
    }

    int waitingCount() {
        return waiting.size();
    }

    /**
     * Queues an attempt, unless the current one still has time left.
     *
     * @return false if the member is still queued since the last request
     */
    boolean request(ProbeTarget target, long nowNanos, long timeoutNanos) {
        if (target.waiting) {
            return false;
        }
        Attempt attempt = target.attempt;
        if (attempt == null || nowNanos - attempt.begunNanos >= timeoutNanos) {
            abandon(target);
            // the owner may have requested another attempt when it was told of the failure
            if (!target.waiting) {
                target.waiting = true;
                waiting.addLast(target);
            }
        }
        return true;
    }

    private void abandon(ProbeTarget target) {
        Attempt attempt = target.attempt;
        if (attempt != null) {
            end(attempt);
            target.owner.onFailed("no answer");
        }
    }

    /** Stops probing a target that is no longer needed. */
    void close(ProbeTarget target) {
        target.closed = true;
        Attempt attempt = target.attempt;
        if (attempt != null) {
            end(attempt);
        }
    }

    /** Begins as many queued attempts as allowed. */
    void startWaiting() {
        endOverdue();
        for (int started = 0; started < STARTS_PER_PASS && open < maxOpen; started++) {
            ProbeTarget target = waiting.pollFirst();
            if (target == null) {
                return;
            }
            target.waiting = false;
            Optional<InetSocketAddress> address = target.address.target();
            if (target.closed || address.isEmpty()) {
                continue;
            }
            SocketChannel channel;
            try {
                channel = SocketChannel.open();
            } catch (IOException e) {
                // no file descriptor is left: that is the monitor's problem, so the member keeps its place in the queue
                target.waiting = true;
                waiting.addFirst(target);
                return;
            }
            begin(target, channel, address.get());
        }
    }

    private void endOverdue() {
        long nowNanos = clock.getAsLong();
        for (Attempt first = decided.peekFirst();
                first != null && (first.released || nowNanos - first.decidedNanos >= DISCARD_TIMEOUT_NANOS);
                first = decided.peekFirst()) {
            decided.removeFirst();
            release(first);
        }
    }

    private void begin(ProbeTarget target, SocketChannel channel, InetSocketAddress address) {
        Attempt attempt = new Attempt(target, clock.getAsLong(), channel);
        target.attempt = attempt;
        open++;
        counters.pingsSent++;
        if (!target.confirmed && !networks.permits(address.getAddress())) {
            fail(attempt, "outside gm.probe-networks");
            return;
        }
        try {
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.SO_LINGER, 0);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            if (channel.connect(address)) {
                onConnected(attempt, null);
            } else {
                channel.register(selector, SelectionKey.OP_CONNECT, attempt);
            }
        } catch (IOException | RuntimeException e) {
            fail(attempt, e);
        }
    }

    /** Continues an attempt whose channel is ready. */
    void onReady(SelectionKey key) {
        Attempt attempt = (Attempt) key.attachment();
        if (!key.isValid()) {
            return;
        }
        if (attempt.decided) {
            discardRest(attempt);
            return;
        }
        if (attempt.target.attempt != attempt) {
            return;
        }
        try {
            if (key.isConnectable()) {
                if (attempt.channel.finishConnect()) {
                    onConnected(attempt, key);
                }
            } else {
                exchange(attempt, key);
            }
        } catch (IOException | RuntimeException e) {
            if (attempt.http == null && wasAcceptedAndReset(e)) {
                succeed(attempt);
            } else {
                fail(attempt, e);
            }
        }
    }

    /**
     * Whether the other end accepted the connection, but reset it before this loop checked: some servers do this to
     * unknown clients. If the connect itself is answered with a reset, as by a port without a listener, the system
     * reports "refused" (RFC 9293, 3.10.7.3).
     */
    static boolean wasAcceptedAndReset(Exception e) {
        return e instanceof SocketException
                && !(e instanceof ConnectException)
                && e.getMessage() != null
                && e.getMessage().startsWith("Connection reset");
    }

    private void onConnected(Attempt attempt, @Nullable SelectionKey key) throws IOException {
        if (isSelfConnected(attempt.channel)) {
            fail(attempt, "Connection refused");
        } else if (attempt.http == null) {
            succeed(attempt);
        } else {
            exchange(attempt, key);
        }
    }

    /**
     * Whether a socket is connected to itself: a connect to a closed port in this machine's ephemeral range may get
     * that very port as its source (RFC 9293, 3.5: simultaneous open).
     */
    static boolean isSelfConnected(SocketChannel channel) throws IOException {
        return channel.getLocalAddress().equals(channel.getRemoteAddress());
    }

    private void exchange(Attempt attempt, @Nullable SelectionKey key) throws IOException {
        HttpProbe http = attempt.http;
        if (http == null) {
            return;
        }
        switch (http.advance(attempt.channel)) {
            case HttpProbe.Step.Write write -> setInterest(attempt, key, SelectionKey.OP_WRITE);
            case HttpProbe.Step.Read read -> setInterest(attempt, key, SelectionKey.OP_READ);
            case HttpProbe.Step.Healthy healthy -> {
                markDecided(attempt, key);
                attempt.target.owner.onReached();
            }
            case HttpProbe.Step.Failed failed -> {
                markDecided(attempt, key);
                attempt.target.owner.onFailed(failed.result());
            }
        }
    }

    /** Marks the result as known: another attempt may begin while the rest of this answer is read. */
    private void markDecided(Attempt attempt, @Nullable SelectionKey key) throws IOException {
        setInterest(attempt, key, SelectionKey.OP_READ);
        attempt.decided = true;
        attempt.decidedNanos = clock.getAsLong();
        attempt.target.attempt = null;
        decided.addLast(attempt);
    }

    private void discardRest(Attempt attempt) {
        try {
            int bytes = attempt.channel.read(discardBuffer.clear());
            attempt.discardedBytes += Math.max(0, bytes);
            if (bytes >= 0 && attempt.discardedBytes <= MAX_DISCARDED_BYTES) {
                return;
            }
        } catch (IOException e) {
            // the member has closed the connection
        }
        release(attempt);
    }

    private void setInterest(Attempt attempt, @Nullable SelectionKey key, int operation) throws IOException {
        if (key == null) {
            attempt.channel.register(selector, operation, attempt);
        } else {
            key.interestOps(operation);
        }
    }

    private void succeed(Attempt attempt) {
        end(attempt);
        attempt.target.owner.onReached();
    }

    private void fail(Attempt attempt, Exception e) {
        fail(attempt, e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage());
    }

    private void fail(Attempt attempt, String result) {
        end(attempt);
        attempt.target.owner.onFailed(result);
    }

    private void end(Attempt attempt) {
        attempt.target.attempt = null;
        release(attempt);
    }

    private void release(Attempt attempt) {
        if (!attempt.released) {
            attempt.released = true;
            open--;
            closeQuietly(attempt.channel);
        }
    }

    private static void closeQuietly(SocketChannel channel) {
        try (channel) {
            if (channel.isConnected()) {
                channel.shutdownOutput();
            }
        } catch (IOException e) {
            // the connection is closed either way, and its result is known
        }
    }

    @Override
    public void close() {
        for (SelectionKey key : selector.keys()) {
            if (key.channel() instanceof SocketChannel channel) {
                closeQuietly(channel);
            }
        }
    }
}
