package io.groupmembership.operator.cluster;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.Security;
import io.groupmembership.operator.certificate.CertificateTimes;
import io.groupmembership.operator.certificate.ClusterCertificates;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.kubernetes.WatchedNamespaces;
import io.groupmembership.operator.node.NodeHttp;
import io.groupmembership.operator.pod.PodDirectory;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.protocol.tls.GivenTls;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maintains the certificates of each cluster, and the client for its nodes. */
public final class NodeConnections {
    private static final Logger LOG = LoggerFactory.getLogger(NodeConnections.class);

    private final KubernetesClient kubernetes;
    private final WatchedNamespaces watched;
    private final PodDirectory pods;
    private final CertificateTimes times;
    private final InstantSource clock;
    private final Map<ClusterKey, Connection> connections = new ConcurrentHashMap<>();

    public NodeConnections(
            KubernetesClient kubernetes,
            WatchedNamespaces watched,
            PodDirectory pods,
            CertificateTimes times,
            InstantSource clock) {
        this.kubernetes = kubernetes;
        this.watched = watched;
        this.pods = pods;
        this.times = times;
        this.clock = clock;
    }

    /** Returns the current client for the nodes, after renewing certificates that are due. */
    NodeHttp of(GroupMembershipCluster cluster, ObjectMeta owned) {
        ClusterKey key = ClusterKey.of(cluster);
        String uid = cluster.getMetadata().getUid();
        Connection before = connections.get(key);
        if (before != null && !before.uid().equals(uid) && connections.remove(key, before)) {
            before.http().close();
        }
        if (!connections.containsKey(key)) {
            RestoredSecrets.adopt(kubernetes, ClusterNames.of(key), owned);
        }
        Connection connection = connections.computeIfAbsent(
                key,
                _ -> cluster.getSpec().securityOrDefault().usesTls()
                        ? tls(uid, key, owned)
                        : new Plain(uid, NodeHttp.plain()));
        connection.lookAfter(new Wanted(
                cluster.getSpec().securityOrDefault(), cluster.getSpec().replicasOrDefault()));
        return connection.http();
    }

    /** What was wrong with the user's own certificates when they were last read. */
    Optional<String> fault(GroupMembershipCluster cluster) {
        return Optional.ofNullable(connections.get(ClusterKey.of(cluster))).flatMap(Connection::fault);
    }

    /** The namespaces with members that the CAs could not be written to, each with the reason. */
    List<String> unpublished(GroupMembershipCluster cluster) {
        return connections.get(ClusterKey.of(cluster)) instanceof Secured secured ? secured.unpublished() : List.of();
    }

    private Connection tls(String uid, ClusterKey key, ObjectMeta owned) {
        GivenTls tls = new GivenTls();
        ClusterCertificates certificates =
                new ClusterCertificates(kubernetes, watched, owned, key.name(), () -> namespaces(key), times, clock);
        return new Secured(
                uid, NodeHttp.tls(tls.toServersOf(Set.of(CertificateRequest.NODES))), tls, certificates, key);
    }

    /** The cluster's own namespace, and those of its members. */
    private Set<String> namespaces(ClusterKey key) {
        Set<String> namespaces = new TreeSet<>(Set.of(key.namespace()));
        pods.all()
                // nothing can be created in a namespace that is being deleted
                .filter(pod ->
                        !pod.terminating() && pod.cluster().filter(key::equals).isPresent())
                .map(PodInfo::namespace)
                .forEach(namespaces::add);
        return namespaces;
    }

    /**
     * Publishes the CAs in new namespaces. Call this often, because the first pod in a namespace can't start without
     * them.
     */
    public void sweep() {
        connections.values().forEach(Connection::publishToNewNamespaces);
    }

    /** The clusters that were reconciled and not forgotten. */
    public Set<ClusterKey> clusters() {
        return Set.copyOf(connections.keySet());
    }

    /** Call this when the cluster has been deleted. */
    public void forget(ClusterKey cluster) {
        Optional.ofNullable(connections.remove(cluster)).map(Connection::http).ifPresent(NodeHttp::close);
    }

    private record Wanted(Security security, int nodes) {}

    private sealed interface Connection {
        /** The UID of the cluster, because another one may get its name later. */
        String uid();

        NodeHttp http();

        default void lookAfter(Wanted wanted) {}

        default Optional<String> fault() {
            return Optional.empty();
        }

        default void publishToNewNamespaces() {}
    }

    private record Plain(String uid, NodeHttp http) implements Connection {}

    private final class Secured implements Connection {
        private final String uid;
        private final NodeHttp http;
        private final GivenTls tls;
        private final ClusterCertificates certificates;
        private final ClusterKey key;
        private Optional<Wanted> last = Optional.empty();
        private Optional<String> fault = Optional.empty();
        private Set<String> published = Set.of();
        private long dueNanos = System.nanoTime();

        Secured(String uid, NodeHttp http, GivenTls tls, ClusterCertificates certificates, ClusterKey key) {
            this.uid = uid;
            this.http = http;
            this.tls = tls;
            this.certificates = certificates;
            this.key = key;
        }

        @Override
        public String uid() {
            return uid;
        }

        @Override
        public NodeHttp http() {
            return http;
        }

        @Override
        public synchronized void lookAfter(Wanted wanted) {
            if (last.filter(wanted::equals).isPresent() && System.nanoTime() - dueNanos < 0) {
                return;
            }
            Set<String> namespaces = namespaces(key);
            ClusterCertificates.Outcome outcome = certificates.reconcile(
                    wanted.security(), ClusterNames.of(key).hosts(wanted.nodes()));
            dueNanos = System.nanoTime() + outcome.again().toNanos();
            last = Optional.of(wanted);
            published = namespaces;
            fault = outcome.fault();
            outcome.credentials().ifPresent(found -> tls.use(found.key(), found.chain(), found.bundle()));
        }

        @Override
        public synchronized Optional<String> fault() {
            return fault;
        }

        synchronized List<String> unpublished() {
            return certificates.unpublished();
        }

        @Override
        public synchronized void publishToNewNamespaces() {
            if (last.isEmpty() || published.containsAll(namespaces(key))) {
                return;
            }
            dueNanos = System.nanoTime();
            try {
                lookAfter(last.get());
            } catch (KubernetesClientException e) {
                LOG.warn("can't publish the CAs of {}: {}", key, e.getMessage());
            }
        }
    }
}
