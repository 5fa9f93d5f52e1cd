package io.groupmembership.cli.nodes;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.local.LocalNode;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.NodePorts;
import io.groupmembership.protocol.cluster.PeerId;
import java.io.IOException;
import java.net.URI;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Observes a cluster, and the node to change. */
final class ChangeObserver {
    private final AdminApi api;
    private final NodeHosting hosting;
    private final String nodeId;
    private final Optional<HostPort> joiningAdmin;
    private List<String> silentLinks = List.of();

    /** @param joiningAdmin the admin port of the joining node, if given */
    ChangeObserver(AdminApi api, NodeHosting hosting, String nodeId, Optional<HostPort> joiningAdmin) {
        this.api = api;
        this.hosting = hosting;
        this.nodeId = nodeId;
        this.joiningAdmin = joiningAdmin;
    }

    /** What was observed, and the admin ports of the leader and the joining node. */
    record Result(Observation observation, URI leaderUrl, Optional<URI> candidateUrl) {}

    /**
     * Fetches the state of all nodes. Returns empty if no node leads at the moment.
     *
     * @throws CliFailure if no node answers at all
     */
    Optional<Result> observe() throws IOException {
        Set<URI> known =
                new LinkedHashSet<>(hosting.nodes().stream().map(api::url).toList());
        Map<URI, RaftState> answers = api.states(known);
        if (answers.isEmpty()) {
            throw new CliFailure(
                    ExitCode.UNAVAILABLE,
                    "no node answers at its admin port: "
                            + known.stream().map(URI::getAuthority).collect(Collectors.joining(", ")) + api.refusals());
        }
        // these nodes may know others
        Set<RaftState.Peer> others = answers.values().stream()
                .flatMap(state -> state.peers().stream())
                .collect(Collectors.toSet());
        Map<URI, RaftState> found = api.states(others.stream()
                .map(peer -> api.url(NodePorts.adminApi(peer)))
                .filter(node -> !known.contains(node))
                .collect(Collectors.toSet()));
        for (RaftState.Peer peer : others) {
            URI node = api.url(NodePorts.adminApi(peer));
            // a node of another cluster may have that address by now
            Optional.ofNullable(found.get(node))
                    .filter(state -> state.peerId().equals(peer.peerId()))
                    .ifPresent(state -> answers.put(node, state));
        }
        silentLinks = silentLinks(answers.values());
        Optional<Map.Entry<URI, RaftState>> leader = answers.entrySet().stream()
                .filter(answer -> answer.getValue().role().equals("leader"))
                .max(Comparator.comparingLong(answer -> answer.getValue().term()));
        return leader.isEmpty()
                ? Optional.empty()
                : Optional.of(toResult(leader.get().getKey(), leader.get().getValue(), answers));
    }

    /** Which nodes got no answer from which addresses, in the last observation. */
    List<String> silentLinks() {
        return silentLinks;
    }

    private static List<String> silentLinks(Collection<RaftState> states) {
        return states.stream()
                .flatMap(state -> state.peers().stream()
                        .filter(peer -> state.silentPeers().contains(peer.peerId()))
                        .map(peer -> state.nodeId() + " gets no answer from " + PeerId.nodeId(peer.peerId()) + " at "
                                + peer.address()))
                .distinct()
                .sorted()
                .toList();
    }

    private Result toResult(URI leaderUrl, RaftState leader, Map<URI, RaftState> answers) throws IOException {
        Map<String, RaftState> states = new HashMap<>();
        answers.values().forEach(state -> states.put(state.peerId(), state));
        Optional<Observation.LocalState> localState =
                joiningAdmin.isPresent() ? Optional.empty() : hosting.localState(nodeId);
        Optional<URI> candidateUrl = candidateUrl(leader, localState);
        Optional<RaftState> candidate = candidateUrl.flatMap(
                node -> Optional.ofNullable(answers.get(node)).or(() -> api.state(node)));
        Observation observation = new Observation(
                leader, states, candidate, candidateUrl.map(URI::getAuthority).orElse("its admin port"), localState);
        return new Result(observation, leaderUrl, candidateUrl);
    }

    private Optional<URI> candidateUrl(RaftState leader, Optional<Observation.LocalState> localState) {
        return joiningAdmin
                .or(() -> localState.flatMap(Observation.LocalState::listed).map(LocalNode::admin))
                .or(() -> leader.peers().stream()
                        .filter(peer -> PeerId.nodeId(peer.peerId()).equals(nodeId))
                        .findFirst()
                        .map(NodePorts::adminApi))
                .map(api::url);
    }
}
