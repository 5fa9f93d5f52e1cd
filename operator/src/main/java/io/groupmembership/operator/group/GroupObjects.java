package io.groupmembership.operator.group;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.crds.Group;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.operator.group.GroupFacts.NamespaceVerdict;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.slice.ServiceInfo;
import io.groupmembership.operator.group.slice.ServiceInfo.ServiceKey;
import io.groupmembership.operator.group.slice.ServiceInfoReader;
import io.groupmembership.operator.group.slice.SliceInfo;
import io.groupmembership.operator.group.slice.SliceObjects;
import io.groupmembership.operator.informer.SlimInformer;
import io.groupmembership.operator.injection.GroupTies;
import io.groupmembership.operator.injection.PodNamespace;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.kubernetes.WatchedNamespaces;
import io.groupmembership.operator.pod.PodDirectory;
import io.groupmembership.operator.pod.PodInfo;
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
public final class GroupObjects implements AutoCloseable {
    /** The limit for writes to the objects of all groups, except for statuses and the slices of leaders. */
    private static final int WRITES_A_SECOND = 20;

    /** Lower limits for slices and for groups, so that neither kind can hold up the other. */
    private static final int WRITES_OF_A_KIND_A_SECOND = 16;

    private static final int EVENTS_A_SECOND = 4;

    private static final int LABELS_A_SECOND = 8;

    /** An extra limit for slices of leaders, because clients wait for them. */
    private static final int LEADERS_A_SECOND = 20;

    /** An extra limit, so that statuses never delay a move of the lead. It keeps up with 25 replaced pods a second. */
    private static final int STATUSES_A_SECOND = 50;

    private static final Comparator<GroupObject> OLDEST_FIRST =
            Comparator.comparing(GroupObject::createdAt).thenComparing(GroupObject::name);

    private final PodDirectory pods;
    private final SlimInformer<Group, GroupObject> groups;
    private final SlimInformer<Service, ServiceInfo> services;
    private final SlimInformer<EndpointSlice, SliceInfo> slices;
    private final SlimInformer<Namespace, NamespaceInfo> namespaces;

    /** Only for explanations, so nothing waits for these. */
    private final SlimInformer<NetworkPolicy, Blockage.Policy> networkPolicies;

    private final InverseIndex<ServiceKey, GroupKey> groupsByService = new InverseIndex<>();
    private final InverseIndex<ServiceKey, String> slicesByService = new InverseIndex<>();
    private final InverseIndex<GroupKey, UUID> labelledPods = new InverseIndex<>();
    private final InverseIndex<GroupKey, UUID> podsByGroup = new InverseIndex<>();
    private final InverseIndex<GroupKey, UUID> trialPods = new InverseIndex<>();
    /** Clusters with members in a group whose object belongs to another cluster. */
    private final InverseIndex<GroupKey, ClusterKey> alsoIn = new InverseIndex<>();

    private final List<ConflictListener> conflictListeners = new CopyOnWriteArrayList<>();
    private final WriteWindow writes = new WriteWindow(WRITES_A_SECOND);
    private final WriteWindow sliceWrites = writes.part(WRITES_OF_A_KIND_A_SECOND);
    private final WriteWindow leaderWrites = new WriteWindow(LEADERS_A_SECOND);
    private final WriteWindow statusWrites = new WriteWindow(STATUSES_A_SECOND);
    private final WriteWindow groupWrites = writes.part(WRITES_OF_A_KIND_A_SECOND);
    private final WriteWindow eventWrites = writes.part(EVENTS_A_SECOND);
    private final WriteWindow labelWrites = writes.part(LABELS_A_SECOND);

    /** Called when several clusters begin or cease to have groups of the same name. */
    @FunctionalInterface
    interface ConflictListener {
        void changed(GroupKey group);
    }

    /** @param pods the caller starts it after this, and closes it */
    public GroupObjects(KubernetesClient kubernetes, WatchedNamespaces watched, PodDirectory pods) {
        this.pods = pods;
        this.groups = new SlimInformer<>(
                watched.select(kubernetes.resources(Group.class), all -> all), GroupObject::of, Group::new);
        this.services = new SlimInformer<>(
                watched.select(kubernetes.services(), all -> all), ServiceInfoReader::read, Service::new);
        this.slices = new SlimInformer<>(
                watched.select(
                        kubernetes.discovery().v1().endpointSlices(),
                        all -> all.withLabel(SliceObjects.MANAGED_BY_LABEL, ApiGroup.OPERATOR)),
                SliceObjects::read,
                EndpointSlice::new);
        this.namespaces = new SlimInformer<>(kubernetes.namespaces(), NamespaceInfo::of, Namespace::new);
        this.networkPolicies = new SlimInformer<>(
                watched.select(kubernetes.network().v1().networkPolicies(), all -> all),
                Blockage.Policy::of,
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
        Optional<ServiceKey> owner = after.map(GroupObjects::service);
        before.filter(slice -> !owner.equals(Optional.of(service(slice))))
                .ifPresent(slice -> slicesByService.set(service(slice), slice.name(), false));
        after.ifPresent(slice -> slicesByService.set(service(slice), slice.name(), true));
    }

    private void indexPod(Optional<PodInfo> before, Optional<PodInfo> after) {
        index(podsByGroup, before, after);
        index(labelledPods, before, after.filter(PodInfo::hasOurLabels));
        index(
                trialPods,
                before,
                after.filter(pod -> pod.lead().trial().isPresent()
                        || pod.lead().held()
                        || pod.lead().handsOver()));
    }

    private static void index(InverseIndex<GroupKey, UUID> index, Optional<PodInfo> before, Optional<PodInfo> after) {
        after.ifPresent(pod -> index.set(groupOf(pod), pod.uid(), true));
        before.filter(pod -> after.filter(now ->
                                now.uid().equals(pod.uid()) && now.group().equals(pod.group()))
                        .isEmpty())
                .ifPresent(pod -> index.set(groupOf(pod), pod.uid(), false));
    }

    static GroupKey groupOf(PodInfo pod) {
        return new GroupKey(pod.namespace(), pod.group());
    }

    /** The pods with a group's label. */
    List<PodInfo> podsOf(GroupKey group) {
        return podsByGroup.of(group).stream()
                .flatMap(uid -> pods.byUid(uid).stream())
                .toList();
    }

    /** The pods of a group that have the leader's label. */
    Stream<PodInfo> labelledAsLeader(GroupKey group) {
        return labelledPods.of(group).stream().flatMap(uid -> pods.byUid(uid).stream());
    }

    /** Whether a pod of the group has a trial, is drained because of one, or hands over when it is unready. */
    boolean hasTrials(GroupKey group) {
        return trialPods.has(group);
    }

    SlimInformer<NetworkPolicy, Blockage.Policy> networkPolicies() {
        return networkPolicies;
    }

    static ServiceKey service(SliceInfo slice) {
        return new ServiceKey(slice.namespace(), slice.service());
    }

    PodDirectory pods() {
        return pods;
    }

    SlimInformer<Group, GroupObject> groups() {
        return groups;
    }

    SlimInformer<Service, ServiceInfo> services() {
        return services;
    }

    SlimInformer<EndpointSlice, SliceInfo> slices() {
        return slices;
    }

    SlimInformer<Namespace, NamespaceInfo> namespaces() {
        return namespaces;
    }

    Optional<GroupObject> group(GroupKey key) {
        return groups.get(key.namespace(), key.name());
    }

    /** The object, if its wishes count in this cluster. */
    Optional<GroupObject> managed(GroupKey key, MirroredCluster cluster) {
        return group(key)
                .filter(object -> object.cluster().equals(Optional.of(cluster.key())) && !object.beingDeleted())
                .filter(_ -> verdict(key.namespace(), cluster.resource()) == NamespaceVerdict.ALLOWED);
    }

    public GroupTies ties(String namespace, String group) {
        return groups.get(namespace, group)
                .map(object -> GroupTies.of(namespace, object.spec(), object.status()))
                .orElse(GroupTies.NONE);
    }

    /** The group that a Service follows; if several groups name it, the oldest one. */
    Optional<GroupObject> binder(ServiceKey service) {
        return groupsByService.of(service).stream()
                .flatMap(key -> group(key).stream())
                .filter(group -> !group.beingDeleted() && group.services().anyMatch(service::equals))
                .min(OLDEST_FIRST);
    }

    /** Whether a Service follows only the leader of its group. */
    boolean followsLeader(ServiceKey service) {
        return binder(service)
                .flatMap(GroupObject::leaderService)
                .filter(service::equals)
                .isPresent();
    }

    List<SliceInfo> slicesOf(ServiceKey service) {
        return slicesByService.of(service).stream()
                .flatMap(name -> slices.get(service.namespace(), name).stream())
                .filter(slice -> slice.service().equals(service.name()))
                .toList();
    }

    Optional<ServiceInfo> service(ServiceKey key) {
        return services.get(key.namespace(), key.name());
    }

    public Optional<PodNamespace> namespace(String name) {
        return namespaces.get("", name).map(there -> new PodNamespace(name, there.labels(), Map.of()));
    }

    NamespaceVerdict verdict(String namespace, GroupMembershipCluster cluster) {
        return NamespaceInfo.verdict(namespaces.get("", namespace), cluster);
    }

    WriteWindow sliceWrites(ServiceKey service) {
        return followsLeader(service) ? leaderWrites : sliceWrites;
    }

    WriteWindow groupWrites() {
        return groupWrites;
    }

    WriteWindow statusWrites() {
        return statusWrites;
    }

    WriteWindow labelWrites() {
        return labelWrites;
    }

    WriteWindow eventWrites() {
        return eventWrites;
    }

    // ---- groups of the same name in several clusters

    Set<ClusterKey> alsoIn(GroupKey group) {
        return alsoIn.of(group);
    }

    void setAlsoIn(GroupKey group, ClusterKey cluster, boolean present) {
        if (alsoIn.of(group).contains(cluster) != present) {
            alsoIn.set(group, cluster, present);
            // use another thread: the reporting mirror holds its lock, and the notified one needs its own
            Thread.ofVirtual()
                    .name("gm-conflict-" + group)
                    .start(() -> conflictListeners.forEach(listener -> listener.changed(group)));
        }
    }

    void addConflictListener(ConflictListener listener) {
        conflictListeners.add(listener);
    }

    void removeConflictListener(ConflictListener listener) {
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
