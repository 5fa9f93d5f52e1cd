package io.groupmembership.cli.nodes;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.ApiErrors;
import io.groupmembership.cli.http.TlsOptions;
import io.groupmembership.cli.local.SecretGenerator;
import io.groupmembership.cli.show.OutputOption;
import io.groupmembership.client.http.Answer;
import io.groupmembership.protocol.api.FormRequest;
import io.groupmembership.protocol.api.RaftState;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Starts a new cluster with one node. */
@Command(
        name = "form",
        description = "Start a new cluster with a node that waits to be formed.",
        footer = {
            "",
            "The cluster has one node and serves at once. Add more with gm nodes add.",
            "The cluster gets a random heartbeat secret, which gm nodes add passes on."
        })
final class NodesFormCommand implements Callable<Integer> {
    private static final int ONE_PEER = 1;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final Invocation invocation;

    @Parameters(paramLabel = "NODE", description = "The node's id, such as node-1.")
    private String nodeId = "";

    @Option(names = "--at", required = true, paramLabel = "HOST:PORT", description = "Required. The node's admin port.")
    private String at = "";

    @Option(names = "--name", paramLabel = "NAME", description = "Name of the cluster (default groupmembership).")
    private String name = "groupmembership";

    @ArgGroup(validate = false, order = 90, heading = TlsOptions.HEADING)
    private final TlsOptions tls = new TlsOptions();

    @Mixin
    private final OutputOption output = new OutputOption();

    record Formed(String node, String clusterName, String clusterId) {}

    NodesFormCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws InterruptedException {
        AdminApi api = new AdminApi(tls.adminConnector(invocation, "--at", List.of(at)));
        URI node = api.url(NodesChangeCommand.address("--at", at));
        RaftState state = NodeStart.awaitAny(invocation, api, List.of(node), TIMEOUT);
        if (!state.nodeId().equals(nodeId)) {
            throw new CliFailure(ExitCode.CONFLICT, "the node at " + at + " is " + state.nodeId() + ", not " + nodeId);
        }
        if (!state.role().equals(Observation.UNFORMED)) {
            throw new CliFailure(
                    ExitCode.CONFLICT,
                    nodeId + " already belongs to cluster " + state.clusterId() + ": to add nodes, use gm nodes add");
        }
        String clusterId = UUID.randomUUID().toString();
        Answer answer = api.form(
                        node,
                        new FormRequest(state.peerId(), clusterId, name, 0L, true, ONE_PEER, SecretGenerator.text()))
                .orElseThrow(() -> AdminApi.noAnswer(node));
        ApiErrors.requireSuccess(answer);
        awaitLeader(api, node, state.peerId());
        output.print(
                invocation,
                new Formed(nodeId, name, clusterId),
                nodeId + " is the first node of cluster " + name + " (" + clusterId + ")");
        return ExitCode.OK;
    }

    /** Waits until the node has restarted its server with the new cluster and elected itself. */
    private void awaitLeader(AdminApi api, URI node, String peerId) throws InterruptedException {
        long endNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (api.state(node)
                .filter(state -> state.peerId().equals(peerId) && state.role().equals("leader"))
                .isEmpty()) {
            if (System.nanoTime() - endNanos >= 0) {
                throw new CliFailure(
                        ExitCode.UNAVAILABLE,
                        nodeId + " was formed, but does not lead after " + TIMEOUT.toSeconds() + " s: read its log"
                                + api.refusals());
            }
            TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
        }
    }
}
