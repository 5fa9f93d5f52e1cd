package io.groupmembership.operator.cluster.plan;

import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.NodePorts;
import io.groupmembership.protocol.cluster.PeerId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The names of a cluster's objects, its nodes and their addresses. */
public record ClusterNames(String namespace, String name) {
    public static final String CLUSTER_LABEL = "groupmembership.io/cluster";

    public static final String INSTANCE_LABEL = "app.kubernetes.io/instance";

    /** The ClusterRole of nodes that authenticate their callers. */
    public static final String REVIEWER_ROLE = "groupmembership-node-reviews";

    /** The role that older operators bind, which covers the pods of all namespaces. */
    public static final String LEGACY_ROLE = "groupmembership-node";

    /** The ClusterRole by which nodes read the pods of a namespace. */
    public static final String POD_READER_ROLE = "groupmembership-node-pods";

    /** The ports of a node in its pod. */
    public static final NodePorts PORTS = NodePorts.ofBase(NodePorts.DEFAULT_BASE);

    public static ClusterNames of(ClusterKey cluster) {
        return new ClusterNames(cluster.namespace(), cluster.name());
    }

    public String statefulSet() {
        return name;
    }

    /** The Service for clients, which includes only nodes that are ready. */
    public String clientService() {
        return name;
    }

    /** The Service that gives each node its own host name, whether or not the node is ready. */
    public String nodesService() {
        return name + "-nodes";
    }

    /** The service account of the nodes' pods. */
    public String serviceAccount() {
        return name + "-node";
    }

    /**
     * The ClusterRoleBinding that lets nodes authenticate callers. It has no namespace, so its name includes that of
     * the cluster.
     */
    public String reviewerBinding() {
        return REVIEWER_ROLE + ":" + namespace + ":" + name;
    }

    public String legacyBinding() {
        return LEGACY_ROLE + ":" + namespace + ":" + name;
    }

    /** The RoleBinding in another namespace that has members of this cluster. */
    public String podReaderBinding() {
        return POD_READER_ROLE + "." + namespace + "." + name;
    }

    /**
     * The Secret with the cluster's identity. Each recovery epoch has its own, which never changes. The first Secret
     * always has the name for epoch 0, whatever its real epoch.
     */
    public String identitySecret(long recoveryEpoch) {
        return name + "-identity" + (recoveryEpoch == 0 ? "" : "-" + recoveryEpoch);
    }

    /** The Secret that protects the heartbeats of the cluster's members. */
    public String heartbeatSecret() {
        return name + "-heartbeat";
    }

    /** The nodeId, which is also the name of the node's pod. */
    public String nodeId(int ordinal) {
        return name + "-" + ordinal;
    }

    public String pvc(int ordinal) {
        return "data-" + nodeId(ordinal);
    }

    public String host(String nodeId) {
        return nodeId + "." + nodesService() + "." + namespace + ".svc";
    }

    /** The names at which members call the Service, and at which the given number of nodes call each other. */
    public List<String> hosts(int nodes) {
        return Stream.concat(
                        Stream.of(clientService() + "." + namespace + ".svc"),
                        IntStream.range(0, nodes).mapToObj(ordinal -> host(nodeId(ordinal))))
                .toList();
    }

    /**
     * Whether this node has sent the state. Kubernetes may still report an address that another node has by now, even
     * one with the same name in another namespace.
     */
    public boolean isStateOf(String nodeId, RaftState state) {
        RaftState.Peer self = state.self();
        return state.nodeId().equals(nodeId) && (self == null || self.address().startsWith(host(nodeId) + ":"));
    }

    /** A node as a peer of the Raft group. */
    RaftState.Peer peer(String peerId) {
        return PORTS.peer(peerId, host(nodeId(peerId)));
    }

    /** The part of the peerId before the dot and the UUID of the volume. */
    public static String nodeId(String peerId) {
        return PeerId.nodeId(peerId);
    }

    public static int ordinal(String nodeId) {
        return Integer.parseInt(nodeId.substring(nodeId.lastIndexOf('-') + 1));
    }

    /** Selects the StatefulSet's pods. */
    public Map<String, String> selector() {
        return Map.of("app.kubernetes.io/name", ClusterKey.NODE_APPLICATION, CLUSTER_LABEL, name);
    }

    /** The selector as a string, which the scale subresource requires. */
    public String selectorText() {
        return selector().entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(entry -> entry.getKey() + "=" + entry.getValue())
                .collect(Collectors.joining(","));
    }

    public Map<String, String> labels() {
        return new ClusterKey(namespace, name).nodeLabels();
    }

    /** Omits the instance label: Argo CD deletes objects that have it, have no owner, and are not in its repository. */
    public Map<String, String> labelsWithoutOwner() {
        Map<String, String> labels = new HashMap<>(labels());
        labels.remove(INSTANCE_LABEL);
        return Map.copyOf(labels);
    }
}
