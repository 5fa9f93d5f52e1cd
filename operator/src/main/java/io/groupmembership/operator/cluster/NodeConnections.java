package io.groupmembership.operator.cluster;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.Security;
import io.groupmembership.operator.certificate.CertificateMigration;
import io.groupmembership.operator.certificate.CertificateTimes;
import io.groupmembership.operator.certificate.ClusterCertificates;
import io.groupmembership.operator.cluster.plan.ClusterNames;
import io.groupmembership.operator.connection.WriteGate;
import io.groupmembership.operator.kubernetes.ApiError;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.kubernetes.WatchedNamespaces;
import io.groupmembership.operator.node.NodeHttpClient;
import io.groupmembership.operator.pod.PodCache;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.protocol.tls.GivenTls;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maintains the certificates of each cluster, and the client for its nodes. */
public final class NodeConnections {
    private static final Logger LOG = LoggerFactory.getLogger(NodeConnections.class);

    private final KubernetesClient kubernetes;
    private final WatchedNamespaces watched;
    private final PodCache pods;
    private final CertificateTimes times;
    private final InstantSource clock;
    private final WriteGate gate;
    private final UnaryOperator<NodeHttpClient> redirect;
    private final Map<ClusterKey, Connection> connections = new ConcurrentHashMap<>();

    public NodeConnections(
            KubernetesClient kubernetes,
            WatchedNamespaces watched,
            PodCache pods,
            CertificateTimes times,
            InstantSource clock,
            WriteGate gate) {
        this(kubernetes, watched, pods, times, clock, gate, UnaryOperator.identity());
    }

    /** @param redirect lets tests replace the client, because their nodes can't listen at the addresses of pods */
    NodeConnections(
            KubernetesClient kubernetes,
            WatchedNamespaces watched,
            PodCache pods,
            CertificateTimes times,
            InstantSource clock,
            WriteGate gate,
            UnaryOperator<NodeHttpClient> redirect) {
        this.gate = gate;
        this.redirect = redirect;
        this.kubernetes = kubernetes;
        this.watched = watched;
        this.pods = pods;
        this.times = times;
        this.clock = clock;
    }

    /** The client for the nodes, and what is known about the certificates. */
    record ClientAndCertificates(NodeHttpClient http, ClusterCertificates.Outcome certificates) {}

    /**
     * Returns the client for the cluster's nodes, and renews certificates that are due. The client is returned even if
     * the renewal fails.
     */
    ClientAndCertificates connectAndReconcile(
            GroupMembershipCluster cluster, ObjectMeta owned, CertificateMigration migration) {
        ClusterKey key = ClusterKey.of(cluster);
        String uid = cluster.getMetadata().getUid();
        Connection before = connections.get(key);
        if (before != null && !before.uid().equals(uid) && connections.remove(key, before)) {
            before.http().close();
        }
        if (!connections.containsKey(key)) {
            try {
                RestoredSecretAdopter.adopt(kubernetes, ClusterNames.of(key), owned);
            } catch (KubernetesClientException e) {
                LOG.warn("the Secrets of {} may outlast it: {}", key, ApiError.message(e));
            }
        }
        Security security = cluster.getSpec().securityOrDefault();
        Connection connection = connections.computeIfAbsent(
                key,
                _ -> security.usesTls()
                        ? tls(uid, key, owned)
                        : new PlainConnection(uid, NodeHttpClient.plain().behind(gate)));
        return new ClientAndCertificates(
                redirect.apply(connection.http()),
                connection.reconcileCertificates(new CertificateInputs(
                        security, migration, cluster.getSpec().replicasOrDefault())));
    }

    Duration trustWait() {
        return times.trustWait();
    }

    /** The pods that may be members of a cluster; empty while they are not known. */
    Optional<List<PodInfo>> members(ClusterKey key) {
        return pods.hasSynced()
                ? Optional.of(pods.all()
                        .filter(pod -> !pod.hasEnded() && pod.cluster().equals(Optional.of(key)))
                        .toList())
                : Optional.empty();
    }

    private Connection tls(String uid, ClusterKey key, ObjectMeta owned) {
        GivenTls tls = new GivenTls();
        ClusterCertificates certificates =
                new ClusterCertificates(kubernetes, watched, owned, key.name(), () -> namespaces(key), times, clock);
        return new TlsConnection(
                uid,
                NodeHttpClient.tls(tls.toServersOf(Set.of(CertificateRequest.NODES)))
                        .behind(gate),
                tls,
                certificates,
                key);
    }

    /** The cluster's own namespace, and those of its members. */
    private Set<String> namespaces(ClusterKey key) {
        Set<String> namespaces = new TreeSet<>(Set.of(key.namespace()));
        pods.all()
                // nothing can be created in a namespace that is being deleted
                .filter(pod -> !pod.status().terminating()
                        && pod.cluster().filter(key::equals).isPresent())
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
        Optional.ofNullable(connections.remove(cluster)).map(Connection::http).ifPresent(NodeHttpClient::close);
    }

    private record CertificateInputs(Security security, CertificateMigration migration, int nodes) {}

    private sealed interface Connection {
        /** The UID of the cluster, because another one may get its name later. */
        String uid();

        NodeHttpClient http();

        default ClusterCertificates.Outcome reconcileCertificates(CertificateInputs inputs) {
            return ClusterCertificates.Outcome.NONE;
        }

        default void publishToNewNamespaces() {}
    }

    private record PlainConnection(String uid, NodeHttpClient http) implements Connection {}

    private final class TlsConnection implements Connection {
        private final String uid;
        private final NodeHttpClient http;
        private final GivenTls tls;
        private final ClusterCertificates certificates;
        private final ClusterKey key;
        private Optional<CertificateInputs> last = Optional.empty();
        private ClusterCertificates.Outcome outcome = ClusterCertificates.Outcome.NONE;
        private Set<String> published = Set.of();
        private long dueNanos = System.nanoTime();

        TlsConnection(String uid, NodeHttpClient http, GivenTls tls, ClusterCertificates certificates, ClusterKey key) {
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
        public NodeHttpClient http() {
            return http;
        }

        @Override
        public synchronized ClusterCertificates.Outcome reconcileCertificates(CertificateInputs inputs) {
            if (last.filter(inputs::equals).isPresent() && System.nanoTime() - dueNanos < 0) {
                return outcome;
            }
            published = namespaces(key);
            outcome = certificates.reconcile(
                    inputs.security(), inputs.migration(), ClusterNames.of(key).hosts(inputs.nodes()));
            dueNanos = System.nanoTime() + outcome.requeueAfter().toNanos();
            last = Optional.of(inputs);
            outcome.credentials().ifPresent(found -> tls.use(found.key(), found.chain(), found.bundle()));
            return outcome;
        }

        @Override
        public synchronized void publishToNewNamespaces() {
            if (last.isPresent() && !published.containsAll(namespaces(key))) {
                dueNanos = System.nanoTime();
                var _ = reconcileCertificates(last.get());
            }
        }
    }
}
