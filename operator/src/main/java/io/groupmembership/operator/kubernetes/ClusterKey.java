package io.groupmembership.operator.kubernetes;

import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.protocol.Names;
import io.groupmembership.protocol.cluster.NodePorts;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/** The namespace and name of a GroupMembershipCluster, written {@code NAMESPACE/NAME}. */
public record ClusterKey(String namespace, String name) implements Comparable<ClusterKey> {
    public static final String NODE_APPLICATION = "groupmembership-node";
    public static final int CLIENT_PORT =
            NodePorts.ofBase(NodePorts.DEFAULT_BASE).http();

    private static final Comparator<ClusterKey> ORDER =
            Comparator.comparing(ClusterKey::namespace).thenComparing(ClusterKey::name);

    /** Parses {@code NAMESPACE/NAME}, or {@code NAME} for a cluster in the pod's own namespace. */
    public static Optional<ClusterKey> parse(String text, String ownNamespace) {
        int slash = text.indexOf('/');
        String namespace = slash < 0 ? ownNamespace : text.substring(0, slash);
        String name = text.substring(slash + 1);
        boolean good = Names.namespaceProblem(namespace).isEmpty()
                && Names.namespaceProblem(name).isEmpty();
        return good ? Optional.of(new ClusterKey(namespace, name)) : Optional.empty();
    }

    public static ClusterKey of(GroupMembershipCluster cluster) {
        return new ClusterKey(
                cluster.getMetadata().getNamespace(), cluster.getMetadata().getName());
    }

    /**
     * The URL at which the cluster's nodes serve clients.
     *
     * @param scheme http or https
     */
    public String clientUrl(String scheme) {
        return scheme + "://" + clientHost() + ":" + CLIENT_PORT;
    }

    /** The labels of the pods of its nodes. */
    public Map<String, String> nodeLabels() {
        return Map.of(
                "app.kubernetes.io/name",
                NODE_APPLICATION,
                "app.kubernetes.io/managed-by",
                "operator.groupmembership.io",
                "app.kubernetes.io/instance",
                name,
                "groupmembership.io/cluster",
                name);
    }

    public String clientHost() {
        return name + "." + namespace + ".svc";
    }

    /** The shortest text that {@link #parse} reads as this key. It stays right if the namespace is copied. */
    public String relativeTo(String ownNamespace) {
        return namespace.equals(ownNamespace) ? name : toString();
    }

    @Override
    public int compareTo(ClusterKey other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return namespace + "/" + name;
    }
}
