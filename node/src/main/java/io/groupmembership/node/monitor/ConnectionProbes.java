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
 * Pings over TCP. An accepted connection, or an HTTP status from 200 to 399 over it, is the answer.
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
final class ConnectionProbes implements Closeable {
    /** The limit on attempts that begin in one pass of the loop: a connect may take 100 us. */
    private static final int STARTS_PER_PASS = 256;

    /** The limits for reading an answer after its status, in bytes and time. */
    private static final int MAX_REST_BYTES = 1024 * 1024;

    private static final long REST_NANOS = Duration.ofSeconds(2).toNanos();
    private static final int READ_BYTES = 64 * 1024;

    /** An open connection. */
    static final class Attempt {
        private final Connection connection;
        private final long begunNanos;
        private final SocketChannel channel;
        private final @Nullable HttpExchange http;
        /** Whether its result is known, and only the rest of the answer is being read. */
        private boolean judged;

        private long judgedNanos;
        private int restBytes;
        /** Whether it was released. The channel can't tell, because it closes itself if it can't connect. */
        private boolean released;

        private Attempt(Connection connection, long begunNanos, SocketChannel channel) {
            this.connection = connection;
            this.begunNanos = begunNanos;
            this.channel = channel;
            this.http = connection.mode == HeartbeatMode.HTTP ? new HttpExchange(connection.place.address) : null;
        }
    }

    private final Selector selector;
    private final int mostOpen;
    private final LongSupplier clock;
    private final LoopMeter meter;
    private final ProbeNetworks networks;
    private final ArrayDeque<Connection> waiting = new ArrayDeque<>();
    /** Judged attempts, the oldest first; some may have ended. */
    private final ArrayDeque<Attempt> judged = new ArrayDeque<>();

    private final ByteBuffer rest = ByteBuffer.allocateDirect(READ_BYTES);
    private int open;

    ConnectionProbes(Selector selector, int mostOpen, LongSupplier clock, LoopMeter meter, ProbeNetworks networks) {
        this.networks = networks;
        this.selector = selector;
        this.mostOpen = mostOpen;
        this.clock = clock;
        this.meter = meter;
    }

    int open() {
        return open;
    }

    int waiting() {
        return waiting.size();
    }

    /**
     * Queues an attempt, unless the current one still has time left.
     *
     * @return false if the member is still queued since the last request
     */
    boolean request(Connection connection, long nowNanos, long patienceNanos) {
        if (connection.waiting) {
            return false;
        }
        Attempt attempt = connection.attempt;
        if (attempt == null || nowNanos - attempt.begunNanos >= patienceNanos) {
            abandon(connection);
            // the owner may have requested another attempt when it was told of the failure
            if (!connection.waiting) {
                connection.waiting = true;
                waiting.addLast(connection);
            }
        }
        return true;
    }

    private void abandon(Connection connection) {
        Attempt attempt = connection.attempt;
        if (attempt != null) {
            end(attempt);
            connection.owner.failed("no answer");
        }
    }

    /** Ends a connection that is no longer needed. */
    void close(Connection connection) {
        connection.closed = true;
        Attempt attempt = connection.attempt;
        if (attempt != null) {
            end(attempt);
        }
    }

    /** Begins as many queued attempts as allowed. */
    void startWaiting() {
        endOverdue();
        for (int started = 0; started < STARTS_PER_PASS && open < mostOpen; started++) {
            Connection connection = waiting.pollFirst();
            if (connection == null) {
                return;
            }
            connection.waiting = false;
            Optional<InetSocketAddress> target = connection.place.target();
            if (connection.closed || target.isEmpty()) {
                continue;
            }
            SocketChannel channel;
            try {
                channel = SocketChannel.open();
            } catch (IOException e) {
                // no file descriptor is left: that is the monitor's problem, so the member keeps its place in the queue
                connection.waiting = true;
                waiting.addFirst(connection);
                return;
            }
            begin(connection, channel, target.get());
        }
    }

    private void endOverdue() {
        long nowNanos = clock.getAsLong();
        for (Attempt first = judged.peekFirst();
                first != null && (first.released || nowNanos - first.judgedNanos >= REST_NANOS);
                first = judged.peekFirst()) {
            judged.removeFirst();
            release(first);
        }
    }

    private void begin(Connection connection, SocketChannel channel, InetSocketAddress target) {
        Attempt attempt = new Attempt(connection, clock.getAsLong(), channel);
        connection.attempt = attempt;
        open++;
        meter.pingsSent++;
        if (!connection.confirmed && !networks.permits(target.getAddress())) {
            fail(attempt, "outside gm.probe-networks");
            return;
        }
        try {
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.SO_LINGER, 0);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            if (channel.connect(target)) {
                connected(attempt, null);
            } else {
                channel.register(selector, SelectionKey.OP_CONNECT, attempt);
            }
        } catch (IOException | RuntimeException e) {
            fail(attempt, e);
        }
    }

    /** Continues an attempt whose channel is ready. */
    void ready(SelectionKey key) {
        Attempt attempt = (Attempt) key.attachment();
        if (!key.isValid()) {
            return;
        }
        if (attempt.judged) {
            readRest(attempt);
            return;
        }
        if (attempt.connection.attempt != attempt) {
            return;
        }
        try {
            if (key.isConnectable()) {
                if (attempt.channel.finishConnect()) {
                    connected(attempt, key);
                }
            } else {
                exchange(attempt, key);
            }
        } catch (IOException | RuntimeException e) {
            if (attempt.http == null && wasTakenAndReset(e)) {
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
    static boolean wasTakenAndReset(Exception e) {
        return e instanceof SocketException
                && !(e instanceof ConnectException)
                && e.getMessage() != null
                && e.getMessage().startsWith("Connection reset");
    }

    private void connected(Attempt attempt, @Nullable SelectionKey key) throws IOException {
        if (metItself(attempt.channel)) {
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
    static boolean metItself(SocketChannel channel) throws IOException {
        return channel.getLocalAddress().equals(channel.getRemoteAddress());
    }

    private void exchange(Attempt attempt, @Nullable SelectionKey key) throws IOException {
        HttpExchange http = attempt.http;
        if (http == null) {
            return;
        }
        switch (http.advance(attempt.channel)) {
            case HttpExchange.Step.Write write -> await(attempt, key, SelectionKey.OP_WRITE);
            case HttpExchange.Step.Read read -> await(attempt, key, SelectionKey.OP_READ);
            case HttpExchange.Step.Healthy healthy -> {
                judge(attempt, key);
                attempt.connection.owner.reached();
            }
            case HttpExchange.Step.Failed failed -> {
                judge(attempt, key);
                attempt.connection.owner.failed(failed.result());
            }
        }
    }

    /** Marks the result as known: another attempt may begin while the rest of this answer is read. */
    private void judge(Attempt attempt, @Nullable SelectionKey key) throws IOException {
        await(attempt, key, SelectionKey.OP_READ);
        attempt.judged = true;
        attempt.judgedNanos = clock.getAsLong();
        attempt.connection.attempt = null;
        judged.addLast(attempt);
    }

    private void readRest(Attempt attempt) {
        try {
            int bytes = attempt.channel.read(rest.clear());
            attempt.restBytes += Math.max(0, bytes);
            if (bytes >= 0 && attempt.restBytes <= MAX_REST_BYTES) {
                return;
            }
        } catch (IOException e) {
            // the member has closed the connection
        }
        release(attempt);
    }

    private void await(Attempt attempt, @Nullable SelectionKey key, int operation) throws IOException {
        if (key == null) {
            attempt.channel.register(selector, operation, attempt);
        } else {
            key.interestOps(operation);
        }
    }

    private void succeed(Attempt attempt) {
        end(attempt);
        attempt.connection.owner.reached();
    }

    private void fail(Attempt attempt, Exception e) {
        fail(attempt, e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage());
    }

    private void fail(Attempt attempt, String result) {
        end(attempt);
        attempt.connection.owner.failed(result);
    }

    private void end(Attempt attempt) {
        attempt.connection.attempt = null;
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
