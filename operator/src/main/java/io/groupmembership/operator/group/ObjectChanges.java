package io.groupmembership.operator.group;

import io.groupmembership.operator.group.follow.ClusterFollower;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.follow.MirroredGroups;
import io.groupmembership.operator.group.slice.ServiceInfo;
import io.groupmembership.operator.group.slice.ServiceInfo.ServiceKey;
import io.groupmembership.operator.group.slice.SliceInfo;
import io.groupmembership.operator.group.slice.WantedEndpoints;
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
final class ObjectChanges implements AutoCloseable {
    private final ClusterKey cluster;
    private final GroupObjects objects;
    private final ClusterFollower follower;
    private final SliceWork.Queues slices;
    private final WriteScheduler.Queue<GroupKey> policies;
    private final WriteScheduler.Queue<GroupKey> shards;
    private final WriteScheduler.Queue<GroupKey> heirs;
    private final WriteScheduler.Queue<GroupKey> statuses;
    private final WriteScheduler.Queue<GroupKey> labels;
    private final WriteScheduler.Queue<GroupKey> trials;
    private final PolicyWork policyWork;
    private final StatusWork statusWork;
    private final LabelWork labelWork;
    private final TrialWork trialWork;

    private final SlimInformer.Listener<GroupObject> groupListener = this::groupChanged;
    private final SlimInformer.Listener<ServiceInfo> serviceListener = this::serviceChanged;
    private final SlimInformer.Listener<SliceInfo> sliceListener = this::sliceChanged;
    private final SlimInformer.Listener<NamespaceInfo> namespaceListener = this::namespaceChanged;
    private final SlimInformer.Listener<PodInfo> podListener = this::podChanged;
    private final SlimInformer.Listener<Blockage.Policy> networkListener = this::networkChanged;
    private final GroupObjects.ConflictListener conflictListener = this::conflictChanged;

    ObjectChanges(
            ClusterKey cluster,
            GroupObjects objects,
            ClusterFollower follower,
            SliceWork.Queues slices,
            WriteScheduler.Queue<GroupKey> policies,
            WriteScheduler.Queue<GroupKey> shards,
            WriteScheduler.Queue<GroupKey> heirs,
            WriteScheduler.Queue<GroupKey> statuses,
            WriteScheduler.Queue<GroupKey> labels,
            WriteScheduler.Queue<GroupKey> trials,
            PolicyWork policyWork,
            StatusWork statusWork,
            LabelWork labelWork,
            TrialWork trialWork) {
        this.cluster = cluster;
        this.objects = objects;
        this.follower = follower;
        this.slices = slices;
        this.policies = policies;
        this.shards = shards;
        this.heirs = heirs;
        this.statuses = statuses;
        this.labels = labels;
        this.trials = trials;
        this.policyWork = policyWork;
        this.statusWork = statusWork;
        this.labelWork = labelWork;
        this.trialWork = trialWork;
    }

    void listen() {
        objects.groups().addListener(groupListener);
        objects.services().addListener(serviceListener);
        objects.slices().addListener(sliceListener);
        objects.namespaces().addListener(namespaceListener);
        objects.pods().addListener(podListener);
        objects.networkPolicies().addListener(networkListener);
        objects.addConflictListener(conflictListener);
    }

    @Override
    public void close() {
        objects.groups().removeListener(groupListener);
        objects.services().removeListener(serviceListener);
        objects.slices().removeListener(sliceListener);
        objects.namespaces().removeListener(namespaceListener);
        objects.pods().removeListener(podListener);
        objects.networkPolicies().removeListener(networkListener);
        objects.removeConflictListener(conflictListener);
    }

    private boolean isOwn(GroupObject object) {
        return object.cluster().equals(Optional.of(cluster));
    }

    private void conflictChanged(GroupKey key) {
        statuses.changed(key);
    }

    private void groupChanged(Optional<GroupObject> before, Optional<GroupObject> after) {
        boolean specChanged = !before.map(GroupObject::generation).equals(after.map(GroupObject::generation))
                || !before.map(GroupObject::uid).equals(after.map(GroupObject::uid))
                || !before.flatMap(GroupObject::cluster).equals(after.flatMap(GroupObject::cluster));
        if (specChanged || !before.flatMap(GroupObject::heir).equals(after.flatMap(GroupObject::heir))) {
            after.map(GroupObject::key).ifPresent(heirs::changed);
        }
        if (after.isEmpty()) {
            before.map(GroupObject::key).ifPresent(statusWork::deleted);
        }
        Stream.concat(before.stream(), after.stream())
                .map(GroupObject::key)
                .distinct()
                .forEach(key -> {
                    statuses.changed(key);
                    if (after.filter(this::isOwn).isEmpty()
                            && before.filter(this::isOwn).isPresent()) {
                        policyWork.deleted(key);
                    }
                    if (specChanged) {
                        policies.changed(key);
                        if (objects.hasTrials(key)) {
                            trials.changed(key);
                        }
                        after.map(object -> object.spec().shards()).ifPresent(_ -> shards.changed(key));
                    }
                });
        if (specChanged || !before.map(GroupObject::beingDeleted).equals(after.map(GroupObject::beingDeleted))) {
            Stream.concat(before.stream(), after.stream())
                    .flatMap(GroupObject::services)
                    .forEach(slices::changed);
        }
    }

    private void serviceChanged(Optional<ServiceInfo> before, Optional<ServiceInfo> after) {
        Stream.concat(before.stream(), after.stream())
                .map(service -> new ServiceKey(service.namespace(), service.name()))
                .distinct()
                .filter(service -> objects.binder(service).filter(this::isOwn).isPresent())
                .forEach(slices::changed);
    }

    private void sliceChanged(Optional<SliceInfo> before, Optional<SliceInfo> after) {
        Stream.concat(before.stream(), after.stream())
                .map(GroupObjects::service)
                .distinct()
                .forEach(slices::changed);
    }

    private void podChanged(Optional<PodInfo> before, Optional<PodInfo> after) {
        labelWork.podChanged(before, after).forEach(labels::changed);
        trialWork.podChanged(before, after).forEach(trials::changed);
        Stream.concat(before.stream(), after.stream())
                .filter(pod -> pod.cluster().equals(Optional.of(cluster))
                        || objects.group(GroupObjects.groupOf(pod))
                                .filter(this::isOwn)
                                .isPresent())
                .map(GroupObjects::groupOf)
                .forEach(statuses::changed);
        if (before.isPresent() && after.isPresent() && !WantedEndpoints.differ(before.get(), after.get())) {
            return;
        }
        Stream.concat(before.stream(), after.stream())
                .map(GroupObjects::groupOf)
                .distinct()
                .flatMap(key -> objects.group(key).stream())
                .filter(this::isOwn)
                .flatMap(GroupObject::services)
                .forEach(slices::changed);
    }

    private void networkChanged(Optional<Blockage.Policy> before, Optional<Blockage.Policy> after) {
        String namespace = before.or(() -> after).orElseThrow().namespace();
        objects.groups()
                .all()
                .map(GroupObject::key)
                .filter(key -> key.namespace().equals(namespace) || namespace.equals(cluster.namespace()))
                .forEach(statuses::refresh);
    }

    private void namespaceChanged(Optional<NamespaceInfo> before, Optional<NamespaceInfo> after) {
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
        objects.groups().all().filter(object -> which.test(object.key())).forEach(object -> {
            statuses.refresh(object.key());
            policies.refresh(object.key());
            heirs.refresh(object.key());
            if (object.spec().shards() != null) {
                shards.refresh(object.key());
            }
            object.services().forEach(slices::refresh);
        });
        objects.pods().all().map(GroupObjects::groupOf).distinct().filter(which).forEach(key -> {
            labels.refresh(key);
            if (objects.hasTrials(key)) {
                trials.refresh(key);
            }
            statuses.refresh(key);
        });
        objects.slices().all().map(GroupObjects::service).forEach(slices::refresh);
    }
}
