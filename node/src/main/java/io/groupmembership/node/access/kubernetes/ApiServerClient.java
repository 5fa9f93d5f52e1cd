package io.groupmembership.node.access.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.groupmembership.node.access.PolicyReader.PolicyException;
import io.groupmembership.node.dns.RememberingResolver;
import io.groupmembership.node.tls.CipherSuites;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the Kubernetes API server without blocking. At most {@value #MAX_IN_FLIGHT} calls are in flight, and further
 * calls fail at once. After a call has timed out, the next one opens a new connection.
 */
final class ApiServerClient {
    static final int MAX_IN_FLIGHT = 64;
    static final String UNREACHABLE = "the Kubernetes API server can't be reached";
    private static final Logger LOG = LoggerFactory.getLogger(ApiServerClient.class);
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(20);
    private static final int MAX_BYTES = 1 << 20;
    private static final JsonMapper JSON = new JsonMapper();

    /**
     * The result of a call. If there was no response, the status is 0 and {@code problem} says why.
     *
     * @param date when the server answered, by its own clock
     */
    record Response(int status, JsonNode json, Optional<Instant> date, String problem) {
        static Response none(String problem) {
            return new Response(0, JSON.missingNode(), Optional.empty(), problem);
        }
    }

    private record Connection(ServiceAccountFiles files, HttpClient client) {}

    private final URI base;
    private final Path credentials;
    private final Duration timeout;
    private final Semaphore permits = new Semaphore(MAX_IN_FLIGHT);
    private final AtomicLong calls = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private final Reachability reachability = new Reachability();
    private volatile Connection connection;
    private volatile Optional<String> warning = Optional.empty();

    /** @throws PolicyException if the credentials can't be read */
    ApiServerClient(URI base, Path credentials, ApiServerTimeout timeout) {
        RememberingResolver.remember(base.getHost());
        this.base = base;
        this.credentials = credentials;
        this.timeout = timeout.duration();
        try {
            ServiceAccountFiles files = ServiceAccountFiles.read(credentials);
            connection = new Connection(files, client(files.sslContext()));
        } catch (IOException e) {
            throw new PolicyException("gm.kubernetes-credentials " + credentials + " can't be used: " + e);
        }
    }

    private static HttpClient client(SSLContext trust) {
        SSLParameters parameters = trust.getDefaultSSLParameters();
        parameters.setCipherSuites(
                CipherSuites.fastestFirst(parameters.getCipherSuites()).toArray(String[]::new));
        return HttpClient.newBuilder()
                .sslContext(trust)
                .sslParameters(parameters)
                .proxy(HttpClient.Builder.NO_PROXY)
                .build();
    }

    /** Reloads the credentials and the server's address. Unreadable files change nothing. */
    synchronized void refresh() {
        RememberingResolver.remember(base.getHost());
        try {
            ServiceAccountFiles now = ServiceAccountFiles.read(credentials);
            Connection before = connection;
            if (!now.equals(before.files)) {
                boolean sameTrust = now.ca().equals(before.files.ca());
                // the old client closes after its last call
                connection = new Connection(now, sameTrust ? before.client : client(now.sslContext()));
            }
            warning = Optional.empty();
        } catch (IOException e) {
            Optional<String> now = Optional.of("gm.kubernetes-credentials " + credentials
                    + " can't be reloaded, and the previous ones stay in use: " + e);
            if (!now.equals(warning)) {
                now.ifPresent(LOG::warn);
                warning = now;
            }
        }
    }

    /** Says why the last reload failed. */
    Optional<String> warning() {
        return warning;
    }

    /**
     * Opens the connection in the background. The first call loads many classes and makes a slow handshake, so it gets
     * more time than the others, which would give up and begin again.
     */
    void connect() {
        var _ = send("/version", Optional.empty(), FIRST_TIMEOUT);
    }

    CompletableFuture<Response> get(String path) {
        return send(path, Optional.empty(), timeout);
    }

    CompletableFuture<Response> post(String path, JsonNode body) {
        return send(path, Optional.of(body), timeout);
    }

    boolean isUnreachable() {
        return reachability.isUnreachable();
    }

    boolean refusesToken() {
        return reachability.refusesToken();
    }

    /** Whether at least three quarters of the permitted calls are in flight. */
    boolean isBusy() {
        return permits.availablePermits() <= MAX_IN_FLIGHT / 4;
    }

    long calls() {
        return calls.get();
    }

    /** The number of calls that failed or were not made. */
    long failures() {
        return failures.get();
    }

    private CompletableFuture<Response> send(String path, Optional<JsonNode> body, Duration callTimeout) {
        if (!permits.tryAcquire()) {
            failures.incrementAndGet();
            return CompletableFuture.completedFuture(Response.none(
                    isUnreachable() ? UNREACHABLE : "too many calls to the Kubernetes API server are in progress"));
        }
        Connection now = connection;
        long mark = reachability.onCallStarted();
        CompletableFuture<HttpResponse<byte[]>> call;
        try {
            calls.incrementAndGet();
            HttpRequest.Builder request = HttpRequest.newBuilder(base.resolve(path))
                    .timeout(callTimeout)
                    .header("Authorization", "Bearer " + now.files.token())
                    .header("Accept", "application/json");
            body.ifPresent(json -> request.header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString(json.toString())));
            call = now.client.sendAsync(request.build(), head -> {
                // recorded before the body is read, because an oversized body does not mean an outage
                reachability.onResponse(head.statusCode());
                return BodyHandlers.limiting(BodyHandlers.ofByteArray(), MAX_BYTES)
                        .apply(head);
            });
        } catch (RuntimeException e) {
            call = CompletableFuture.failedFuture(e);
        }
        CompletableFuture<HttpResponse<byte[]>> sent = call;
        // the request's own timeout covers only the headers of the answer
        return sent.copy()
                .orTimeout(callTimeout.toMillis() + 500, TimeUnit.MILLISECONDS)
                .handle((response, failure) -> {
                    permits.release();
                    reachability.onCallEnded(mark);
                    if (failure != null) {
                        sent.cancel(true);
                        if (failure instanceof TimeoutException || failure.getCause() instanceof HttpTimeoutException) {
                            replace(now.client);
                        }
                        return failed(failure);
                    }
                    return answer(response);
                });
    }

    /**
     * Replaces a client whose call has timed out. The JDK's client sends all calls over one HTTP/2 connection, and
     * never checks it. If it dies without a reset, the client keeps it until TCP gives up, after a quarter of an hour.
     * The old client closes after its last call.
     */
    private synchronized void replace(HttpClient silent) {
        if (silent.equals(connection.client)) {
            connection = new Connection(connection.files, client(silent.sslContext()));
        }
    }

    private Response failed(Throwable failure) {
        failures.incrementAndGet();
        LOG.debug("a call to the API server failed", failure);
        return Response.none(UNREACHABLE);
    }

    private Response answer(HttpResponse<byte[]> response) {
        try {
            JsonNode json = JSON.readTree(response.body());
            return new Response(response.statusCode(), json == null ? JSON.missingNode() : json, date(response), "");
        } catch (IOException e) {
            return failed(e);
        }
    }

    private static Optional<Instant> date(HttpResponse<?> response) {
        try {
            return response.headers()
                    .firstValue("Date")
                    .map(text -> DateTimeFormatter.RFC_1123_DATE_TIME.parse(text, Instant::from));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }
}
