package io.groupmembership.sidecar.member;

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

/** Sends the reports of {@link MemberShards} to the nodes, once the application has asked for shards. */
final class ShardCalls implements AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

    private final NodeList nodes;
    private final MemberPaths paths;
    private final LockedAgentState state;
    private volatile Optional<WorkerThread> worker = Optional.empty();

    ShardCalls(NodeList nodes, MemberPaths paths, LockedAgentState state) {
        this.nodes = nodes;
        this.paths = paths;
        this.state = state;
        state.update(agent -> agent.shards().onFirstRequest(this::start));
    }

    private void start() {
        worker = Optional.of(new WorkerThread("shard reports", this::sendReport));
    }

    private void sendReport() throws InterruptedException {
        RequestRetrier.Request<MemberShards.Report> report =
                state.await(agent -> agent.shards().reports().next());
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
            call.requireSuccess();
            return Optional.empty();
        } catch (IOException e) {
            nodes.onFailure(call.node());
            return Optional.of("can't ask for shards, or release them: " + ErrorLog.describe(call, e));
        }
    }

    @Override
    public void close() {
        worker.ifPresent(WorkerThread::close);
    }
}
