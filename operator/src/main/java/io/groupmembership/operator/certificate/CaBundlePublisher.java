package io.groupmembership.operator.certificate;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.groupmembership.certificates.StrictPem;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.operator.kubernetes.ApiError;
import io.groupmembership.operator.kubernetes.OwnershipGuard;
import io.groupmembership.operator.kubernetes.WatchedNamespaces;
import java.net.HttpURLConnection;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the CAs of a cluster for the clients of its nodes, in a ConfigMap with the key {@code ca.crt} and the same
 * name in each namespace that has members.
 */
final class CaBundlePublisher {
    private static final Logger LOG = Logger.getLogger(CaBundlePublisher.class);
    private static final String KEY = "ca.crt";
    private static final String LABEL = ApiGroup.NAME + "/ca-of";
    private static final int LABEL_CHARACTERS = 63;

    private static final long BACKOFF_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final KubernetesClient client;
    private final WatchedNamespaces watched;
    private final String clusterNamespace;
    private final String name;
    private final String label;

    /**
     * Writes that failed or were undone, by namespace. These namespaces are skipped, so that none blocks the cluster.
     */
    private final Map<String, Failure> recentFailures = new ConcurrentHashMap<>();

    /** Why a ConfigMap with the bundle's name is not written, by namespace, as last read. */
    private Map<String, String> foreign = Map.of();

    private final Map<String, LastWrite> written = new ConcurrentHashMap<>();

    private record Failure(String reason, long atNanos) {}

    private record LastWrite(List<X509Certificate> bundle, long atNanos) {}

    CaBundlePublisher(KubernetesClient client, WatchedNamespaces watched, String clusterNamespace, String cluster) {
        this.client = client;
        this.watched = watched;
        this.clusterNamespace = clusterNamespace;
        this.name = ClusterCertificates.bundleName(clusterNamespace, cluster);
        this.label = labelValue(clusterNamespace + "." + cluster);
    }

    /**
     * Shortens the text to a valid label value. Two clusters may get the same value, which does no harm: the name of
     * the ConfigMap decides.
     */
    static String labelValue(String text) {
        return text.substring(0, Math.min(text.length(), LABEL_CHARACTERS)).replaceFirst("[.-]+$", "");
    }

    /**
     * The current copies in these namespaces, and in those where the bundle was published before. Skips namespaces that
     * have a ConfigMap of their own with that name, or in which a write has failed or was undone in the last minute.
     */
    Copies read(Set<String> namespaces) {
        SequencedMap<String, Optional<ConfigMap>> copies = new TreeMap<>();
        namespaces.forEach(namespace -> copies.put(namespace, Optional.empty()));
        Map<String, String> theirs = new HashMap<>();
        for (ConfigMap map : watched.list(client.configMaps(), all -> all.withField("metadata.name", name))) {
            String namespace = map.getMetadata().getNamespace();
            if (OwnershipGuard.isOurs(map)) {
                copies.put(namespace, Optional.of(map));
            } else if (copies.remove(namespace) != null) {
                theirs.put(namespace, OwnershipGuard.notOursMessage(map));
            }
        }
        foreign = theirs;
        recentFailures.values().removeIf(failure -> hasBackoffExpired(failure.atNanos()));
        written.values().removeIf(last -> hasBackoffExpired(last.atNanos()));
        copies.keySet().removeAll(recentFailures.keySet());
        return new Copies(copies);
    }

    Copies none() {
        return new Copies(Map.of());
    }

    /** The namespaces that are skipped, each with the reason. */
    List<String> skipped() {
        Map<String, String> all = new TreeMap<>(foreign);
        recentFailures.forEach((namespace, failure) -> all.putIfAbsent(namespace, failure.reason()));
        return all.entrySet().stream()
                .map(one -> "members in namespace " + one.getKey() + " get no new CA: " + one.getValue())
                .toList();
    }

    /** The ConfigMaps of all clusters in these namespaces. Ignores copies that somebody created under another name. */
    static List<ConfigMap> all(KubernetesClient client, WatchedNamespaces watched) {
        return watched.list(client.configMaps(), all -> all.withLabel(LABEL)).stream()
                .filter(map ->
                        watched.containsClusterOf(map.getMetadata().getName(), ClusterCertificates.BUNDLE_PREFIX))
                .toList();
    }

    /** The copies as they were read. */
    final class Copies {
        private final Map<String, Optional<ConfigMap>> byNamespace;

        private Copies(Map<String, Optional<ConfigMap>> byNamespace) {
            this.byNamespace = byNamespace;
        }

        /** Returns the CAs of each copy. A list is empty if its copy is missing or unreadable. */
        List<List<X509Certificate>> bundles() {
            return byNamespace.values().stream()
                    .map(copy -> copy.map(CaBundlePublisher::certificates).orElse(List.of()))
                    .toList();
        }

        /** The CAs in the cluster's own namespace. */
        List<X509Certificate> own() {
            return byNamespace
                    .getOrDefault(clusterNamespace, Optional.empty())
                    .map(CaBundlePublisher::certificates)
                    .orElse(List.of());
        }

        /** Writes each copy that differs. A namespace in which that fails is skipped for a minute. */
        void publish(List<X509Certificate> bundle) {
            byNamespace.forEach((namespace, copy) -> {
                if (!copy.map(CaBundlePublisher::certificates).equals(Optional.of(bundle))) {
                    write(namespace, copy, bundle);
                }
            });
        }

        private void write(String namespace, Optional<ConfigMap> before, List<X509Certificate> bundle) {
            ConfigMapBuilder copy = before.map(ConfigMapBuilder::new)
                    .orElseGet(() -> new ConfigMapBuilder()
                            .withNewMetadata()
                            .withNamespace(namespace)
                            .withName(name)
                            .endMetadata());
            ConfigMap wanted = copy.editMetadata()
                    .addToLabels(LABEL, label)
                    .addToLabels(ApiGroup.MANAGED_BY_LABEL, ApiGroup.OPERATOR)
                    .endMetadata()
                    .withData(Map.of(KEY, StrictPem.certificates(bundle)))
                    .build();
            @Nullable LastWrite last = written.get(namespace);
            if (last != null && last.bundle().equals(bundle)) {
                backOff(namespace, "somebody changed ConfigMap " + name + " again within a minute");
                return;
            }
            try {
                if (before.isEmpty()) {
                    client.resource(wanted).create();
                } else {
                    OwnershipGuard.update(client, wanted);
                }
                written.put(namespace, new LastWrite(bundle, System.nanoTime()));
            } catch (KubernetesClientException e) {
                // if it is gone, the next read shows whether it is still needed
                if (before.isEmpty() || e.getCode() != HttpURLConnection.HTTP_NOT_FOUND) {
                    backOff(namespace, ApiError.message(e));
                }
            }
        }

        private void backOff(String namespace, String reason) {
            recentFailures.put(namespace, new Failure(reason, System.nanoTime()));
            LOG.warnf("can't publish %s in namespace %s: %s", name, namespace, reason);
        }
    }

    private static boolean hasBackoffExpired(long sinceNanos) {
        return System.nanoTime() - sinceNanos > BACKOFF_NANOS;
    }

    private static List<X509Certificate> certificates(ConfigMap map) {
        @Nullable String text = map.getData() == null ? null : map.getData().get(KEY);
        try {
            return text == null ? List.of() : StrictPem.readCertificates(text);
        } catch (GeneralSecurityException e) {
            return List.of();
        }
    }
}
