package io.groupmembership.operator.group.follow;

import io.groupmembership.client.http.Request;
import io.groupmembership.client.http.Transport;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;

/**
 * Decides when to give up a stream that is still connected. Older nodes write a comment only every 15 s, and waiting for
 * missing ones takes too long: a machine may be lost together with its node and members, and their replacements must not
 * wait. So the node also gets a request every 2 s that it answers only if it has a majority. A node that is gone,
 * hangs, or is cut off from the others is replaced within 8 s.
 */
final class StreamHealthCheck {
    static final Duration INTERVAL = Duration.ofSeconds(2);

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int MAX_FAILURES = 2;

    private StreamHealthCheck() {}

    /** @param failures how many requests in a row failed */
    static boolean isHealthy(int failures) {
        return failures < MAX_FAILURES;
    }

    /** Sends the request; returns whether the node answered in time. */
    static boolean probe(Transport transport, URI node) throws InterruptedException {
        try {
            return transport.send(node, Request.get("/v1/nodes"), TIMEOUT).status() == 200;
        } catch (IOException e) {
            return false;
        }
    }
}
