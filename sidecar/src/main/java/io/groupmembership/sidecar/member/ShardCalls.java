package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.api.Problem;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.sidecar.cluster.ShardJson;
import io.groupmembership.sidecar.rules.OwnShards;
import io.groupmembership.sidecar.rules.Repeated;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Connects {@link OwnShards} to the nodes, once the application has asked for shards. One thread sends the member's
 * reports, and another reads its lists from older nodes.
 *
 * <p>The stream stays with the node that the agent uses for everything else, because the other stream finds out
 * sooner if that node is frozen.
 */
final class ShardCalls implements AutoCloseable {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(1);

    private static final Duration HEAD_LIMIT = Duration.ofSeconds(10);
    /** Nodes send something every five seconds. */
    private static final Duration SILENCE_LIMIT = Duration.ofSeconds(12);

    private final NodeList nodes;
    private final GroupPath path;
    private final StatusBoard board;
    private final List<Worker> workers = new CopyOnWriteArrayList<>();
    private volatile @Nullable HttpCall stream;

    ShardCalls(NodeList nodes, GroupPath path, StatusBoard board) {
        this.nodes = nodes;
        this.path = path;
        this.board = board;
        board.tell(agent -> agent.shards().whenFirstAsked(this::start));
    }

    private void start() {
        workers.add(new Worker("shard lists", this::readLists));
        workers.add(new Worker("shard reports", this::sendReport));
    }

    private void readLists() throws InterruptedException {
        long incarnation = board.await(agent -> agent.shards().nextStream());
        HttpCall call = nodes.call(nodes.current());
        stream = call;
        board.tell(agent -> agent.shards().lane().abortsBy(() -> HttpCall.abort(call)));
        Optional<String> failure = read(call, incarnation);
        if (board.apply(agent -> agent.shards().streamEnded(failure, hasMoved(call)))) {
            nodes.failed(call.node());
        }
    }

    private boolean hasMoved(HttpCall call) {
        return !call.node().equals(nodes.current());
    }

    private Optional<String> read(HttpCall call, long incarnation) {
        try (call) {
            call.send(NodeRequest.watch(path.shards(incarnation), null), CONNECT_LIMIT, HEAD_LIMIT);
            expect(call, 200);
            call.readEvents(
                    SILENCE_LIMIT,
                    () -> {},
                    (_, data) -> ShardJson.list(data),
                    list -> board.apply(agent -> agent.shards().listed(incarnation, list)));
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(ErrorLines.describe(call, e));
        }
    }

    private static void expect(HttpCall call, int status) throws IOException {
        if (call.status() != status) {
            Problem problem = call.problem();
            throw new IOException(
                    problem.type().endsWith(":not-found") ? "this node is too old for shards" : problem.detail());
        }
    }

    private void sendReport() throws InterruptedException {
        Repeated.Request<OwnShards.Report> report = board.await(agent -> {
            HttpCall call = stream;
            if (call != null && hasMoved(call)) {
                HttpCall.abort(call);
            }
            return agent.shards().reports().next();
        });
        Optional<String> failure = send(report);
        board.tell(agent -> agent.shards().reports().answered(failure));
    }

    private Optional<String> send(Repeated.Request<OwnShards.Report> report) {
        String body = ShardJson.report(report.content());
        HttpCall call = nodes.repeatableCall(nodes.current());
        try (call) {
            call.send(
                    new NodeRequest("POST", path.shards(report.incarnation()), List.of(), body),
                    CONNECT_LIMIT,
                    board.apply(agent -> agent.shards().reports().timeout()));
            expect(call, 204);
            return Optional.empty();
        } catch (IOException e) {
            nodes.failed(call.node());
            return Optional.of("can't ask for shards, or release them: " + ErrorLines.describe(call, e));
        }
    }

    @Override
    public void close() {
        workers.forEach(Worker::close);
    }
}
