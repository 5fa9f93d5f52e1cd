package io.groupmembership.cli.http;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Failure;
import io.groupmembership.client.http.NodeAddresses;
import io.groupmembership.client.http.NodeStream;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.events.EventStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Follows a stream of events with the client library's {@link NodeStream}, and decides when a command gives up. After a
 * {@code reset}, the stream starts over.
 */
public final class EventStreamFollower {
    private final Connector connector;
    private final List<URI> servers;
    private final NodeAddresses addresses;
    private final Duration timeout;
    private final Duration outageTimeout;
    private final Consumer<String> warnings;
    private String lastEventId;

    /**
     * @param timeout how long all servers together may be silent at the start
     * @param outageTimeout how long all servers may be unavailable before {@link #follow} fails
     * @param lastEventId the event after which to resume; empty to start now
     * @param warnings gets a line for each lost connection
     */
    public EventStreamFollower(
            Connector connector,
            List<URI> servers,
            Duration timeout,
            Duration outageTimeout,
            String lastEventId,
            Consumer<String> warnings) {
        this.connector = connector;
        this.servers = List.copyOf(servers);
        this.addresses = new NodeAddresses(servers, _ -> true);
        this.timeout = timeout;
        this.outageTimeout = outageTimeout;
        this.lastEventId = lastEventId;
        this.warnings = warnings;
    }

    /** Passes on events until the reader returns false; throws {@link CliFailure} if no server serves the stream. */
    public void follow(Request request, Predicate<SseEvent> reader) throws InterruptedException {
        NodeStream stream = new NodeStream(
                new TimedStreamOpener(connector, Math.max(1, addresses.get().size()), timeout), addresses, request);
        stream.follow(new Reader(stream, reader));
    }

    private final class Reader implements NodeStream.Reader {
        private final NodeStream stream;
        private final Predicate<SseEvent> events;
        private Optional<CliFailure> failure = Optional.empty();
        private long servedNanos = System.nanoTime();
        private boolean everServed;
        private long connections;

        Reader(NodeStream stream, Predicate<SseEvent> events) {
            this.stream = stream;
            this.events = events;
        }

        @Override
        public Optional<String> position() {
            return lastEventId.isEmpty() ? Optional.empty() : Optional.of(lastEventId);
        }

        @Override
        public void otherCluster() {
            warnings.accept("this is another cluster than before: starting over");
        }

        @Override
        public void read(InputStream body) throws IOException {
            EventStream source = new EventStream(body);
            while (!stream.isStopped()) {
                Optional<EventStream.Event<String>> event =
                        source.next((_, data) -> new String(data.readAllBytes(), StandardCharsets.UTF_8));
                if (event.isEmpty()) {
                    return;
                }
                lastEventId =
                        event.get().id().isEmpty() ? lastEventId : event.get().id();
                String data = event.get().data();
                if (data != null
                        && !events.test(new SseEvent(lastEventId, event.get().type(), data))) {
                    stream.stop();
                }
                lastEventId = event.get().type().equals("reset") ? "" : lastEventId;
            }
        }

        @Override
        public void ended(Failure outcome, boolean wasRead) {
            if (outcome.cause() instanceof RuntimeException e) {
                throw e;
            }
            if (wasRead) {
                everServed = true;
                servedNanos = System.nanoTime();
                failure = Optional.empty();
                warnings.accept("lost the connection to " + outcome.server() + ", trying the next server");
            } else if (outcome instanceof Failure.Refused refused) {
                failure = Optional.of(retryableFailure(refused.answer()));
            } else if (outcome.cause() instanceof IOException e) {
                failure = connector
                        .problem(outcome.server(), e)
                        .map(ApiErrors::connectionFailed)
                        .or(() -> failure);
            }
            // at the start, wait only for servers that have asked for it
            boolean waits = everServed
                    || failure.filter(one -> one.exitCode() == ExitCode.UNAVAILABLE)
                            .isPresent();
            boolean outage = System.nanoTime() - servedNanos > outageTimeout.toNanos();
            if (++connections % addresses.get().size() == 0 && (outage || !waits)) {
                throw failure.orElseGet(() -> ApiErrors.noServer(servers));
            }
            if (!everServed && connections == addresses.get().size()) {
                failure.ifPresent(one -> warnings.accept(one.line() + "; trying again"));
            }
        }

        /** Returns the failure if another server may do better, and throws it otherwise. */
        private CliFailure retryableFailure(Answer answer) {
            if (answer.status() == 200) {
                return new CliFailure(
                        ExitCode.ERROR,
                        answer.server() + " did not answer with a stream: is this a group membership node?");
            }
            if (answer.isTemporary()) {
                return ApiErrors.toFailure(answer);
            }
            throw ApiErrors.toFailure(answer);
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
