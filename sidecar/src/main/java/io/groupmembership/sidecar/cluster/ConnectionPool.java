package io.groupmembership.sidecar.cluster;

import io.groupmembership.protocol.ServerUrls.ServerUrl;
import java.net.Socket;
import java.util.Optional;

/** Keeps the connections of finished requests for later ones, which then need no handshake. Thread-safe. */
interface ConnectionPool {
    /** @param secured the socket with TLS, or else the same socket */
    record Open(ServerUrl node, DeadlineSocket socket, Socket secured, long openedNanos) {}

    /** Whether to keep a connection after this response. After a refusal, a load balancer should choose a node again. */
    boolean keepsAfter(int status);

    void keep(Open connection);

    Optional<Open> take(ServerUrl node);

    /** When a request that has until {@code endNanos} gives up on a kept connection, and opens a new one. */
    long deadlineOfKept(long endNanos);

    /** Closes the connections that wait for a request. */
    void close();
}
