package io.groupmembership.cli.check;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.api.Nodes;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.PeerAddresses;
import io.groupmembership.protocol.cluster.PeerId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Compares each node with the Raft configuration. It needs no majority, and reports only what is wrong. */
final class AddressCheck {
    private static final String MOVE_ALL = "gm backup and gm restore --node give all nodes new addresses";

    private AddressCheck() {}

    /** Skips a node that reports no address. */
    static List<Finding> run(ApiClient client, List<RaftState> all) {
        List<RaftState> states =
                all.stream().filter(state -> state.self() != null).toList();
        if (states.isEmpty()) {
            return List.of();
        }
        try {
            return compare(
                    states,
                    client.get(ApiPath.NODES + "?consistency=stale", Nodes.class)
                            .nodes());
        } catch (CliFailure e) {
            return List.of();
        }
    }

    /**
     * @param states what the nodes that were asked say about themselves; at least one
     * @param reported where each node last told the leader that it runs
     */
    static List<Finding> compare(List<RaftState> states, List<Nodes.Node> reported) {
        List<RaftState.Peer> peers = states.stream()
                .max(Comparator.comparingLong(RaftState::recoveryEpoch).thenComparingLong(RaftState::commitIndex))
                .orElseThrow()
                .peers();
        List<Finding> findings = new ArrayList<>();
        PeerAddresses.mix(peers)
                .ifPresent(mix -> findings.add(
                        Finding.warning(mix, "GM_HOST must be an address that all nodes reach; " + MOVE_ALL)));
        peers.forEach(peer -> compare(peer, states, reported).ifPresent(findings::add));
        for (RaftState state : states) {
            if (peers.stream().noneMatch(peer -> peer.peerId().equals(state.peerId()))) {
                findings.add(Finding.warning(
                        state.nodeId() + " runs with a volume that is not in the configuration",
                        "if it was removed, stop it; if it is new, finish gm nodes add or gm nodes replace"));
            }
        }
        return findings;
    }

    private static Optional<Finding> compare(RaftState.Peer peer, List<RaftState> states, List<Nodes.Node> reported) {
        String nodeId = PeerId.nodeId(peer.peerId());
        Optional<RaftState.Peer> self = states.stream()
                .filter(state -> state.peerId().equals(peer.peerId()))
                .findFirst()
                .map(RaftState::self);
        Optional<String> reportedHost = reported.stream()
                .filter(node -> node.nodeId().equals(nodeId))
                .findFirst()
                .map(node -> host(node.udp()));
        Optional<String> elsewhere = self.isPresent()
                ? self.filter(own -> !own.equals(peer)).map(RaftState.Peer::address)
                : reportedHost.filter(host -> !host.equals(host(peer.address())));
        if (elsewhere.isPresent()) {
            return Optional.of(Finding.failed(
                    nodeId + " runs at " + elsewhere.get() + ", but the other nodes call it at " + peer.address(),
                    "set its GM_HOST and GM_BASE_PORT back, or remove it and add it with an empty volume; "
                            + MOVE_ALL));
        }
        return reportedHost.isPresent()
                ? Optional.empty()
                : Optional.of(Finding.warning(
                        nodeId + " is in the configuration at " + peer.address() + ", but has never reported",
                        "unless it was added just now, check that it runs and can connect to the leader"));
    }

    private static String host(String address) {
        try {
            return HostPort.parse(address).host();
        } catch (IllegalArgumentException e) {
            return address; // a node does not check its GM_HOST
        }
    }
}
