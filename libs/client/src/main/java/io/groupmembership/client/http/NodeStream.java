package io.groupmembership.client.http;

import io.groupmembership.protocol.ClusterHeader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Follows a stream of events across nodes. If a connection ends or falls silent, the next node is asked to resume after
 * the last event. One thread follows; any thread may stop it.
 */
public final class NodeStream {
    /** The limit for a stream that announces no shorter one. Such a stream has a comment every 15 s. */
    public static final Duration SILENCE_LIMIT = Duration.ofSeconds(45);

    /** A stream that ends sooner counts as a failure, so that a faulty node is not asked without a pause. */
    private static final Duration MIN_STREAM_DURATION = Duration.ofSeconds(1);

    private static final Duration MIN_BACKOFF = Duration.ofMillis(500);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(4);
    private static final int MAX_REFUSAL_BYTES = 64 * 1024;

    /** Opens a connection, like {@link Transport#open}. */
    @FunctionalInterface
    public interface Opener {
        Transport.Opened open(URI node, Request request, Duration silenceTimeout)
                throws IOException, InterruptedException;
    }

    /** Gets the events, and decides when to give up. */
    public interface Reader {
        /** The id of the event after which to resume; empty to start anew. */
        Optional<String> position();

        /** Called before {@link #read} if the node belongs to another cluster than before. Its stream starts over. */
        default void otherCluster() {}

        /** Reads the events of one connection, until it ends or the stream is stopped. */
        void read(InputStream events) throws IOException;

        /**
         * Called after each connection, unless the stream is stopped. Only an exception of this method ends
         * {@link #follow}: all others arrive here.
         *
         * @param wasRead whether the node has served the stream
         */
        void ended(Failure reason, boolean wasRead);

        /**
         * How long to wait before the next connection. By default, only after all nodes have failed, and for a random
         * time that grows, so that many readers don't return at once.
         *
         * @param failures the number of consecutive failures; 0 after a stream that worked
         * @param nodes the number of nodes, at least 1
         */
        default Duration pause(int failures, int nodes) {
            return failures == 0 || failures % nodes != 0
                    ? Duration.ZERO
                    : RetryBackoff.after(failures / nodes, MIN_BACKOFF, MAX_BACKOFF);
        }
    }

    private final Opener opener;
    private final Supplier<List<URI>> nodes;
    private final Request request;
    private volatile boolean stopped;

    /** The cluster that the reader's position belongs to; empty if no node has said so. */
    private Optional<String> cluster = Optional.empty();

    /** @param nodes supplies the nodes' base URLs, and is called before each connection */
    public NodeStream(Opener opener, Supplier<List<URI>> nodes, Request request) {
        this.opener = opener;
        this.nodes = nodes;
        this.request = request.header("Accept", "text/event-stream");
    }

    /** Returns when the stream is stopped. */
    public void follow(Reader reader) throws InterruptedException {
        int failures = 0;
        for (int turn = 0; !stopped; turn++) {
            List<URI> known = nodes.get();
            boolean worked = !known.isEmpty() && connect(known.get(Math.floorMod(turn, known.size())), reader);
            failures = worked ? 0 : failures + 1;
            if (!stopped) {
                TimeUnit.NANOSECONDS.sleep(
                        reader.pause(failures, Math.max(1, known.size())).toNanos());
            }
        }
    }

    private Request after(String id) {
        Request resumed = request.header("Last-Event-ID", id);
        return cluster.map(known -> resumed.header(ClusterHeader.NAME, known)).orElse(resumed);
    }

    /** Returns whether the stream worked. */
    private boolean connect(URI node, Reader reader) throws InterruptedException {
        boolean wasRead = false;
        long openedNanos = 0;
        Failure reason;
        Optional<String> position = Optional.empty();
        Optional<String> served = Optional.empty();
        try {
            position = reader.position();
            Request resumed = position.map(this::after).orElse(request);
            Transport.Opened opened = opener.open(node, resumed, SILENCE_LIMIT);
            try (InputStream body = opened.body()) {
                Answer head = new Answer(node, opened.status(), opened.headers(), new byte[0]);
                String type = head.header("Content-Type").orElse("text/event-stream");
                if (opened.status() == 200 && type.startsWith("text/event-stream")) {
                    wasRead = true;
                    openedNanos = System.nanoTime();
                    served = head.header(ClusterHeader.NAME).filter(id -> id.matches("[0-9a-f-]{36}"));
                    if (cluster.isPresent() && served.isPresent() && !served.equals(cluster)) {
                        reader.otherCluster();
                    }
                    reader.read(body);
                    reason = new Failure.Broken(node, new EOFException("the stream has ended"));
                } else {
                    reason = new Failure.Refused(
                            new Answer(node, opened.status(), opened.headers(), body.readNBytes(MAX_REFUSAL_BYTES)));
                }
            }
        } catch (IOException | RuntimeException e) {
            reason = Failure.of(node, e);
        }
        // if the connection broke before its reset, the position is still that of the old cluster
        if (served.isPresent() && (cluster.isEmpty() || !reader.position().equals(position))) {
            cluster = served;
        }
        if (!stopped) {
            reader.ended(reason, wasRead);
        }
        return wasRead
                && System.nanoTime() - openedNanos >= MIN_STREAM_DURATION.toNanos()
                && reader.position().isPresent();
    }

    /** No further connection is opened. To end a read that is waiting, also interrupt the thread that follows. */
    public void stop() {
        stopped = true;
    }

    public boolean isStopped() {
        return stopped;
    }
}
