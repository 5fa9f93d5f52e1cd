package io.groupmembership.cli.http;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.show.Json;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Failure;
import io.groupmembership.client.http.NodeCalls;
import io.groupmembership.client.http.NotServedException;
import io.groupmembership.client.http.Request;
import io.groupmembership.client.http.Transport;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Sends requests with the client library's {@link NodeCalls}, and turns their failures into one line for people. */
public final class ApiClient {
    private final Connector connector;
    private final List<URI> servers;
    private final NodeCalls calls;
    private final Duration timeout;
    private boolean sharesTimeout;

    /** The time that requests have spent in vain since the last one succeeded. */
    private Duration wasted = Duration.ZERO;

    /**
     * @param servers base URLs, at least one
     * @param timeout for one {@link #send}, including all attempts
     */
    public ApiClient(Connector connector, List<URI> servers, Duration timeout) {
        this(connector, connector, servers, timeout);
    }

    ApiClient(Connector connector, Transport transport, List<URI> servers, Duration timeout) {
        this.connector = connector;
        this.servers = List.copyOf(servers);
        this.timeout = timeout;
        this.calls = new NodeCalls(transport, this::servers, timeout, NodeCalls.Retry.WHILE_BUSY);
    }

    /**
     * Creates a client for one thread of a command that sends several requests. After a request that no server has
     * served, the next gets only the rest of the timeout.
     */
    public static ApiClient ofCommand(Connector connector, List<URI> servers, Duration timeout) {
        ApiClient client = new ApiClient(connector, servers, timeout);
        client.sharesTimeout = true;
        return client;
    }

    public List<URI> servers() {
        return servers;
    }

    public Connector connector() {
        return connector;
    }

    /** Returns the response, success or refusal; throws {@link CliFailure} if no server gave one in time. */
    public Answer send(Request request) {
        long begunNanos = System.nanoTime();
        try {
            Answer answer = calls.withLimit(timeout.minus(wasted)).send(request);
            wasted = Duration.ZERO;
            return answer;
        } catch (NotServedException e) {
            wasted = sharesTimeout ? wasted.plusNanos(System.nanoTime() - begunNanos) : wasted;
            throw e.mayHaveWritten() ? ApiErrors.unknownOutcome(toFailure(e), request) : toFailure(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CliFailure(ExitCode.ERROR, "interrupted");
        }
    }

    /** Reads a resource as JSON; throws {@link CliFailure} unless the response is a success. */
    public <T> T get(String path, Class<T> type) {
        return Json.read(ApiErrors.requireSuccess(send(Request.get(path))).body(), type);
    }

    private CliFailure toFailure(NotServedException notServed) {
        Optional<Answer> refusal = Optional.empty();
        Optional<URI> unanswered = Optional.empty();
        Optional<ConnectionProblem> problem = Optional.empty();
        for (Failure failure : notServed.failures()) {
            if (failure instanceof Failure.Refused refused) {
                refusal = Optional.of(refused.answer());
            } else if (failure.cause() instanceof IOException cause) {
                unanswered = failure instanceof Failure.Broken ? Optional.of(failure.server()) : unanswered;
                problem = problem.or(() -> connector.problem(failure.server(), cause));
            }
        }
        if (refusal.isPresent() && !(notServed.mayHaveWritten() && unanswered.isPresent())) {
            return ApiErrors.toFailure(refusal.get());
        }
        if (problem.isPresent()) {
            return ApiErrors.connectionFailed(problem.get());
        }
        return unanswered.map(ApiErrors::unanswered).orElseGet(() -> ApiErrors.noServer(servers));
    }

    /** Sends a request once. Returns empty if there was no response; the outcome is then unknown. */
    public static Optional<Answer> sendOnce(Connector connector, URI server, Request request, Duration timeout) {
        try {
            return Optional.of(connector.send(server, request, timeout));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
