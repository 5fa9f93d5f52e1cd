package io.groupmembership.operator.group.cache;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.crds.Group;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.operator.group.cache.NamespaceInfo.NamespaceVerdict;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.queue.WriteRateLimiter;
import io.groupmembership.operator.group.slice.ServiceInfo;
import io.groupmembership.operator.group.slice.ServiceInfo.ServiceKey;
import io.groupmembership.operator.group.slice.ServiceInfoReader;
import io.groupmembership.operator.group.slice.SliceCodec;
import io.groupmembership.operator.group.slice.SliceInfo;
import io.groupmembership.operator.informer.SlimInformer;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.injection.placement.ClusterBinding;
import io.groupmembership.operator.injection.placement.PodNamespace;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.kubernetes.WatchedNamespaces;
import io.groupmembership.operator.pod.PodCache;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.operator.pod.PodInfoReader;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/**
 * The Kubernetes objects that groups depend on, in all namespaces, and the state that the mirrors of several clusters
 * share. An operator has one instance.
 */
public final class ObjectCache implements AutoCloseable {
    /** The limit for writes to the objects of all groups, except for statuses and the slices of leaders. */
    private static final int WRITES_PER_SECOND = 20;

    /** Lower limits for slices and for groups, so that neither kind can hold up the other. */
    private static final int WRITES_OF_ONE_KIND_PER_SECOND = 16;

    private static final int EVENTS_PER_SECOND = 4;

    private static final int LABELS_PER_SECOND = 8;

    /** An extra limit for slices of leaders, because clients wait for them. */
    private static final int LEADERS_PER_SECOND = 20;

    /** An extra limit, so that statuses never delay a move of the lead. It keeps up with 25 replaced pods a second. */
    private static final int STATUSES_PER_SECOND = 50;

    private static final Comparator<GroupObject> OLDEST_FIRST =
            Comparator.comparing(GroupObject::createdAt).thenComparing(GroupObject::name);

    private final KubernetesClient kubernetes;
    private final WatchedNamespaces watched;
    private final PodCache pods;
    private final SlimInformer<Group, GroupObject> groups;
    private final SlimInformer<Service, ServiceInfo> services;
    private final SlimInformer<EndpointSlice, SliceInfo> slices;
    private final SlimInformer<Namespace, NamespaceInfo> namespaces;

    /** Network policies are used only to explain problems, so nothing waits until this informer has synced. */
    private final SlimInformer<NetworkPolicy, NetworkPolicyInfo> networkPolicies;

    private final InverseIndex<ServiceKey, GroupKey> groupsByService = new InverseIndex<>();
    private final InverseIndex<ServiceKey, String> slicesByService = new InverseIndex<>();
    private final InverseIndex<GroupKey, UUID> labelledPods = new InverseIndex<>();
    private final InverseIndex<GroupKey, UUID> podsByGroup = new InverseIndex<>();
    private final InverseIndex<GroupKey, UUID> trialPods = new InverseIndex<>();
    /** Clusters with members in a group whose object belongs to another cluster. */
    private final InverseIndex<GroupKey, ClusterKey> alsoIn = new InverseIndex<>();

    private final List<ConflictListener> conflictListeners = new CopyOnWriteArrayList<>();
    private final WriteRateLimiter writes = new WriteRateLimiter(WRITES_PER_SECOND);
    private final WriteRateLimiter sliceWrites = writes.child(WRITES_OF_ONE_KIND_PER_SECOND);
    private final WriteRateLimiter leaderWrites = new WriteRateLimiter(LEADERS_PER_SECOND);
    private final WriteRateLimiter statusWrites = new WriteRateLimiter(STATUSES_PER_SECOND);
    private final WriteRateLimiter groupWrites = writes.child(WRITES_OF_ONE_KIND_PER_SECOND);
    private final WriteRateLimiter eventWrites = writes.child(EVENTS_PER_SECOND);
    private final WriteRateLimiter labelWrites = writes.child(LABELS_PER_SECOND);

    /** Called when several clusters begin or cease to have groups of the same name. */
    @FunctionalInterface
    public interface ConflictListener {
        void onConflictChanged(GroupKey group);
    }

    /** @param pods the caller starts it after this, and closes it */
    public ObjectCache(KubernetesClient kubernetes, WatchedNamespaces watched, PodCache pods) {
        this.kubernetes = kubernetes;
        this.watched = watched;
        this.pods = pods;
        this.groups = new SlimInformer<>(
                watched.select(kubernetes.resources(Group.class), all -> all), GroupObject::of, Group::new);
        this.services = new SlimInformer<>(
                watched.select(kubernetes.services(), all -> all), ServiceInfoReader::read, Service::new);
        this.slices = new SlimInformer<>(
                watched.select(
                        kubernetes.discovery().v1().endpointSlices(),
                        all -> all.withLabel(SliceCodec.MANAGED_BY_LABEL, ApiGroup.OPERATOR)),
                SliceCodec::read,
                EndpointSlice::new);
        this.namespaces = new SlimInformer<>(kubernetes.namespaces(), NamespaceInfo::of, Namespace::new);
        this.networkPolicies = new SlimInformer<>(
                watched.select(kubernetes.network().v1().networkPolicies(), all -> all),
                NetworkPolicyInfo::of,
                NetworkPolicy::new);
        groups.addListener(this::indexGroup);
        slices.addListener(this::indexSlice);
        pods.addListener(this::indexPod);
    }

    /** Starts to follow the objects, and returns at once. Mirrors write nothing before all are known. */
    public void start() {
        groups.start();
        services.start();
        slices.start();
        namespaces.start();
        networkPolicies.start();
    }

    public boolean hasSynced() {
        return groups.hasSynced()
                && services.hasSynced()
                && slices.hasSynced()
                && namespaces.hasSynced()
                && pods.hasSynced();
    }

    private void indexGroup(Optional<GroupObject> before, Optional<GroupObject> after) {
        List<ServiceKey> named = after.stream().flatMap(GroupObject::services).toList();
        before.stream()
                .flatMap(GroupObject::services)
                .filter(service -> !named.contains(service))
                .forEach(service -> groupsByService.set(service, before.get().key(), false));
        named.forEach(service -> groupsByService.set(service, after.get().key(), true));
    }

    private void indexSlice(Optional<SliceInfo> before, Optional<SliceInfo> after) {
        Optional<ServiceKey> owner = after.map(ObjectCache::service);
        before.filter(slice -> !owner.equals(Optional.of(service(slice))))
                .ifPresent(slice -> slicesByService.set(service(slice), slice.name(), false));
        after.ifPresent(slice -> slicesByService.set(service(slice), slice.name(), true));
    }

    private void indexPod(Optional<PodInfo> before, Optional<PodInfo> after) {
        index(podsByGroup, before, after);
        index(labelledPods, before, after.filter(PodInfo::hasLeaderLabels));
        index(
                trialPods,
                before,
                after.filter(pod -> pod.lead().trial().isPresent()
                        || pod.lead().drainedForTrial()
                        || pod.lead().handsOverIfUnready()));
    }

    private static void index(InverseIndex<GroupKey, UUID> index, Optional<PodInfo> before, Optional<PodInfo> after) {
        after.ifPresent(pod -> index.set(groupOf(pod), pod.uid(), true));
        before.filter(pod -> after.filter(now ->
                                now.uid().equals(pod.uid()) && now.group().equals(pod.group()))
                        .isEmpty())
                .ifPresent(pod -> index.set(groupOf(pod), pod.uid(), false));
    }

    public static GroupKey groupOf(PodInfo pod) {
        return new GroupKey(pod.namespace(), pod.group());
    }

    /** The pods with a group's label. */
    public List<PodInfo> podsOf(GroupKey group) {
        return podsByGroup.of(group).stream()
                .flatMap(uid -> pods.byUid(uid).stream())
                .toList();
    }

    /** The pods of a group that have the leader's label. */
    public Stream<PodInfo> labelledAsLeader(GroupKey group) {
        return labelledPods.of(group).stream().flatMap(uid -> pods.byUid(uid).stream());
    }

    /** Asks the API server for pods with the label of a leader or a standby but no group's, which no informer shows. */
    public List<PodInfo> fetchLabelledWithoutGroup() {
        return Stream.of(MemberPod.LEADER_LABEL, MemberPod.STANDBY_LABEL)
                .map(label -> label + ",!" + MemberPod.GROUP_LABEL)
                .flatMap(selector -> watched.list(kubernetes.pods(), all -> all.withLabelSelector(selector)).stream())
                .map(pod -> PodInfoReader.read(pod, _ -> ""))
                .toList();
    }

    /** Whether a pod of the group has a trial, is drained because of one, or hands over when it is unready. */
    public boolean hasTrials(GroupKey group) {
        return trialPods.has(group);
    }

    public SlimInformer<NetworkPolicy, NetworkPolicyInfo> networkPolicies() {
        return networkPolicies;
    }

    public static ServiceKey service(SliceInfo slice) {
        return new ServiceKey(slice.namespace(), slice.service());
    }

    public PodCache pods() {
        return pods;
    }

    public SlimInformer<Group, GroupObject> groups() {
        return groups;
    }

    public SlimInformer<Service, ServiceInfo> services() {
        return services;
    }

    public SlimInformer<EndpointSlice, SliceInfo> slices() {
        return slices;
    }

    public SlimInformer<Namespace, NamespaceInfo> namespaces() {
        return namespaces;
    }

    public Optional<GroupObject> group(GroupKey key) {
        return groups.get(key.namespace(), key.name());
    }

    /**
     * Returns the Group if this cluster should carry out its spec: it belongs to the cluster, is not being deleted, and
     * is in an allowed namespace.
     */
    public Optional<GroupObject> managed(GroupKey key, MirroredCluster cluster) {
        return group(key)
                .filter(object -> object.cluster().equals(Optional.of(cluster.key())) && !object.beingDeleted())
                .filter(_ -> verdict(key.namespace(), cluster.resource()) == NamespaceVerdict.ALLOWED);
    }

    public ClusterBinding clusterBinding(String namespace, String group) {
        return groups.get(namespace, group)
                .map(object -> ClusterBinding.of(namespace, object.spec(), object.status()))
                .orElse(ClusterBinding.NONE);
    }

    /** The group that a Service follows; if several groups name it, the oldest one. */
    public Optional<GroupObject> boundGroup(ServiceKey service) {
        return groupsByService.of(service).stream()
                .flatMap(key -> group(key).stream())
                .filter(group -> !group.beingDeleted() && group.services().anyMatch(service::equals))
                .min(OLDEST_FIRST);
    }

    /** Whether a Service follows only the leader of its group. */
    public boolean followsLeader(ServiceKey service) {
        return boundGroup(service)
                .flatMap(GroupObject::leaderService)
                .filter(service::equals)
                .isPresent();
    }

    public List<SliceInfo> slicesOf(ServiceKey service) {
        return slicesByService.of(service).stream()
                .flatMap(name -> slices.get(service.namespace(), name).stream())
                .filter(slice -> slice.service().equals(service.name()))
                .toList();
    }

    public Optional<ServiceInfo> service(ServiceKey key) {
        return services.get(key.namespace(), key.name());
    }

    public Optional<PodNamespace> namespace(String name) {
        return namespaces.get("", name).map(actual -> new PodNamespace(name, actual.labels(), Map.of()));
    }

    public NamespaceVerdict verdict(String namespace, GroupMembershipCluster cluster) {
        return NamespaceInfo.verdict(namespaces.get("", namespace), cluster);
    }

    public WriteRateLimiter sliceWrites(ServiceKey service) {
        return followsLeader(service) ? leaderWrites : sliceWrites;
    }

    public WriteRateLimiter groupWrites() {
        return groupWrites;
    }

    public WriteRateLimiter statusWrites() {
        return statusWrites;
    }

    public WriteRateLimiter labelWrites() {
        return labelWrites;
    }

    public WriteRateLimiter eventWrites() {
        return eventWrites;
    }

    // ---- groups of the same name in several clusters

    public Set<ClusterKey> alsoIn(GroupKey group) {
        return alsoIn.of(group);
    }

    public void setAlsoIn(GroupKey group, ClusterKey cluster, boolean present) {
        if (alsoIn.of(group).contains(cluster) != present) {
            alsoIn.set(group, cluster, present);
            // use another thread: the reporting mirror holds its lock, and the notified one needs its own
            Thread.ofVirtual()
                    .name("gm-conflict-" + group)
                    .start(() -> conflictListeners.forEach(listener -> listener.onConflictChanged(group)));
        }
    }

    public void addConflictListener(ConflictListener listener) {
        conflictListeners.add(listener);
    }

    public void removeConflictListener(ConflictListener listener) {
        conflictListeners.remove(listener);
    }

    @Override
    public void close() {
        groups.close();
        services.close();
        slices.close();
        namespaces.close();
        networkPolicies.close();
    }
}
