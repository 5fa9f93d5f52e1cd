package io.groupmembership.sidecar.localapi;

import io.groupmembership.protocol.IdleTimeoutHeader;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeRequest;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;

/** The time that one node gets for a request that the agent sends for its application. */
final class ForwardingTimeouts {
    /** The timeout up to the last byte of the response, unless the caller goes on to read it as a stream. */
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

    /** A shorter timeout for the response's head, so that a silent node leaves time to try another one. */
    private static final Duration SHORT_HEAD_TIMEOUT = Duration.ofSeconds(3);

    /** The timeout for the silence of a stream that announces none. */
    private static final Duration MAX_IDLE_TIMEOUT = Duration.ofSeconds(45);

    private ForwardingTimeouts() {}

    interface Relay {
        void run() throws IOException;
    }

    /** Relays a stream until it ends or falls silent. After silence, the application resumes at another node. */
    static void relay(HttpCall call, NodeList nodes, Relay relay) throws IOException {
        call.setReadTimeout(Duration.ofMillis(
                IdleTimeoutHeader.parseMillis(call.header(IdleTimeoutHeader.NAME), MAX_IDLE_TIMEOUT.toMillis())));
        try {
            relay.run();
        } catch (SocketTimeoutException e) {
            // an agent that has already moved on keeps its connection to the new node
            if (nodes.current().equals(call.node())) {
                nodes.onFailure(call.node());
            }
            throw e;
        }
    }

    /**
     * Sends the request. It gives up early only if another node is left, and the request does no harm if it arrives
     * late.
     */
    static void send(HttpCall call, NodeRequest request, byte[] value, boolean isLastNode) throws IOException {
        long endNanos = System.nanoTime() + TIMEOUT.toNanos();
        call.send(
                request, value, CONNECT_TIMEOUT, request.isRepeatable() && !isLastNode ? SHORT_HEAD_TIMEOUT : TIMEOUT);
        call.setDeadline(endNanos);
    }
}
