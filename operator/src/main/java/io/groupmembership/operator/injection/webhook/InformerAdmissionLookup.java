package io.groupmembership.operator.injection.webhook;

import io.fabric8.kubernetes.api.model.LimitRange;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.fabric8.kubernetes.client.informers.cache.Cache;
import io.groupmembership.crds.Group;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.operator.informer.SlimInformer;
import io.groupmembership.operator.injection.placement.ClusterBinding;
import io.groupmembership.operator.injection.placement.GroupPlacement;
import io.groupmembership.operator.injection.placement.PlacementLeases;
import io.groupmembership.operator.injection.placement.PodNamespace;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.kubernetes.WatchedNamespaces;
import java.util.List;
import java.util.Optional;
import org.jboss.logging.Logger;

/**
 * Lists and watches clusters, namespaces and groups. Until the lists are complete it returns {@code Unknown}.
 * Afterwards it answers from memory, even while the API server is unreachable. It asks the API server for placements,
 * and for unknown namespaces, because pods are often created right after their namespace.
 */
public final class InformerAdmissionLookup implements AdmissionLookup, AutoCloseable {
    private static final Logger LOG = Logger.getLogger(InformerAdmissionLookup.class);

    private final KubernetesClient client;
    private final List<SharedIndexInformer<GroupMembershipCluster>> clusters;
    private final SharedIndexInformer<Namespace> namespaces;
    private final SlimInformer<Group, GroupInfo> groups;
    private final PlacementLeases placements;

    /** No pod waits for these. Without them, Kubernetes refuses only the pods whose sidecar does not fit. */
    private final List<SharedIndexInformer<LimitRange>> limitRanges;

    private record GroupInfo(
            String namespace, String name, String resourceVersion, KnownGroup known, Optional<String> oldestMemberId)
            implements SlimInformer.Info {
        static GroupInfo of(Group group) {
            ObjectMeta metadata = group.getMetadata();
            return new GroupInfo(
                    metadata.getNamespace(),
                    metadata.getName(),
                    metadata.getResourceVersion(),
                    new KnownGroup(
                            group.getSpec(),
                            ClusterBinding.of(metadata.getNamespace(), group.getSpec(), group.getStatus())),
                    group.getStatus().memberIds().stream().findFirst());
        }
    }

    public InformerAdmissionLookup(KubernetesClient client, WatchedNamespaces watched, PlacementLeases placements) {
        this.client = client;
        this.placements = placements;
        this.clusters =
                watched
                        .ofClusters()
                        .select(client.resources(GroupMembershipCluster.class), all -> all)
                        .values()
                        .stream()
                        .map(objects -> objects.runnableInformer(0)
                                .exceptionHandler(
                                        (started, failure) -> logAndRetry("GroupMembershipClusters", failure)))
                        .toList();
        this.limitRanges = watched.select(client.limitRanges(), all -> all).values().stream()
                .map(objects -> objects.runnableInformer(0)
                        .exceptionHandler((started, failure) -> logAndRetry("LimitRanges", failure)))
                .toList();
        this.namespaces = client.namespaces()
                .runnableInformer(0)
                .exceptionHandler((started, failure) -> logAndRetry("Namespaces", failure));
        this.groups = new SlimInformer<>(
                watched.select(client.resources(Group.class), all -> all), GroupInfo::of, Group::new);
    }

    /** Starts to list and watch, and returns at once. Retries failed lists. */
    public void start() {
        clusters.forEach(SharedIndexInformer::start);
        limitRanges.forEach(SharedIndexInformer::start);
        namespaces.start();
        groups.start();
    }

    @Override
    public Result read(String namespace) {
        Optional<String> reason = notReady();
        if (reason.isPresent()) {
            return new Result.Unknown(reason.get());
        }
        return find(namespace)
                .<Result>map(found -> new Result.Known(
                        PodNamespace.of(found),
                        clusters.stream()
                                .flatMap(informer -> informer.getStore().list().stream())
                                .toList(),
                        group -> groups.get(namespace, group)
                                .map(GroupInfo::known)
                                .orElse(KnownGroup.WITHOUT_OBJECT),
                        this::address,
                        limitRanges.stream()
                                .flatMap(informer ->
                                        informer.getIndexer().byIndex(Cache.NAMESPACE_INDEX, namespace).stream())
                                .toList()))
                .orElseGet(() -> new Result.Unknown("can't read namespace " + namespace));
    }

    @Override
    public GroupPlacement placement(String namespace, String group) {
        return placements.read(namespace, group, groups.get(namespace, group).flatMap(GroupInfo::oldestMemberId));
    }

    @Override
    public Optional<String> notReady() {
        if (!groups.hasSynced()) {
            return Optional.of("the list of Groups is not complete yet");
        }
        if (!clusters.stream().allMatch(SharedIndexInformer::hasSynced)) {
            return Optional.of("the list of GroupMembershipClusters is not complete yet");
        }
        return namespaces.hasSynced() ? Optional.empty() : Optional.of("the list of namespaces is not complete yet");
    }

    @Override
    public void close() {
        clusters.forEach(SharedIndexInformer::close);
        limitRanges.forEach(SharedIndexInformer::close);
        namespaces.close();
        groups.close();
    }

    private Optional<String> address(ClusterKey cluster) {
        return Optional.ofNullable(client.services()
                        .inNamespace(cluster.namespace())
                        .withName(cluster.name())
                        .get())
                .map(service -> service.getSpec().getClusterIP());
    }

    private Optional<Namespace> find(String name) {
        Namespace cached = namespaces.getStore().getByKey(name);
        if (cached != null) {
            return Optional.of(cached);
        }
        try {
            return Optional.ofNullable(client.namespaces().withName(name).get());
        } catch (KubernetesClientException e) {
            LOG.warnf("can't read namespace %s: %s", name, e.getMessage());
            return Optional.empty();
        }
    }

    private static boolean logAndRetry(String what, Throwable failure) {
        LOG.warnf("can't list or watch %s, retrying: %s", what, failure.getMessage());
        return true;
    }
}
