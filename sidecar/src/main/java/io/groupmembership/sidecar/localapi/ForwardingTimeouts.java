package io.groupmembership.sidecar.localapi;

import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeRequest;
import java.io.IOException;
import java.time.Duration;

/** The time that one node gets for a request that the agent sends for its application. */
final class ForwardingTimeouts {
    /** Up to the last byte of the response, unless the caller goes on to read it as a stream. */
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

    /** A silent node must leave the application time to reach another one. */
    private static final Duration SHORT_HEAD_TIMEOUT = Duration.ofSeconds(3);

    private ForwardingTimeouts() {}

    /** Gives up early only if another node is left, and if the request does no harm when it arrives late. */
    static void send(HttpCall call, NodeRequest request, byte[] value, boolean isLastNode) throws IOException {
        boolean isRepeatable = request.method().equals("GET")
                || request.headers().stream().anyMatch(header -> header.startsWith("Idempotency-Key: "));
        long endNanos = System.nanoTime() + TIMEOUT.toNanos();
        call.send(request, value, CONNECT_TIMEOUT, isRepeatable && !isLastNode ? SHORT_HEAD_TIMEOUT : TIMEOUT);
        call.setDeadline(endNanos);
    }
}
