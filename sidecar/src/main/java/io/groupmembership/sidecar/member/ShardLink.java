package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.ServerUrls.ServerUrl;
import io.groupmembership.protocol.api.Problem;
import io.groupmembership.protocol.events.EventStream;
import io.groupmembership.protocol.lease.Ownership;
import io.groupmembership.protocol.lease.ShardList;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.sidecar.cluster.ShardJson;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Connects the {@link Ownership} of one incarnation to the nodes, once the application has asked for shards. One thread
 * reads the member's lists, and another sends its reports.
 *
 * <p>The stream stays with the node that the agent uses for everything else, because the stream of views finds out
 * sooner if that node is frozen.
 */
final class ShardLink {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(1);
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);
    private static final Duration HEAD_LIMIT = Duration.ofSeconds(10);

    /** Nodes send something every five seconds. */
    private static final Duration SILENCE_LIMIT = Duration.ofSeconds(12);

    private static final Duration BACKOFF_BASE = Duration.ofMillis(100);
    private static final Duration BACKOFF_MOST = Duration.ofSeconds(5);

    private final NodeList nodes;
    private final String path;
    private final StatusBoard board;
    private final ErrorLines errors;
    private final RandomGenerator random;
    private final Ownership ownership;
    private final Thread reading = thread("shard lists", this::readLists);
    private final Thread reporting = thread("shard reports", this::sendReports);
    private volatile @Nullable HttpCall stream;
    private volatile boolean closed;

    /** Only the thread that reads the lists uses this. */
    private boolean lacksShards;

    /** Call this after the incarnation was admitted. */
    ShardLink(NodeList nodes, String path, StatusBoard board, ErrorLines errors, RandomGenerator random) {
        this.nodes = nodes;
        this.path = path;
        this.board = board;
        this.errors = errors;
        this.random = random;
        synchronized (board) {
            this.ownership = board.shards().ownership();
            board.shards().whenAsked(() -> {
                reading.start();
                reporting.start();
            });
        }
    }

    private interface Loop {
        void run() throws InterruptedException;
    }

    private static Thread thread(String name, Loop loop) {
        return Thread.ofPlatform().name(name).daemon().stackSize(512 * 1024).unstarted(() -> {
            try {
                loop.run();
            } catch (InterruptedException e) {
                // this incarnation has ended
            }
        });
    }

    private void readLists() throws InterruptedException {
        Backoff backoff = new Backoff(BACKOFF_BASE, BACKOFF_MOST, random);
        while (!closed) {
            ServerUrl node = nodes.current();
            try (HttpCall call = nodes.call(node)) {
                stream = call;
                if (!closed) {
                    read(call, backoff);
                }
            } catch (IOException e) {
                if (closed || !node.equals(nodes.current())) {
                    continue;
                }
                errors.sayAtTimes("can't follow the member's shards: " + node + ": " + ErrorLines.describe(e));
            }
            nodes.failed(node);
            Thread.sleep(backoff.next());
        }
    }

    private void read(HttpCall call, Backoff backoff) throws IOException {
        call.send(NodeRequest.watch(path, null), CONNECT_LIMIT, HEAD_LIMIT);
        expect(call, 200);
        call.limitEachRead(SILENCE_LIMIT);
        EventStream events = new EventStream(call.body());
        while (true) {
            Optional<EventStream.Event<ShardList>> event = events.next((_, data) -> ShardJson.list(data));
            if (event.isEmpty()) {
                return;
            }
            backoff.reset();
            Optional.ofNullable(event.get().data()).ifPresent(this::listed);
        }
    }

    private void listed(ShardList list) {
        synchronized (board) {
            ownership.listed(list);
            board.wake();
        }
        if (list.count() == 0 && !lacksShards) {
            errors.say(
                    "the group has no shards: waiting until 'gm shards --count' or spec.shards of its Group sets some");
        }
        lacksShards = list.count() == 0;
    }

    private static void expect(HttpCall call, int status) throws IOException {
        if (call.status() != status) {
            Problem problem = call.problem();
            throw new IOException(
                    problem.type().endsWith(":not-found") ? "this node is too old for shards" : problem.detail());
        }
    }

    /** Only a list shows that a report has had its effect, so it is repeated until then. */
    private void sendReports() throws InterruptedException {
        Backoff backoff = new Backoff(BACKOFF_BASE, BACKOFF_MOST, random);
        Optional<Ownership.Report> sent = Optional.empty();
        long repeatNanos = 0;
        while (!closed) {
            keepStreamWithNode();
            Optional<Ownership.Report> report;
            synchronized (board) {
                long nowNanos = board.nanos();
                report = ownership.report(nowNanos);
                if (report.isEmpty() || (report.equals(sent) && repeatNanos - nowNanos > 0)) {
                    sent = report;
                    long dueNanos = ownership.nanosUntilDue(nowNanos);
                    board.awaitNews(
                            board.version(), report.isEmpty() ? dueNanos : Math.min(dueNanos, repeatNanos - nowNanos));
                    continue;
                }
            }
            sent = report;
            if (send(report.get())) {
                backoff.reset();
                repeatNanos = board.nanos() + BACKOFF_MOST.toNanos();
            } else {
                repeatNanos = board.nanos() + backoff.next().toNanos();
            }
        }
    }

    private boolean send(Ownership.Report report) {
        ServerUrl node = nodes.current();
        try (HttpCall call = nodes.call(node)) {
            call.send(new NodeRequest("POST", path, List.of(), ShardJson.report(report)), CONNECT_LIMIT, ANSWER_LIMIT);
            expect(call, 204);
            return true;
        } catch (IOException e) {
            if (!closed) {
                errors.sayAtTimes("can't ask for shards, or release them: " + node + ": " + ErrorLines.describe(e));
                nodes.failed(node);
            }
            return false;
        }
    }

    private void keepStreamWithNode() {
        HttpCall call = stream;
        if (call != null && (closed || !call.node().equals(nodes.current()))) {
            HttpCall.abort(call);
        }
    }

    void close() {
        closed = true;
        reading.interrupt();
        reporting.interrupt();
        keepStreamWithNode();
    }
}
