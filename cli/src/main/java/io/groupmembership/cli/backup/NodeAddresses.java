package io.groupmembership.cli.backup;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.Names;
import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.protocol.cluster.NodePorts;
import io.groupmembership.protocol.cluster.PeerAddresses;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** Reads the values of {@code gm restore --node}: the founding nodes of a new cluster, each a new peer. */
final class NodeAddresses {

    private NodeAddresses() {}

    /** @throws CliFailure if these nodes could not form a cluster */
    static List<ClusterFile.Node> parse(List<String> texts) {
        if (texts.size() > Limits.NODES) {
            throw usage(": a cluster has at most " + Limits.NODES + " nodes, not " + texts.size());
        }
        List<ClusterFile.Node> nodes = texts.stream().map(NodeAddresses::node).toList();
        Set<String> seen = new HashSet<>();
        for (ClusterFile.Node node : nodes) {
            if (!seen.add(node.nodeId())) {
                throw usage(": " + node.nodeId() + " is given twice");
            }
            for (int port : List.of(
                    node.httpPort(), node.peerPort(), node.clientPort(), node.adminPort(), node.raftAdminPort())) {
                if (!seen.add(new HostPort(node.host(), port).toString())) {
                    throw usage(": two nodes would listen at " + new HostPort(node.host(), port));
                }
            }
        }
        PeerAddresses.mix(nodes.stream().map(ClusterFile.Node::peer).toList()).ifPresent(mix -> {
            throw usage(": " + mix + ": give each node its GM_HOST, at which the others reach it");
        });
        return nodes;
    }

    private static ClusterFile.Node node(String text) {
        int equals = text.indexOf('=');
        if (equals < 0) {
            throw usage(" '" + text + "': must be NODE=HOST, as in node-1=10.0.0.1");
        }
        String nodeId = text.substring(0, equals);
        Names.memberIdProblem(nodeId).ifPresent(phrase -> {
            throw usage(" '" + text + "': the node's id " + phrase);
        });
        String address = text.substring(equals + 1);
        boolean hasPort = address.lastIndexOf(':') > address.lastIndexOf(']');
        HostPort hostPort;
        try {
            hostPort = HostPort.parse(hasPort ? address : address + ":" + NodePorts.DEFAULT_BASE);
        } catch (IllegalArgumentException e) {
            throw usage(" '" + text + "': " + e.getMessage());
        }
        if (hostPort.port() < NodePorts.MIN_BASE || hostPort.port() > NodePorts.MAX_BASE) {
            throw usage(" '" + text + "': the port must be " + NodePorts.MIN_BASE + " to " + NodePorts.MAX_BASE);
        }
        return NodePorts.ofBase(hostPort.port()).of(nodeId, nodeId + "." + UUID.randomUUID(), hostPort.host());
    }

    private static CliFailure usage(String problem) {
        return new CliFailure(ExitCode.USAGE, "--node" + problem);
    }
}
