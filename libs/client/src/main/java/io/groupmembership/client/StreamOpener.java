package io.groupmembership.client;

import io.groupmembership.client.http.HttpClientTransport;
import io.groupmembership.client.http.NodeStream;
import io.groupmembership.client.http.Request;
import io.groupmembership.client.http.Transport;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Opens the connections of one stream. The kernel accepts connections for a frozen node, so only missing headers show
 * that it is silent. A node gets 2 s for them, and twice as long after each miss, in case it is only slow.
 */
final class StreamOpener implements NodeStream.Opener {
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(2);

    private final HttpClientTransport transport;
    private final Consumer<URI> served;
    private final Map<URI, Duration> timeouts = new HashMap<>();

    /** @param served gets each node that accepts the stream */
    StreamOpener(HttpClientTransport transport, Consumer<URI> served) {
        this.transport = transport;
        this.served = served;
    }

    @Override
    public Transport.Opened open(URI node, Request request, Duration silenceTimeout)
            throws IOException, InterruptedException {
        Duration timeout = timeouts.getOrDefault(node, FIRST_TIMEOUT);
        try {
            Transport.Opened opened = transport.openWithin(timeout, node, request, silenceTimeout);
            if (opened.status() == 200) {
                timeouts.clear();
                served.accept(node);
            }
            return opened;
        } catch (IOException e) {
            IOException reason = e instanceof Transport.NotSentException notSent ? notSent.reason() : e;
            if (reason instanceof HttpTimeoutException) {
                Duration doubled = timeout.multipliedBy(2);
                timeouts.put(node, doubled.compareTo(silenceTimeout) < 0 ? doubled : silenceTimeout);
            }
            throw e;
        }
    }
}
