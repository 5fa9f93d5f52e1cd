package io.groupmembership.client;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.groupmembership.protocol.api.Problem;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Sends a request to the nodes in turn, until one gives a final answer or the time is up. Thread-safe. */
final class NodeCalls {
    static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    private static final Set<Integer> TEMPORARY = Set.of(429, 502, 503, 504);
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final List<URI> nodes;
    private final HttpClient http;
    private final Supplier<Optional<String>> token;
    private final Duration limit;

    /** The node that answered last. It is asked first, so that a dead one delays only one call. */
    private volatile int preferred;

    /** A final answer. */
    record Answer(URI node, HttpResponse<byte[]> response) {
        int status() {
            return response.statusCode();
        }

        /** The end of the problem's type; empty if the answer is no problem. */
        String code() {
            return problemField("type").replace(Problem.TYPE_PREFIX, "");
        }

        /** After an internal error, the outcome is unknown. */
        IOException failure() {
            return status() < 500 || status() == 507
                    ? new RefusedException(code(), described())
                    : new IOException(described());
        }

        String described() {
            String detail = problemField("detail");
            return node + " answered with status " + status() + (detail.isEmpty() ? "" : ": " + detail);
        }

        private String problemField(String name) {
            try {
                JsonNode problem = status() < 400 ? JSON.missingNode() : JSON.readTree(response.body());
                return problem.path(name).asText("");
            } catch (IOException e) {
                return "";
            }
        }
    }

    /** @param limit for one call, with all its attempts */
    NodeCalls(List<URI> nodes, HttpClient http, Supplier<Optional<String>> token, Duration limit) {
        if (nodes.isEmpty()) {
            throw new IllegalArgumentException("nodes must not be empty");
        }
        this.nodes = List.copyOf(nodes);
        this.http = http;
        this.token = token;
        this.limit = limit;
    }

    NodeCalls withLimit(Duration other) {
        return new NodeCalls(nodes, http, token, other);
    }

    Answer read(String path) throws IOException, InterruptedException {
        return call(HttpRequest.newBuilder(), path, false);
    }

    /** All attempts have the same idempotency key, so the write takes effect at most once. */
    Answer write(HttpRequest.Builder request, String path) throws IOException, InterruptedException {
        return call(request.header("Idempotency-Key", UUID.randomUUID().toString()), path, true);
    }

    private Answer call(HttpRequest.Builder request, String path, boolean isWrite)
            throws IOException, InterruptedException {
        token.get().ifPresent(text -> request.header("Authorization", "Bearer " + text));
        long endNanos = System.nanoTime() + limit.toNanos();
        int first = preferred;
        boolean mayHaveArrived = false;
        for (int turn = 0; ; turn++) {
            int index = (first + turn) % nodes.size();
            URI node = nodes.get(index);
            // a node that hangs leaves time for the others
            long shareNanos = Math.min(limit.toNanos() / nodes.size(), endNanos - System.nanoTime());
            IOException failure;
            try {
                HttpRequest attempt = request.uri(GroupWatch.below(node, path)).build();
                Answer answer = new Answer(node, send(http, attempt, Duration.ofNanos(shareNanos)));
                // a refusal of the caller says nothing about an earlier attempt of a write
                boolean inconclusive = mayHaveArrived && (answer.status() == 401 || answer.status() == 403);
                if (!TEMPORARY.contains(answer.status()) && !inconclusive) {
                    preferred = index;
                    return answer;
                }
                failure = new IOException(answer.described());
                mayHaveArrived |=
                        isWrite && answer.status() >= 500 && !answer.code().equals("unavailable");
            } catch (IOException e) {
                failure = new IOException(node + " did not answer: " + e, e);
                mayHaveArrived |= isWrite && !(e instanceof ConnectException);
            }
            long pauseNanos = (turn + 1) % nodes.size() == 0 ? PAUSE.toNanos() : 0;
            if (endNanos - System.nanoTime() <= pauseNanos) {
                throw new IOException(
                        "no node served the request within " + limit.toMillis() + " ms"
                                + (mayHaveArrived ? "; the write may still take effect: " : ": ")
                                + failure.getMessage(),
                        failure);
            }
            TimeUnit.NANOSECONDS.sleep(pauseNanos);
        }
    }

    /** A request's own timeout ends with the headers, so it would wait forever for a body that stops. */
    static HttpResponse<byte[]> send(HttpClient http, HttpRequest request, Duration limit)
            throws IOException, InterruptedException {
        Future<HttpResponse<byte[]>> answer = http.sendAsync(request, HttpResponse.BodyHandlers.ofByteArray());
        try {
            return answer.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new HttpTimeoutException(request.uri() + " did not answer within " + limit.toMillis() + " ms");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        } finally {
            answer.cancel(true);
        }
    }
}
