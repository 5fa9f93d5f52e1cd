package io.groupmembership.operator.group.follow;

import io.groupmembership.client.http.Failure;
import io.groupmembership.client.http.HttpClientTransport;
import io.groupmembership.client.http.NodeStream;
import io.groupmembership.client.http.Request;
import io.groupmembership.client.http.Transport;
import io.groupmembership.operator.node.AnyNodeClient;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.Release;
import io.groupmembership.protocol.api.Streams;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/**
 * Follows the groups of one cluster through the event stream of one of its nodes, and switches to another node if that
 * fails. Keeps what it knows while no node serves.
 */
public final class ClusterFollower implements AutoCloseable {
    /** This limit is higher than that of the nodes, because they may drop an empty group without an event. */
    private static final int MAX_GROUPS = 2 * Limits.GROUPS;

    private static final int MAX_MEMBERS = 2 * Limits.MAX_MEMBERS;

    /** A node without a majority refuses after 5 s, so one that takes this long hangs. */
    private static final Duration HEADER_TIMEOUT = Duration.ofSeconds(7);

    private static final Logger LOG = Logger.getLogger(ClusterFollower.class);

    /** Called with changes, on the follower's thread, which it must not block. */
    public interface Listener {
        /** The views of these groups may have changed. */
        void onViewsChanged(Collection<GroupKey> groups);

        /** A new view no longer has these memberships. Missed departures are not reported later. */
        void onDeparted(GroupKey group, long view, List<Departure> departures);

        /** The stream was connected or lost. */
        void onConnectionChanged(boolean connected);
    }

    private final String cluster;
    private final HttpClientTransport transport;
    private final NodeStream stream;
    private final Listener listener;
    private final ReentrantLock lock = new ReentrantLock();
    private final MirroredGroups groups = new MirroredGroups(MAX_GROUPS, MAX_MEMBERS);
    private final AtomicLong reconnects = new AtomicLong();
    private final Thread thread;
    private volatile boolean connected;
    private int contradictions;
    private boolean hasWarned;

    /**
     * @param cluster its name, for logs
     * @param nodes base URLs of its nodes, asked before each connection
     */
    public ClusterFollower(String cluster, Supplier<List<URI>> nodes, HttpClient http, Listener listener) {
        this.cluster = cluster;
        this.transport = AnyNodeClient.transport(http);
        this.stream = new NodeStream(
                this::open,
                nodes,
                Request.get("/v1/watch").header("User-Agent", Streams.OPERATOR_AGENT + Release.VERSION));
        this.listener = listener;
        this.thread = Thread.ofVirtual().name("gm-follow-" + cluster).unstarted(this::run);
    }

    public void start() {
        thread.start();
    }

    /** Reads the groups between two events. */
    public <R> R read(Function<MirroredGroups, R> reader) {
        lock.lock();
        try {
            return reader.apply(groups);
        } finally {
            lock.unlock();
        }
    }

    /** Whether a node serves the stream now. */
    public boolean isConnected() {
        return connected;
    }

    /** How many streams have ended and were reopened. */
    public long reconnects() {
        return reconnects.get();
    }

    private void run() {
        try {
            stream.follow(new Reader());
        } catch (InterruptedException e) {
            // closed
        } finally {
            onDisconnected();
        }
    }

    private Transport.Opened open(URI node, Request request, Duration idleTimeout)
            throws IOException, InterruptedException {
        return transport.openWithin(HEADER_TIMEOUT, node, request, idleTimeout);
    }

    private final class Reader implements NodeStream.Reader {
        @Override
        public Optional<String> position() {
            return ClusterFollower.this.position().stream()
                    .mapToObj(Long::toString)
                    .findFirst();
        }

        @Override
        public void read(InputStream body) throws IOException {
            readEvents(new EventReader(body, MAX_MEMBERS));
        }

        @Override
        public void ended(Failure failure, boolean wasRead) {
            if (failure.cause() instanceof RuntimeException e) {
                LOG.warnf(e, "can't follow the groups of %s", cluster);
            }
            if (connected || hasWarned) {
                LOG.logf(
                        connected ? Logger.Level.INFO : Logger.Level.DEBUG,
                        "the stream of %s ended: %s",
                        cluster,
                        failure.message());
            } else {
                hasWarned = true;
                LOG.warnf("can't read the groups of %s, and will keep trying: %s", cluster, failure.message());
            }
            onDisconnected();
        }

        @Override
        public Duration pause(int failures, int nodes) {
            return ReconnectDelay.of(
                    failures, contradictions, ThreadLocalRandom.current().nextDouble());
        }
    }

    private void onDisconnected() {
        try {
            read(model -> {
                model.onDisconnected();
                return true;
            });
            if (connected) {
                connected = false;
                reconnects.incrementAndGet();
                listener.onConnectionChanged(false);
            }
        } catch (RuntimeException e) {
            LOG.warnf(e, "can't report the end of the stream of %s", cluster);
        }
    }

    private void readEvents(EventReader events) throws IOException {
        boolean resumed = read(model -> model.position().isPresent());
        if (resumed) {
            markConnected();
        }
        for (Optional<WatchEvent> event = events.next();
                event.isPresent() && !stream.isStopped();
                event = events.next()) {
            WatchEvent next = event.get();
            switch (read(model -> model.apply(next))) {
                case MirroredGroups.Effect.Changed(Collection<GroupKey> changed) -> {
                    if (read(model -> model.position().isPresent())) {
                        markConnected();
                    }
                    listener.onViewsChanged(changed);
                    if (next instanceof WatchEvent.Change change
                            && !changed.isEmpty()
                            && !change.left().isEmpty()) {
                        listener.onDeparted(change.group(), change.view(), change.left());
                    }
                }
                case MirroredGroups.Effect.Contradiction(String reason) -> {
                    contradictions++;
                    LOG.warnf("reading the groups of %s again from the start: %s", cluster, reason);
                    return;
                }
            }
        }
    }

    /** Records that all groups are known, and that further changes come through the stream. */
    private void markConnected() {
        contradictions = 0;
        hasWarned = false;
        if (!connected) {
            connected = true;
            LOG.infof("following the groups of %s", cluster);
            listener.onConnectionChanged(true);
        }
    }

    /** The last event id of the stream, for logs and tests. */
    OptionalLong position() {
        return read(MirroredGroups::position);
    }

    @Override
    public void close() {
        stream.stop();
        thread.interrupt();
    }
}
