package io.groupmembership.sidecar.cluster;

import io.groupmembership.protocol.ServerUrls.ServerUrl;
import java.net.Socket;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/** Keeps the connection of the last request for the next one, which then needs no handshake. Thread-safe. */
final class KeepAliveConnection {
    /** Nodes close idle connections after two minutes, and many proxies after one. */
    private static final Duration MAX_IDLE = Duration.ofSeconds(45);

    /** @param secured the socket with TLS, or else the same socket */
    record Open(ServerUrl node, DeadlineSocket socket, Socket secured) {}

    private Optional<Open> spare = Optional.empty();
    private long keptNanos;

    synchronized void keep(Open connection) {
        close();
        spare = Optional.of(connection);
        keptNanos = System.nanoTime();
    }

    synchronized Optional<Open> take(ServerUrl node) {
        // this compares the references first: the first equals of a record generates code, which delays the start
        Optional<Open> usable = spare.filter(
                one -> Objects.equals(one.node, node) && System.nanoTime() - keptNanos < MAX_IDLE.toNanos());
        if (usable.isEmpty()) {
            close();
        }
        spare = Optional.empty();
        return usable;
    }

    synchronized void close() {
        spare.ifPresent(open -> Closeables.closeQuietly(open.socket));
        spare = Optional.empty();
    }
}
