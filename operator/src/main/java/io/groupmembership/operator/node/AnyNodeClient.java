package io.groupmembership.operator.node;

import io.groupmembership.client.http.Failure;
import io.groupmembership.client.http.HttpClientTransport;
import io.groupmembership.client.http.NodeCalls;
import io.groupmembership.client.http.NotServedException;
import io.groupmembership.client.http.Request;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Sends a request to whichever node of a cluster answers. It tries each node at most once, because the operator's work
 * queues retry what has failed.
 */
public final class AnyNodeClient {
    /** A node answers within 5 s, even if only with an error. */
    private static final Duration TIMEOUT_PER_NODE = Duration.ofSeconds(6);

    private static final int MAX_BYTES = 64 * 1024;

    private final NodeCalls calls;
    private final Supplier<List<URI>> nodes;

    /** @param nodes supplies the nodes' base URLs, and is called before each request */
    public AnyNodeClient(HttpClient http, Supplier<List<URI>> nodes) {
        this(http, nodes, MAX_BYTES);
    }

    /** @param maxBytes the maximum size of a response body */
    public AnyNodeClient(HttpClient http, Supplier<List<URI>> nodes, int maxBytes) {
        this.calls = new NodeCalls(transport(http, maxBytes), nodes, TIMEOUT_PER_NODE, NodeCalls.Retry.NEVER);
        this.nodes = nodes;
    }

    /** The operator has a certificate instead of a token, and reads only small answers as a whole. */
    public static HttpClientTransport transport(HttpClient http) {
        return transport(http, MAX_BYTES);
    }

    private static HttpClientTransport transport(HttpClient http, int maxBytes) {
        return new HttpClientTransport(http, Optional::empty, maxBytes);
    }

    /**
     * @throws IOException the last node's failure, if none has answered; a node may still have carried out the request
     */
    public <T> T send(Request request, NodeCalls.Reader<T> reader) throws IOException, InterruptedException {
        try {
            return calls.withLimit(TIMEOUT_PER_NODE.multipliedBy(nodes.get().size()))
                    .send(request, reader);
        } catch (NotServedException e) {
            throw !e.failures().isEmpty() && e.failures().getLast() instanceof Failure.Refused refused
                    ? refused.cause()
                    : e;
        }
    }
}
