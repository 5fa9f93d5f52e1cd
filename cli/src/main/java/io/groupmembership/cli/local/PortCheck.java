package io.groupmembership.cli.local;

import io.groupmembership.protocol.cluster.ClusterFile;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;

/** Checks before a start which ports of a cluster are used by other programs. */
public final class PortCheck {
    private PortCheck() {}

    /** The ports of these nodes that can't be bound now. */
    public static List<LocalPorts.Use> taken(List<ClusterFile.Node> nodes) {
        return nodes.stream()
                .flatMap(node -> LocalPorts.uses(node).stream().filter(use -> !isFree(node.host(), use)))
                .toList();
    }

    /** Names the first port that is taken, how many more are, and what to do. */
    public static String message(List<LocalPorts.Use> taken, boolean newCluster) {
        LocalPorts.Use first = taken.getFirst();
        String more = taken.size() == 1 ? "" : " (and " + (taken.size() - 1) + " more)";
        String advice = newCluster
                ? "stop what uses it, or choose other ports: gm up --base-port 8700"
                : "this cluster's ports are fixed: stop what uses them, or create another cluster with gm up or"
                        + " gm restore: --data DIR --base-port 8700";
        return (first.udp() ? "UDP" : "TCP") + " port " + first.port() + more + ", needed for the " + first.purpose()
                + ", is in use by another program or cluster: " + advice;
    }

    static boolean isFree(String host, LocalPorts.Use use) {
        InetSocketAddress address = new InetSocketAddress(host, use.port());
        try {
            if (use.udp()) {
                new DatagramSocket(address).close();
            } else {
                try (ServerSocket socket = new ServerSocket()) {
                    socket.setReuseAddress(true);
                    socket.bind(address);
                }
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
