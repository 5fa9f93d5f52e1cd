package io.groupmembership.sidecar.heartbeat;

import io.groupmembership.protocol.heartbeat.Datagram;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A connection to the agent's port.
 *
 * <p>The rule: each kind of connection has its own limits for number and time. If there are too many of a kind,
 * unauthenticated connections are closed first, and among equals the one that has been idle for longest. So a flood of
 * strangers only costs strangers their connections: a node authenticates itself with its first datagram, and a
 * kubelet's request is answered as soon as it arrives, unless it asks to wait for the member.
 */
final class InboundConnection {
    /** The purpose of a connection. */
    enum Kind {
        /** Not known yet. */
        UNKNOWN(64, 5),
        /** An incomplete request. */
        REQUEST(16, 5),
        /** A complete request that waits for the member. It is answered when this time is over. */
        WAITING(16, 25),
        /** An answered request; the rest of its data may still arrive. */
        ANSWERED(16, 1),
        /** A monitor's connection, which carries heartbeat datagrams. */
        HEARTBEATS(16, 10);

        private final int max;
        private final long timeoutNanos;

        Kind(int max, int timeoutSeconds) {
            this.max = max;
            this.timeoutNanos = TimeUnit.SECONDS.toNanos(timeoutSeconds);
        }
    }

    /**
     * The idle timeout for a monitor. It exceeds any useful interval, and a monitor whose connection was closed
     * reconnects.
     */
    private static final long AUTHENTICATED_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(2);

    static final int MAX_REQUEST_BYTES = 2 * 1024;

    private static final Comparator<InboundConnection> EVICTION_ORDER =
            (one, other) -> one.authenticated == other.authenticated
                    ? Long.signum(one.sinceNanos - other.sinceNanos)
                    : Boolean.compare(one.authenticated, other.authenticated);

    final SocketChannel channel;
    private ByteBuffer in = ByteBuffer.allocate(Datagram.BYTES);
    private Kind kind = Kind.UNKNOWN;
    private boolean authenticated;
    private long sinceNanos;

    InboundConnection(SocketChannel channel, long nowNanos) {
        this.channel = channel;
        this.sinceNanos = nowNanos;
    }

    Kind kind() {
        return kind;
    }

    /** The buffer to which incoming data is appended. */
    ByteBuffer in() {
        return in;
    }

    /** Determines the kind from the first two bytes: heartbeats begin with "GM". Before that, {@link Kind#UNKNOWN}. */
    Kind detectKind() {
        if (in.position() < 2) {
            return Kind.UNKNOWN;
        }
        return in.get(0) == 'G' && in.get(1) == 'M' ? Kind.HEARTBEATS : Kind.REQUEST;
    }

    void become(Kind next, long nowNanos) {
        kind = next;
        if (next == Kind.REQUEST) {
            in = ByteBuffer.allocate(MAX_REQUEST_BYTES).put(in.flip());
        } else if (next == Kind.ANSWERED) {
            sinceNanos = nowNanos;
        }
    }

    /** Call this after a datagram that only a node can have sent to this member. */
    void markAuthenticated(long nowNanos) {
        authenticated = true;
        sinceNanos = nowNanos;
    }

    boolean hasTimedOut(long nowNanos) {
        return nowNanos - sinceNanos > (authenticated ? AUTHENTICATED_TIMEOUT_NANOS : kind.timeoutNanos);
    }

    /** The connection to close to make room for another one of this kind. */
    static Optional<InboundConnection> evictionCandidate(Kind kind, Collection<InboundConnection> all) {
        long count = all.stream().filter(connection -> connection.kind == kind).count();
        return count < kind.max
                ? Optional.empty()
                : all.stream().filter(connection -> connection.kind == kind).min(EVICTION_ORDER);
    }
}
