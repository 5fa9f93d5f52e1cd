package io.groupmembership.sidecar.cluster;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One request to a node.
 *
 * @param path includes the query; its names need no escaping
 * @param headers complete header lines
 * @param body JSON, or null
 */
public record NodeRequest(
        String method,
        String path,
        List<String> headers,
        @Nullable String body) {
    public static NodeRequest get(String path) {
        return new NodeRequest("GET", path, List.of(), null);
    }

    /** A write that is applied only once, however often it is sent with the same key. */
    public static NodeRequest write(String method, String path, String idempotencyKey, @Nullable String body) {
        return new NodeRequest(method, path, List.of("Idempotency-Key: " + idempotencyKey), body);
    }

    /** Returns the same request with one more header. */
    public NodeRequest with(String header, String value) {
        List<String> more = new ArrayList<>(headers);
        more.add(header + ": " + value);
        return new NodeRequest(method, path, List.copyOf(more), body);
    }

    /** Requests an endless stream of events, which starts after the given event if there is one. */
    public static NodeRequest watch(String path, @Nullable String lastEventId) {
        List<String> headers = new ArrayList<>();
        headers.add("Accept: text/event-stream");
        if (lastEventId != null) {
            headers.add("Last-Event-ID: " + lastEventId);
        }
        return new NodeRequest("GET", path, List.copyOf(headers), null);
    }

    /** Whether the request does no harm if it arrives late, or twice. */
    public boolean isRepeatable() {
        return method.equals("GET") || headers.stream().anyMatch(header -> header.startsWith("Idempotency-Key: "));
    }
}
