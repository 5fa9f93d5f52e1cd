package io.groupmembership.cli.nodes;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.http.ApiErrors;
import io.groupmembership.cli.http.Connector;
import io.groupmembership.cli.show.DurationText;
import io.groupmembership.cli.show.Table;
import io.groupmembership.client.http.Answer;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.api.RecoverRequest;
import io.groupmembership.protocol.cluster.NodePorts;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A forced recovery through the survivor's admin port, outside Kubernetes. No operator sees the other volumes there,
 * and silence proves nothing. So the user names every other node as destroyed, and none of them may answer with data:
 * if a majority of the old nodes ran again, there would be two clusters.
 */
public final class AdminRecovery {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final AdminApi api;
    private final HostPort admin;
    private final RaftState survivor;
    private final List<LostNode> lost;

    private AdminRecovery(AdminApi api, HostPort admin) {
        this.api = api;
        this.admin = admin;
        this.survivor = api.requiredState(api.url(admin));
        this.lost = Stream.concat(survivor.peers().stream(), survivor.oldPeers().stream())
                .distinct()
                .filter(peer -> !peer.peerId().equals(survivor.peerId()))
                .map(this::observe)
                .toList();
    }

    /** Asks the survivor, and every other node in its configuration. */
    public static AdminRecovery observe(Connector connector, String admin) {
        return new AdminRecovery(new AdminApi(connector), NodesChangeCommand.address("--admin", admin));
    }

    private LostNode observe(RaftState.Peer peer) {
        HostPort itsAdmin = NodePorts.adminApi(peer);
        Optional<RaftState> answer = api.state(api.url(itsAdmin));
        boolean listens = answer.isEmpty() && (api.listens(itsAdmin) || api.listens(HostPort.parse(peer.address())));
        return LostNode.of(survivor, peer, answer, listens);
    }

    public RaftState survivor() {
        return survivor;
    }

    public Table table() {
        Table table = new Table("NODE", "STATE", "LOG TERM", "LOG INDEX", "GROUPS", "MEMBERS", "KEYS");
        row(table, survivor.nodeId(), "survivor", Optional.of(survivor));
        lost.forEach(node -> row(table, node.nodeId(), node.found().words, node.data()));
        return table;
    }

    private static void row(Table table, String nodeId, String words, Optional<RaftState> state) {
        Optional<RaftState.Contents> contents = state.map(RaftState::contents);
        table.row(
                nodeId,
                words,
                cell(state.map(RaftState::lastLogTerm)),
                cell(state.map(RaftState::lastLogIndex)),
                cell(contents.map(RaftState.Contents::groups)),
                cell(contents.map(RaftState.Contents::members)),
                cell(contents.map(RaftState.Contents::keys)));
    }

    private static String cell(Optional<?> value) {
        return value.map(String::valueOf).orElse("");
    }

    /** Whether an earlier run has recovered the cluster already, so that only waiting is left. */
    public boolean hasBegun() {
        return survivor.recoveryEpoch() > 0
                && lost.isEmpty()
                && !survivor.peers().isEmpty();
    }

    /**
     * @param wanted the survivor, if the user named it
     * @param destroyed the nodes that the user named as destroyed
     * @throws CliFailure if the cluster must not be recovered like this
     */
    public void check(Optional<String> wanted, List<String> destroyed) {
        String nodeId = survivor.nodeId();
        if (wanted.filter(name -> !name.equals(nodeId)).isPresent()) {
            throw conflict("the node at " + admin + " is " + nodeId + ", not " + wanted.get());
        }
        if (hasBegun()) {
            return;
        }
        if (survivor.peers().isEmpty()) {
            throw conflict(nodeId + " is " + (survivor.role().equals("starting") ? "starting" : "empty")
                    + ": there is nothing to recover from");
        }
        if (survivor.leader() != null) {
            throw conflict(survivor.leader() + " leads, so the cluster has a majority: for a lost node, use gm nodes"
                    + " replace");
        }
        List<String> others = lost.stream().map(LostNode::nodeId).distinct().toList();
        for (String name : destroyed) {
            if (!others.contains(name)) {
                throw new CliFailure(
                        ExitCode.USAGE, "--destroyed '" + name + "': the other nodes are " + String.join(", ", others));
            }
        }
        lost.stream().flatMap(node -> node.objection().stream()).findFirst().ifPresent(objection -> {
            throw conflict(objection);
        });
        if (!destroyed.containsAll(others)) {
            throw new CliFailure(
                    ExitCode.USAGE,
                    "--destroyed: must name every other node. Make sure that they can never start with their data"
                            + " again, then use --destroyed " + String.join(",", others));
        }
    }

    private static CliFailure conflict(String message) {
        return new CliFailure(ExitCode.CONFLICT, message);
    }

    /** Observes and checks the nodes again, because the user may have taken a long time to confirm. */
    public AdminRecovery recheck(List<String> destroyed) {
        AdminRecovery now = new AdminRecovery(api, admin);
        if (!now.survivor.peerId().equals(survivor.peerId())) {
            throw conflict("the node at " + admin + " has another volume now: nothing was changed");
        }
        now.check(Optional.empty(), destroyed);
        return now;
    }

    /**
     * Recovers the cluster, and returns its new epoch once the survivor serves clients. Call {@link #check} first.
     *
     * @param progress gets a line for each step
     */
    public long run(Duration timeout, Consumer<String> progress) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        String nodeId = survivor.nodeId();
        URI at = api.url(admin);
        long epoch = survivor.recoveryEpoch() + (hasBegun() ? 0 : 1);
        if (!hasBegun()) {
            Answer answer = api.recover(at, new RecoverRequest(survivor.peerId(), survivor.clusterId(), epoch))
                    .orElseThrow(() -> new CliFailure(
                            ExitCode.UNAVAILABLE,
                            admin + " did not answer, but may have begun the recovery: run the same command again"));
            ApiErrors.requireSuccess(answer);
            progress.accept(nodeId + " stops. If systemd does not run it, start it again");
        }
        String late = "not done after " + DurationText.of(timeout.toMillis()) + ": " + nodeId;
        await(
                () -> api.state(at)
                        .filter(state -> state.peerId().equals(survivor.peerId())
                                && state.recoveryEpoch() == epoch
                                && state.leader() != null)
                        .isPresent(),
                deadlineNanos,
                late + " has not started again. Start it, and it completes the recovery");
        progress.accept(nodeId + " waits until the leases of all members have expired");
        HostPort http = NodePorts.httpApi(admin);
        await(
                () -> api.isReady(api.url(http)),
                deadlineNanos,
                late + " is not ready at " + http + ". It continues by itself");
        return epoch;
    }

    private static void await(BooleanSupplier done, long deadlineNanos, String late) throws InterruptedException {
        while (!done.getAsBoolean()) {
            if (System.nanoTime() - deadlineNanos >= 0) {
                throw new CliFailure(ExitCode.UNAVAILABLE, late);
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }
}
