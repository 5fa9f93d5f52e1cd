package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.api.Problem;
import io.groupmembership.sidecar.cluster.Closeables;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.sidecar.cluster.ShardJson;
import io.groupmembership.sidecar.rules.shard.MemberShards;
import io.groupmembership.sidecar.rules.timing.RequestRetrier;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Connects {@link MemberShards} to the nodes, once the application has asked for shards. One thread sends the member's
 * reports, and another reads its lists from older nodes.
 *
 * <p>The stream stays with the node that the agent uses for everything else, because the other stream finds out
 * sooner if that node is frozen.
 */
final class ShardCalls implements AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration HEAD_TIMEOUT = Duration.ofSeconds(10);
    /** A stream that is silent for this long is broken, because nodes send something every five seconds. */
    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(12);

    private final NodeList nodes;
    private final MemberPaths paths;
    private final LockedAgentState state;
    private final List<WorkerThread> workers = new CopyOnWriteArrayList<>();
    private volatile @Nullable HttpCall stream;

    ShardCalls(NodeList nodes, MemberPaths paths, LockedAgentState state) {
        this.nodes = nodes;
        this.paths = paths;
        this.state = state;
        state.update(agent -> agent.shards().onFirstRequest(this::start));
    }

    private void start() {
        workers.add(new WorkerThread("shard lists", this::readLists));
        workers.add(new WorkerThread("shard reports", this::sendReport));
    }

    private void readLists() throws InterruptedException {
        long incarnation = state.await(agent -> agent.lifecycle().nextShardStream());
        HttpCall call = nodes.call(nodes.current());
        stream = call;
        state.update(agent -> agent.shards().slot().setAbortAction(() -> Closeables.closeQuietly(call)));
        Optional<String> failure = read(call, incarnation);
        if (state.apply(agent -> agent.shards().onStreamEnded(failure, hasMoved(call)))) {
            nodes.onFailure(call.node());
        }
    }

    private boolean hasMoved(HttpCall call) {
        return !call.node().equals(nodes.current());
    }

    private Optional<String> read(HttpCall call, long incarnation) {
        try (call) {
            call.send(NodeRequest.watch(paths.shards(incarnation), null), CONNECT_TIMEOUT, HEAD_TIMEOUT);
            expect(call, 200);
            call.readEvents(
                    SILENCE_TIMEOUT,
                    () -> {},
                    (_, data) -> ShardJson.list(data),
                    list -> state.apply(agent -> agent.shards().onList(incarnation, list)));
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(ErrorLog.describe(call, e));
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
        RequestRetrier.Request<MemberShards.Report> report = state.await(agent -> {
            HttpCall call = stream;
            if (call != null && hasMoved(call)) {
                Closeables.closeQuietly(call);
            }
            return agent.shards().reports().next();
        });
        Optional<String> failure = send(report);
        state.update(agent -> agent.shards().reports().onResponse(failure));
    }

    private Optional<String> send(RequestRetrier.Request<MemberShards.Report> report) {
        String body = ShardJson.report(report.content());
        HttpCall call = nodes.idempotentCall(nodes.current());
        try (call) {
            call.send(
                    new NodeRequest("POST", paths.shards(report.incarnation()), List.of(), body),
                    CONNECT_TIMEOUT,
                    state.apply(agent -> agent.shards().reports().timeout()));
            expect(call, 204);
            return Optional.empty();
        } catch (IOException e) {
            nodes.onFailure(call.node());
            return Optional.of("can't ask for shards, or release them: " + ErrorLog.describe(call, e));
        }
    }

    @Override
    public void close() {
        workers.forEach(WorkerThread::close);
    }
}
