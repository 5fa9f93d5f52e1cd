package io.groupmembership.cli.http;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.protocol.events.EventStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Follows a stream of events across servers. If a connection breaks, the next server is asked to resume after the last
 * event (Last-Event-ID). A {@code reset} says that the server no longer has those events, and the stream starts over.
 */
public final class FollowedStream {
    /** If a stream is silent for this long, reconnect: its server may have stopped without closing the connection. */
    private static final Duration SILENCE_LIMIT = Duration.ofSeconds(60);

    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(2);
    private static final Duration PAUSE = Duration.ofMillis(250);

    private final Connector connector;
    private final List<URI> servers;
    private final Duration outageLimit;
    private final Consumer<String> remarks;
    private String lastEventId;
    private boolean stopped;

    /**
     * @param outageLimit how long all servers may be unavailable before {@link #follow} fails
     * @param lastEventId the event after which to resume; empty to start now
     * @param remarks gets a line for each lost connection
     */
    public FollowedStream(
            Connector connector,
            List<URI> servers,
            Duration outageLimit,
            String lastEventId,
            Consumer<String> remarks) {
        this.connector = connector;
        this.servers = List.copyOf(servers);
        this.outageLimit = outageLimit;
        this.lastEventId = lastEventId;
        this.remarks = remarks;
    }

    /** Passes on events until the reader returns false; throws {@link CliFailure} if no server serves the stream. */
    public void follow(Request request, Predicate<SseEvent> reader) throws InterruptedException {
        follow(request, _ -> Optional.empty(), reader);
    }

    /**
     * For a stream that older nodes don't serve. They are skipped.
     *
     * @param olderNode gets each answer that is not a stream, and returns a failure if it comes from such a node
     */
    public void follow(Request request, Function<Answer, Optional<CliFailure>> olderNode, Predicate<SseEvent> reader)
            throws InterruptedException {
        long servedNanos = System.nanoTime();
        boolean everServed = false;
        CliFailure unreachable = Refusal.noServer(servers);
        CliFailure failure = unreachable;
        for (int turn = 0; !stopped; turn++) {
            URI server = servers.get(turn % servers.size());
            try {
                if (read(server, request, olderNode, reader)) {
                    everServed = true;
                    servedNanos = System.nanoTime();
                    failure = unreachable;
                    if (!stopped) {
                        remarks.accept("lost the connection to " + server + ", trying the next server");
                    }
                }
            } catch (NotServed e) {
                failure = e.failure;
            } catch (IOException e) {
                // not reached: try the next one
                failure = connector
                        .problem(server, e)
                        .map(problem -> Refusal.notUnderstood(problem, ""))
                        .orElse(failure);
            }
            boolean roundOver = (turn + 1) % servers.size() == 0;
            boolean outage = System.nanoTime() - servedNanos > outageLimit.toNanos();
            if (!stopped && roundOver && (outage || (!everServed && !isTemporary(failure)))) {
                throw failure;
            }
            if (!stopped && roundOver) {
                TimeUnit.NANOSECONDS.sleep(PAUSE.toNanos());
            }
        }
    }

    /** False if no server could be reached, or if the connections failed: retrying at once would not help. */
    private static boolean isTemporary(CliFailure failure) {
        return failure.kind() != CliFailure.Kind.UNREACHABLE && failure.exitCode() == ExitCode.UNAVAILABLE;
    }

    /** Returns true when the stream has ended; throws if the server did not serve it. */
    private boolean read(
            URI server, Request request, Function<Answer, Optional<CliFailure>> olderNode, Predicate<SseEvent> reader)
            throws IOException {
        Request resumed = request.header("Accept", "text/event-stream");
        if (!lastEventId.isEmpty()) {
            resumed = resumed.header("Last-Event-ID", lastEventId);
        }
        HttpURLConnection connection = ApiClient.open(connector, server, resumed, CONNECT_LIMIT, SILENCE_LIMIT);
        try {
            int status = connection.getResponseCode();
            if (status != 200 || !String.valueOf(connection.getContentType()).startsWith("text/event-stream")) {
                InputStream error = connection.getErrorStream();
                byte[] body = error == null ? new byte[0] : error.readAllBytes();
                Answer answer = new Answer(server, status, connection.getHeaderFields(), body);
                Optional<CliFailure> tooOld = olderNode.apply(answer);
                if (tooOld.isPresent() || answer.isTemporary()) {
                    throw new NotServed(tooOld.orElseGet(() -> Refusal.of(answer)));
                }
                if (status != 200) {
                    throw Refusal.of(answer);
                }
            }
            pump(connection.getInputStream(), reader);
            return true;
        } finally {
            connection.disconnect();
        }
    }

    private void pump(InputStream stream, Predicate<SseEvent> reader) {
        EventStream events = new EventStream(stream);
        try {
            while (!stopped) {
                Optional<EventStream.Event<String>> event =
                        events.next((_, data) -> new String(data.readAllBytes(), StandardCharsets.UTF_8));
                if (event.isEmpty()) {
                    return;
                }
                lastEventId =
                        event.get().id().isEmpty() ? lastEventId : event.get().id();
                String data = event.get().data();
                if (data != null) {
                    stopped = !reader.test(new SseEvent(lastEventId, event.get().type(), data));
                    lastEventId = event.get().type().equals("reset") ? "" : lastEventId;
                }
            }
        } catch (IOException e) {
            // treat a broken connection like a closed one
        }
    }

    /** This server does not serve the stream now, but another may. */
    private static final class NotServed extends IOException {
        private static final long serialVersionUID = 1L;
        private final CliFailure failure;

        NotServed(CliFailure failure) {
            super(failure.line());
            this.failure = failure;
        }
    }

    /**
     * One server-sent event.
     *
     * @param id the last id in the stream so far; empty if there was none
     * @param type {@code message} if the stream gave none
     */
    public record SseEvent(String id, String type, String data) {}
}
