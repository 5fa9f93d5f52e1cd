package io.groupmembership.cli.check;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.groups.ProblemReport;
import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.http.Parallel;
import io.groupmembership.cli.namespaces.StreamUsage;
import io.groupmembership.cli.server.ServerOptions;
import io.groupmembership.cli.show.Plural;
import io.groupmembership.cli.show.Table;
import io.groupmembership.protocol.api.GroupProblems;
import io.groupmembership.protocol.api.GroupProblems.GroupProblem;
import io.groupmembership.protocol.api.Groups;
import io.groupmembership.protocol.api.Nodes;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.PeerId;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Checks whether the nodes work, have a majority, survive the next failure, monitor every member, and have room. */
final class ClusterCheck {
    private static final int MAX_PROBLEMS = 10;
    private static final String CHECK_NETWORK =
            "check the network between the nodes: firewalls, DNS, the MTU and certificates";

    private final ServerOptions.Target target;
    private final Duration timeout;
    private final List<Finding> findings = new ArrayList<>();

    /** What the nodes that have answered say about themselves, by nodeId. */
    private final Map<String, RaftState> states = new LinkedHashMap<>();

    private List<URI> answering = List.of();

    ClusterCheck(ServerOptions.Target target, Duration timeout) {
        this.target = target;
        this.timeout = timeout;
    }

    /** Silent servers may use up half of the timeout, so that the others can still be asked about the cluster. */
    List<Finding> run() {
        long begunNanos = System.nanoTime();
        List<NodeCheck.Outcome> outcomes = Parallel.map(
                target.servers(), server -> new NodeCheck(target.connector(), server, timeout.dividedBy(2)).run());
        outcomes.forEach(this::record);
        Optional<Finding> mix = severalClusters(outcomes, one -> one.raft().map(RaftState::clusterId))
                .or(() -> severalClusters(outcomes, NodeCheck.Outcome::clusterHash));
        answering = outcomes.stream()
                .filter(NodeCheck.Outcome::works)
                .map(NodeCheck.Outcome::server)
                .toList();
        if (mix.isPresent()) {
            findings.add(mix.get());
        } else if (!answering.isEmpty()) {
            ApiClient client = ApiClient.ofCommand(
                    target.connector(), answering, timeout.minusNanos(System.nanoTime() - begunNanos));
            checkCluster(client);
            findings.addAll(AddressCheck.run(
                    client,
                    outcomes.stream()
                            .filter(NodeCheck.Outcome::works)
                            .flatMap(one -> one.raft().stream())
                            .toList()));
        }
        return List.copyOf(findings);
    }

    private void record(NodeCheck.Outcome outcome) {
        outcome.findings().stream()
                .filter(finding -> !findings.contains(finding))
                .forEach(findings::add);
        outcome.raft().ifPresent(state -> states.put(state.nodeId(), state));
    }

    /** @param cluster what identifies a server's cluster; empty or blank if that is unknown, or if it has none yet */
    private static Optional<Finding> severalClusters(
            List<NodeCheck.Outcome> outcomes, Function<NodeCheck.Outcome, Optional<String>> cluster) {
        Map<String, List<String>> servers = new LinkedHashMap<>();
        for (NodeCheck.Outcome outcome : outcomes) {
            cluster.apply(outcome)
                    .filter(id -> !id.isEmpty())
                    .ifPresent(id -> servers.computeIfAbsent(id, _ -> new ArrayList<>())
                            .add(outcome.server().toString()));
        }
        if (servers.size() < 2) {
            return Optional.empty();
        }
        return Optional.of(Finding.failed(
                "the servers belong to " + servers.size() + " different clusters, and each names its own leaders: "
                        + servers.values().stream()
                                .map(some -> String.join(", ", some))
                                .collect(Collectors.joining("; ")),
                "list the nodes of only one. To make one cluster, run gm nodes form once, and add the other nodes with"
                        + " empty volumes: gm nodes add"));
    }

    private void checkCluster(ApiClient client) {
        Nodes nodes;
        Groups groups;
        try {
            nodes = client.get(ApiPath.NODES, Nodes.class);
            groups = client.get(ApiPath.GROUPS, Groups.class);
        } catch (CliFailure e) {
            findings.add(Finding.failed(
                    "the nodes have no working majority: " + e.line(),
                    "members can't join or be removed until a majority runs and can connect: " + majorityAdvice()));
            return;
        }
        findings.add(
                nodes.leader() == null
                        ? Finding.warning("no node leads", "an election takes about a second: check again")
                        : Finding.ok("a majority is up; " + nodes.leader() + " leads"));
        checkLiveNodes(nodes.nodes());
        checkMonitors(nodes.nodes(), groups.groups());
        checkProblems(ProblemReport.read(client, "/v1/problems"));
        groups.groups().forEach(this::checkShards);
        states.values().stream()
                .map(RaftState::limits)
                .filter(limits -> limits != null && !limits.isEmpty())
                .findFirst()
                .ifPresent(limits -> findings.addAll(LimitsCheck.run(limits)));
        findings.addAll(NamespaceCheck.run(client));
        findings.addAll(StreamsCheck.run(StreamUsage.ofNodes(target.connector(), answering)));
    }

    private String majorityAdvice() {
        List<RaftState.Peer> peers = states.values().stream()
                .max(Comparator.comparingLong(RaftState::commitIndex))
                .map(RaftState::peers)
                .orElse(List.of());
        List<String> running = states.values().stream()
                .filter(state -> peers.stream().anyMatch(peer -> peer.peerId().equals(state.peerId())))
                .map(RaftState::nodeId)
                .sorted()
                .toList();
        return running.size() > peers.size() / 2
                ? "enough nodes run (" + String.join(", ", running) + "), so " + CHECK_NETWORK
                : "start the missing nodes. If they run, " + CHECK_NETWORK
                        + ". Only if their data is lost for good, see gm recover --help";
    }

    /** Whether a node has answered this check, or answers the leader's heartbeats. */
    private boolean runs(Nodes.Node node) {
        return states.containsKey(node.nodeId())
                || answering.stream().anyMatch(server -> server.toString().equals(node.address()))
                || states.values().stream()
                        .filter(state -> "leader".equals(state.role()))
                        .flatMap(leader -> leader.peers().stream()
                                .filter(peer -> !leader.silentPeers().contains(peer.peerId())))
                        .anyMatch(peer -> PeerId.nodeId(peer.peerId()).equals(node.nodeId()));
    }

    private void checkLiveNodes(List<Nodes.Node> nodes) {
        List<Nodes.Node> down = nodes.stream().filter(node -> !node.live()).toList();
        for (Nodes.Node node : down) {
            RaftState state = states.get(node.nodeId());
            if (!runs(node)) {
                findings.add(Finding.failed(
                        node.nodeId() + " is down",
                        "start it, or if its disk is lost: gm nodes replace " + node.nodeId()));
            } else if (state == null || state.stall() == null) {
                findings.add(Finding.failed(
                        node.nodeId() + " runs, but has no working connection with the leader",
                        "unless it has just started, " + CHECK_NETWORK));
            }
        }
        int size = nodes.size();
        int mayFail = size - down.size() - (size / 2 + 1);
        if (mayFail > 0) {
            findings.add(Finding.ok(Plural.of(size, "node") + "; " + mayFail + " more may fail"));
        } else if (size == 1) {
            findings.add(Finding.warning(
                    "the cluster has one node: if it fails, everything stops, and its disk has the only copy",
                    "run three nodes for anything important"));
        } else {
            findings.add(Finding.warning(
                    "if one more of the " + size + " nodes fails, nobody can join or be removed",
                    down.isEmpty() ? "run three or five nodes" : "bring back the nodes that are down"));
        }
    }

    /**
     * Reports the problems of groups, but never as failures: scripts rely on the exit code for the health of the nodes,
     * not for that of applications.
     */
    private void checkProblems(GroupProblems found) {
        for (GroupProblem one : found.problems().stream().limit(MAX_PROBLEMS).toList()) {
            String what = one.namespace() + "/" + one.group() + ": " + ProblemReport.line(one);
            String advice = "if that lasts, see gm members " + one.group() + " --namespace " + one.namespace()
                    + ", and the logs of its agents and applications";
            findings.add(one.severity().equals(GroupProblem.INFO) ? Finding.ok(what) : Finding.warning(what, advice));
        }
        if (found.total() > MAX_PROBLEMS) {
            findings.add(Finding.warning(
                    "groups have " + Plural.of(found.total() - MAX_PROBLEMS, "more problem"), "gm ui lists them"));
        }
    }

    private void checkShards(Groups.Group group) {
        String failing = group.shards() == null ? null : group.shards().failing();
        if (failing != null) {
            findings.add(Finding.warning(
                    "in " + group.namespace() + "/" + group.group() + ", " + Table.printable(failing),
                    "read the log of that member; gm shards " + group.group() + " --namespace " + group.namespace()
                            + " lists them"));
        }
    }

    private void checkMonitors(List<Nodes.Node> nodes, List<Groups.Group> groups) {
        int members = groups.stream().mapToInt(Groups.Group::members).sum();
        int monitored = nodes.stream().mapToInt(Nodes.Node::members).sum();
        String downMonitors = nodes.stream()
                .filter(node -> !node.live() && node.members() > 0)
                .map(Nodes.Node::nodeId)
                .collect(Collectors.joining(", "));
        if (!downMonitors.isEmpty() || monitored < members) {
            findings.add(Finding.warning(
                    "some of the " + members + " members have no live monitor",
                    "other nodes take them over within seconds: check again"));
        } else if (members > 0) {
            findings.add(Finding.ok(Plural.of(members, "member") + " in " + Plural.of(groups.size(), "group")
                    + ", each with a monitor"));
        }
    }
}
