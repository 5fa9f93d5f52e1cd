package io.groupmembership.cli.http;

import io.groupmembership.cli.CliFailure;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Sends a request to the first of several servers that serves it, within one time limit.
 *
 * <ol>
 *   <li>The servers are tried in order. Each gets an equal share of the time left, so that one that hangs
 *       leaves time for the others.
 *   <li>Any response other than 429, 502, 503 or 504 is final.
 *   <li>If no server answers at all, the call fails, because retrying at once would not help.
 *   <li>If a server answered that it can't serve now, all are tried again after a pause, until the time limit.
 * </ol>
 *
 * <p>A write carries an idempotency key ({@link Request#write}), so repeating it does no harm if a server applied it
 * but its response was lost.
 */
public final class ApiClient {
    private static final Duration SHORTEST_ATTEMPT = Duration.ofMillis(250);
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(2);
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);

    private final Connector connector;
    private final List<URI> servers;
    private final Duration limit;

    /** For servers without TLS; sends no credentials. */
    public ApiClient(List<URI> servers, Duration limit) {
        this(Connector.PLAIN, servers, limit);
    }

    /**
     * @param servers base URLs, at least one
     * @param limit for one {@link #send}, including all attempts
     */
    public ApiClient(Connector connector, List<URI> servers, Duration limit) {
        this.connector = connector;
        this.servers = List.copyOf(servers);
        this.limit = limit;
    }

    public List<URI> servers() {
        return servers;
    }

    public Connector connector() {
        return connector;
    }

    /** Returns the response, success or refusal; throws {@link CliFailure} if no server gave one in time. */
    public Answer send(Request request) {
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        Answer temporary = null;
        Optional<ConnectionProblem> problem = Optional.empty();
        Optional<URI> unanswered = Optional.empty();
        while (true) {
            for (int i = 0; i < servers.size(); i++) {
                URI server = servers.get(i);
                Duration share = share(deadlineNanos - System.nanoTime(), servers.size() - i);
                try {
                    Answer answer = attempt(connector, server, request, share);
                    if (!answer.isTemporary()) {
                        return answer;
                    }
                    temporary = answer;
                } catch (Unanswered e) {
                    unanswered = Optional.of(server);
                    problem = problem.or(() -> connector.problem(server, e.cause));
                } catch (IOException e) {
                    problem = problem.or(() -> connector.problem(server, e));
                }
                if (System.nanoTime() - deadlineNanos >= 0) {
                    break;
                }
            }
            if (temporary == null) {
                throw noAnswer(request, problem, unanswered);
            }
            Duration pause = pause(temporary);
            if (System.nanoTime() + pause.toNanos() - deadlineNanos >= 0) {
                boolean unknown =
                        unanswered.isPresent() && request.idempotencyKey().isPresent();
                throw unknown ? noAnswer(request, problem, unanswered) : Refusal.of(temporary);
            }
            sleep(pause);
        }
    }

    private CliFailure noAnswer(Request request, Optional<ConnectionProblem> problem, Optional<URI> unanswered) {
        String unknown = unanswered.isPresent() ? Refusal.unknownOutcome(request) : "";
        return problem.map(why -> Refusal.notUnderstood(why, unknown))
                .or(() -> unanswered.map(server -> Refusal.unanswered(server, unknown)))
                .orElseGet(() -> Refusal.noServer(servers));
    }

    /** The server was reached, and may have received the request. */
    private static final class Unanswered extends IOException {
        private static final long serialVersionUID = 1L;
        private final IOException cause;

        Unanswered(IOException cause) {
            super(cause);
            this.cause = cause;
        }
    }

    /** Sends a request once. Returns empty if there was no response; the outcome is then unknown. */
    public static Optional<Answer> once(Connector connector, URI server, Request request, Duration limit) {
        try {
            return Optional.of(attempt(connector, server, request, limit));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static Answer attempt(Connector connector, URI server, Request request, Duration share) throws IOException {
        HttpURLConnection connection = connect(connector, server, request, share, share);
        try {
            sendBody(connection, request);
            int status = connection.getResponseCode();
            InputStream stream = status >= 400 ? connection.getErrorStream() : connection.getInputStream();
            byte[] body = stream == null ? new byte[0] : stream.readAllBytes();
            return new Answer(server, status, connection.getHeaderFields(), body);
        } catch (IOException e) {
            throw new Unanswered(e);
        } finally {
            connection.disconnect();
        }
    }

    /** Opens a connection and sends the request, without waiting for the response. */
    public static HttpURLConnection open(
            Connector connector, URI server, Request request, Duration connectLimit, Duration readLimit)
            throws IOException {
        HttpURLConnection connection = connect(connector, server, request, connectLimit, readLimit);
        sendBody(connection, request);
        return connection;
    }

    /** Connects to the server, but sends nothing yet. */
    private static HttpURLConnection connect(
            Connector connector, URI server, Request request, Duration connectLimit, Duration readLimit)
            throws IOException {
        Duration limit = connectLimit.compareTo(CONNECT_LIMIT) < 0 ? connectLimit : CONNECT_LIMIT;
        return connector.connect(server, request.path(), limit, connection -> prepare(connection, request, readLimit));
    }

    private static void prepare(HttpURLConnection connection, Request request, Duration readLimit) throws IOException {
        connection.setReadTimeout((int) Math.min(readLimit.toMillis(), Integer.MAX_VALUE));
        connection.setRequestMethod(request.method());
        connection.setRequestProperty("Accept", "*/*");
        for (Map.Entry<String, String> header : request.headers().entrySet()) {
            connection.setRequestProperty(header.getKey(), header.getValue());
        }
        byte[] body = request.body();
        if (body != null) {
            if (!request.headers().containsKey("Content-Type")) {
                connection.setRequestProperty("Content-Type", "application/json");
            }
            connection.setDoOutput(true);
            connection.setFixedLengthStreamingMode(body.length);
        }
    }

    private static void sendBody(HttpURLConnection connection, Request request) throws IOException {
        byte[] body = request.body();
        if (body != null) {
            connection.getOutputStream().write(body);
        }
    }

    static Duration share(long leftNanos, int serversLeft) {
        Duration share = Duration.ofNanos(Math.max(0, leftNanos) / serversLeft);
        return share.compareTo(SHORTEST_ATTEMPT) < 0 ? SHORTEST_ATTEMPT : share;
    }

    private static Duration pause(Answer temporary) {
        Duration asked = temporary
                .header("Retry-After")
                .filter(seconds -> seconds.matches("\\d{1,4}"))
                .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds)))
                .orElse(PAUSE);
        return asked.compareTo(LONGEST_PAUSE) > 0 ? LONGEST_PAUSE : asked.isZero() ? PAUSE : asked;
    }

    private static void sleep(Duration pause) {
        try {
            TimeUnit.NANOSECONDS.sleep(pause.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CliFailure(io.groupmembership.cli.ExitCode.ERROR, "interrupted");
        }
    }
}
