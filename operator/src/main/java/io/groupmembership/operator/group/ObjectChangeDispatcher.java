package io.groupmembership.operator.group;

import io.groupmembership.operator.group.cache.GroupObject;
import io.groupmembership.operator.group.cache.NamespaceInfo;
import io.groupmembership.operator.group.cache.NetworkPolicyInfo;
import io.groupmembership.operator.group.cache.ObjectCache;
import io.groupmembership.operator.group.follow.ClusterFollower;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.follow.MirroredGroups;
import io.groupmembership.operator.group.queue.WriteScheduler;
import io.groupmembership.operator.group.slice.DesiredEndpoints;
import io.groupmembership.operator.group.slice.ServiceInfo;
import io.groupmembership.operator.group.slice.ServiceInfo.ServiceKey;
import io.groupmembership.operator.group.slice.SliceInfo;
import io.groupmembership.operator.group.status.GroupStatusTask;
import io.groupmembership.operator.group.sync.PolicySyncTask;
import io.groupmembership.operator.group.traffic.EndpointSliceTask;
import io.groupmembership.operator.group.traffic.LeaderLabelTask;
import io.groupmembership.operator.group.trial.TrialTask;
import io.groupmembership.operator.informer.SlimInformer;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.pod.PodInfo;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Watches for changes in Kubernetes, and marks what they affect in one cluster's mirror. Marking too much does no harm,
 * because it writes nothing by itself.
 */
final class ObjectChangeDispatcher implements AutoCloseable {
    private final ClusterKey cluster;
    private final ObjectCache cache;
    private final ClusterFollower follower;
    private final EndpointSliceTask.Queues slices;
    private final WriteScheduler.Queue<GroupKey> policies;
    private final WriteScheduler.Queue<GroupKey> shards;
    private final WriteScheduler.Queue<GroupKey> transfers;
    private final WriteScheduler.Queue<GroupKey> statuses;
    private final WriteScheduler.Queue<GroupKey> labels;
    private final WriteScheduler.Queue<GroupKey> trials;
    private final PolicySyncTask policyTask;
    private final GroupStatusTask statusTask;
    private final LeaderLabelTask labelTask;
    private final TrialTask trialTask;

    private final SlimInformer.Listener<GroupObject> groupListener = this::onGroupChanged;
    private final SlimInformer.Listener<ServiceInfo> serviceListener = this::onServiceChanged;
    private final SlimInformer.Listener<SliceInfo> sliceListener = this::onSliceChanged;
    private final SlimInformer.Listener<NamespaceInfo> namespaceListener = this::onNamespaceChanged;
    private final SlimInformer.Listener<PodInfo> podListener = this::onPodChanged;
    private final SlimInformer.Listener<NetworkPolicyInfo> networkListener = this::onNetworkPolicyChanged;
    private final ObjectCache.ConflictListener conflictListener = this::onConflictChanged;

    ObjectChangeDispatcher(
            ClusterKey cluster,
            ObjectCache cache,
            ClusterFollower follower,
            EndpointSliceTask.Queues slices,
            WriteScheduler.Queue<GroupKey> policies,
            WriteScheduler.Queue<GroupKey> shards,
            WriteScheduler.Queue<GroupKey> transfers,
            WriteScheduler.Queue<GroupKey> statuses,
            WriteScheduler.Queue<GroupKey> labels,
            WriteScheduler.Queue<GroupKey> trials,
            PolicySyncTask policyTask,
            GroupStatusTask statusTask,
            LeaderLabelTask labelTask,
            TrialTask trialTask) {
        this.cluster = cluster;
        this.cache = cache;
        this.follower = follower;
        this.slices = slices;
        this.policies = policies;
        this.shards = shards;
        this.transfers = transfers;
        this.statuses = statuses;
        this.labels = labels;
        this.trials = trials;
        this.policyTask = policyTask;
        this.statusTask = statusTask;
        this.labelTask = labelTask;
        this.trialTask = trialTask;
    }

    void listen() {
        cache.groups().addListener(groupListener);
        cache.services().addListener(serviceListener);
        cache.slices().addListener(sliceListener);
        cache.namespaces().addListener(namespaceListener);
        cache.pods().addListener(podListener);
        cache.networkPolicies().addListener(networkListener);
        cache.addConflictListener(conflictListener);
    }

    @Override
    public void close() {
        cache.groups().removeListener(groupListener);
        cache.services().removeListener(serviceListener);
        cache.slices().removeListener(sliceListener);
        cache.namespaces().removeListener(namespaceListener);
        cache.pods().removeListener(podListener);
        cache.networkPolicies().removeListener(networkListener);
        cache.removeConflictListener(conflictListener);
    }

    private boolean isOwn(GroupObject object) {
        return object.cluster().equals(Optional.of(cluster));
    }

    private void onConflictChanged(GroupKey key) {
        statuses.markChanged(key);
    }

    private void onGroupChanged(Optional<GroupObject> before, Optional<GroupObject> after) {
        boolean specChanged = !before.map(GroupObject::generation).equals(after.map(GroupObject::generation))
                || !before.map(GroupObject::uid).equals(after.map(GroupObject::uid))
                || !before.flatMap(GroupObject::cluster).equals(after.flatMap(GroupObject::cluster));
        if (specChanged || !before.flatMap(GroupObject::transferee).equals(after.flatMap(GroupObject::transferee))) {
            after.map(GroupObject::key).ifPresent(transfers::markChanged);
        }
        if (after.isEmpty()) {
            before.map(GroupObject::key).ifPresent(statusTask::onDeleted);
        }
        Stream.concat(before.stream(), after.stream())
                .map(GroupObject::key)
                .distinct()
                .forEach(key -> {
                    statuses.markChanged(key);
                    if (after.filter(this::isOwn).isEmpty()
                            && before.filter(this::isOwn).isPresent()) {
                        policyTask.onDeleted(key);
                    }
                    if (specChanged) {
                        policies.markChanged(key);
                        if (cache.hasTrials(key)) {
                            trials.markChanged(key);
                        }
                        after.map(object -> object.spec().shards()).ifPresent(_ -> shards.markChanged(key));
                    }
                });
        if (specChanged || !before.map(GroupObject::beingDeleted).equals(after.map(GroupObject::beingDeleted))) {
            Stream.concat(before.stream(), after.stream())
                    .flatMap(GroupObject::services)
                    .forEach(slices::markChanged);
        }
    }

    private void onServiceChanged(Optional<ServiceInfo> before, Optional<ServiceInfo> after) {
        Stream.concat(before.stream(), after.stream())
                .map(service -> new ServiceKey(service.namespace(), service.name()))
                .distinct()
                .filter(service -> cache.boundGroup(service).filter(this::isOwn).isPresent())
                .forEach(slices::markChanged);
        // a group without a leader may name a headless Service as the cause
        after.or(() -> before)
                .filter(ServiceInfo::headless)
                .ifPresent(service -> cache.groups()
                        .all()
                        .filter(group -> group.status().leader() == null)
                        .map(GroupObject::key)
                        .filter(key -> key.namespace().equals(service.namespace()))
                        .forEach(statuses::refresh));
    }

    private void onSliceChanged(Optional<SliceInfo> before, Optional<SliceInfo> after) {
        Stream.concat(before.stream(), after.stream())
                .map(ObjectCache::service)
                .distinct()
                .forEach(slices::markChanged);
    }

    private void onPodChanged(Optional<PodInfo> before, Optional<PodInfo> after) {
        labelTask.onPodChanged(before, after).forEach(labels::markChanged);
        trialTask.onPodChanged(before, after).forEach(trials::markChanged);
        Stream.concat(before.stream(), after.stream())
                .filter(pod -> pod.cluster().equals(Optional.of(cluster))
                        || cache.group(ObjectCache.groupOf(pod))
                                .filter(this::isOwn)
                                .isPresent())
                .map(ObjectCache::groupOf)
                .forEach(statuses::markChanged);
        if (before.isPresent() && after.isPresent() && !DesiredEndpoints.differ(before.get(), after.get())) {
            return;
        }
        Stream.concat(before.stream(), after.stream())
                .map(ObjectCache::groupOf)
                .distinct()
                .flatMap(key -> cache.group(key).stream())
                .filter(this::isOwn)
                .flatMap(GroupObject::services)
                .forEach(slices::markChanged);
    }

    private void onNetworkPolicyChanged(Optional<NetworkPolicyInfo> before, Optional<NetworkPolicyInfo> after) {
        String namespace = before.or(() -> after).orElseThrow().namespace();
        cache.groups()
                .all()
                .map(GroupObject::key)
                .filter(key -> key.namespace().equals(namespace) || namespace.equals(cluster.namespace()))
                .forEach(statuses::refresh);
    }

    private void onNamespaceChanged(Optional<NamespaceInfo> before, Optional<NamespaceInfo> after) {
        boolean same = before.isPresent()
                && after.isPresent()
                && before.get().labels().equals(after.get().labels())
                && before.get().beingDeleted() == after.get().beingDeleted();
        if (!same) {
            String name = before.or(() -> after).orElseThrow().name();
            refresh(key -> key.namespace().equals(name));
        }
    }

    /** Marks these groups, their policies, their Services and the labels of their pods, with low priority. */
    void refresh(Predicate<GroupKey> which) {
        follower.read(MirroredGroups::groups).stream().filter(which).forEach(statuses::refresh);
        cache.groups().all().filter(object -> which.test(object.key())).forEach(object -> {
            statuses.refresh(object.key());
            policies.refresh(object.key());
            transfers.refresh(object.key());
            if (object.spec().shards() != null) {
                shards.refresh(object.key());
            }
            object.services().forEach(slices::refresh);
        });
        cache.pods().all().map(ObjectCache::groupOf).distinct().filter(which).forEach(key -> {
            labels.refresh(key);
            if (cache.hasTrials(key)) {
                trials.refresh(key);
            }
            statuses.refresh(key);
        });
        cache.slices().all().map(ObjectCache::service).forEach(slices::refresh);
    }
}
