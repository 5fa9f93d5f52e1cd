package io.groupmembership.cli.local;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.protocol.cluster.NodePorts;

/**
 * A node that {@code gm up} runs here.
 *
 * @param httpPort the first of its ports; each of the others is 10 above the previous one
 * @param founder whether the cluster file names its peer; {@code gm nodes} forms and admits the others
 * @param replaces the peerId that this node replaces; empty if none
 * @param life a generation number; increase it to make {@code gm up} restart the node
 */
public record LocalNode(
        String nodeId, String host, int httpPort, boolean founder, int life, String replaces, State state) {
    /** The wanted state. */
    public enum State {
        /** It runs, and is restarted when it ends. */
        RUNNING,
        /** It still runs, but is being removed from the cluster. */
        LEAVING,
        /** It does not run, and its directory is about to be set aside. */
        STOPPED
    }

    static LocalNode founder(ClusterFile.Node node) {
        return new LocalNode(node.nodeId(), node.host(), node.httpPort(), true, 1, "", State.RUNNING);
    }

    public boolean runs() {
        return state != State.STOPPED;
    }

    public LocalNode withState(State next) {
        return new LocalNode(nodeId, host, httpPort, founder, life, replaces, next);
    }

    /** Returns a node at the same address, for a new peer with an empty volume that replaces this one. */
    public LocalNode replacing(String peerId) {
        return new LocalNode(nodeId, host, httpPort, false, life + 1, peerId, State.RUNNING);
    }

    public boolean isSameProcess(LocalNode other) {
        return withState(State.RUNNING).equals(other.withState(State.RUNNING));
    }

    NodePorts ports() {
        return NodePorts.ofBase(httpPort);
    }

    ClusterFile.Node addresses() {
        return ports().of(nodeId, nodeId, host);
    }

    /** The address of its HTTP API. */
    public HostPort http() {
        return new HostPort(host, httpPort);
    }

    /** The address of its admin API. */
    public HostPort admin() {
        return new HostPort(host, ports().admin());
    }
}
