package io.groupmembership.node.access.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.groupmembership.node.access.PolicyReader.PolicyException;
import io.groupmembership.node.dns.RememberingResolver;
import io.netty.handler.codec.DateFormatter;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.net.SocketException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.TrustManagerFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the Kubernetes API server without blocking. At most {@value #MAX_IN_FLIGHT} calls are in flight, and further
 * calls fail at once. If a connection seems to be dead, all are replaced, because they mostly die together. Dependent
 * futures run on an event loop, and must not block it.
 */
final class ApiServerClient {
    static final int MAX_IN_FLIGHT = 64;
    static final String UNREACHABLE = "the Kubernetes API server can't be reached";
    private static final Logger LOG = LoggerFactory.getLogger(ApiServerClient.class);
    static final Duration FIRST_TIMEOUT = Duration.ofSeconds(20);

    /**
     * The result of a call. If there was no response, the status is 0 and {@code problem} says why.
     *
     * @param date when the server answered, by its own clock
     */
    record Response(int status, JsonNode json, Optional<Instant> date, String problem) {
        static Response none(String problem) {
            return new Response(0, MissingNode.getInstance(), Optional.empty(), problem);
        }
    }

    private record Connection(ServiceAccountFiles files, ApiServerConnections pool) {}

    private final Vertx vertx;
    private final URI base;
    private final Path credentials;
    private final Duration timeout;
    private final Semaphore permits = new Semaphore(MAX_IN_FLIGHT);
    private final AtomicLong calls = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private final Reachability reachability = new Reachability();
    private volatile Connection connection;
    private volatile CompletableFuture<?> firstCall = CompletableFuture.completedFuture(true);
    private volatile Optional<String> warning = Optional.empty();

    /** @throws PolicyException if the credentials can't be read */
    ApiServerClient(Vertx vertx, URI base, Path credentials, ApiServerTimeout timeout) {
        RememberingResolver.remember(base.getHost());
        this.vertx = vertx;
        this.base = base;
        this.credentials = credentials;
        this.timeout = timeout.duration();
        try {
            ServiceAccountFiles files = ServiceAccountFiles.read(credentials);
            connection = new Connection(files, new ApiServerConnections(vertx, base, files.trust()));
        } catch (IOException e) {
            throw new PolicyException("gm.kubernetes-credentials " + credentials + " can't be used: " + e);
        }
    }

    /** Reloads the credentials and the server's address. Unreadable files change nothing. */
    synchronized void refresh() {
        RememberingResolver.remember(base.getHost());
        connection.pool.refreshAddress();
        try {
            ServiceAccountFiles now = ServiceAccountFiles.read(credentials);
            if (now.ca().equals(connection.files.ca())) {
                connection = new Connection(now, connection.pool);
            } else {
                reconnect(now, now.trust());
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
        firstCall = send("/version", Optional.empty(), FIRST_TIMEOUT);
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
        ApiServerConnections pool = connection.pool;
        long responsesBefore = pool.responses.get();
        long mark = reachability.onCallStarted();
        calls.incrementAndGet();
        CompletableFuture<Response> ended = new CompletableFuture<>();
        Future<Response> response;
        try {
            response = attempt(path, body, ended)
                    .recover(failure -> {
                        boolean isBroken = failure instanceof HttpClosedException || failure instanceof SocketException;
                        if (!isBroken || ended.isDone() || responsesBefore == 0) {
                            return Future.failedFuture(failure);
                        }
                        // the connection may have broken while it was idle, and no call changes anything
                        replace(pool);
                        return attempt(path, body, ended);
                    })
                    .timeout(callTimeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RuntimeException e) {
            response = Future.failedFuture(e);
        }
        response.onComplete(result -> {
            permits.release();
            reachability.onCallEnded(mark);
            // one slow call among others says nothing about the connections
            boolean isSilent = result.cause() instanceof TimeoutException && pool.responses.get() == responsesBefore;
            if (isSilent && firstCall.isDone()) {
                replace(pool);
            }
            ended.complete(result.succeeded() ? result.result() : failed(result.cause()));
        });
        return ended;
    }

    /** @param ended completes when nobody waits any more; an unfinished request then closes its connection */
    private Future<Response> attempt(String path, Optional<JsonNode> body, CompletableFuture<?> ended) {
        Connection now = connection;
        return now.pool
                .request(body.isPresent() ? HttpMethod.POST : HttpMethod.GET, path)
                .compose(request -> {
                    request.putHeader("Authorization", "Bearer " + now.files.token())
                            .putHeader("Accept", "application/json");
                    Future<Response> answer = body.map(json -> request.putHeader("Content-Type", "application/json")
                                    .send(json.toString()))
                            .orElseGet(request::send)
                            .compose(head -> {
                                // recorded before the body is read, because an oversized body does not mean an outage
                                now.pool.responses.incrementAndGet();
                                reachability.onResponse(head.statusCode());
                                return ApiServerConnections.body(head).compose(bytes -> answer(head, bytes));
                            });
                    var _ = ended.thenRun(() -> {
                        if (!answer.isComplete()) {
                            request.reset();
                        }
                    });
                    return answer;
                });
    }

    private Response failed(Throwable failure) {
        failures.incrementAndGet();
        LOG.debug("a call to the API server failed", failure);
        connection.pool.refreshAddress();
        return Response.none(UNREACHABLE);
    }

    private synchronized void replace(ApiServerConnections dead) {
        if (dead.equals(connection.pool)) {
            reconnect(connection.files, dead.trust);
        }
    }

    private void reconnect(ServiceAccountFiles files, TrustManagerFactory trust) {
        connection.pool.closeAfter(timeout);
        connection = new Connection(files, new ApiServerConnections(vertx, base, trust));
    }

    private static Future<Response> answer(HttpClientResponse head, Buffer body) {
        try {
            return Future.succeededFuture(
                    new Response(head.statusCode(), ApiServerJson.read(body.getBytes()), date(head), ""));
        } catch (IOException e) {
            return Future.failedFuture(e);
        }
    }

    private static Optional<Instant> date(HttpClientResponse head) {
        return Optional.ofNullable(head.getHeader("Date"))
                .map(DateFormatter::parseHttpDate)
                .map(Date::toInstant);
    }
}
