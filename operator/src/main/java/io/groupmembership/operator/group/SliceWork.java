package io.groupmembership.operator.group;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.groupmembership.operator.group.GroupFacts.NamespaceVerdict;
import io.groupmembership.operator.group.WriteScheduler.Outcome;
import io.groupmembership.operator.group.WriteScheduler.Turn;
import io.groupmembership.operator.group.follow.ClusterFollower;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.group.slice.NoEndpoint;
import io.groupmembership.operator.group.slice.ServiceInfo;
import io.groupmembership.operator.group.slice.ServiceInfo.ServiceKey;
import io.groupmembership.operator.group.slice.SliceInfo;
import io.groupmembership.operator.group.slice.SlicePlan;
import io.groupmembership.operator.group.slice.WantedEndpoints;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the slices of Services that this cluster's groups name. Each turn decides the changes from the current
 * state, and then carries all of them out, however long they wait for other writes. If each turn started again instead,
 * the last slices of a large, constantly changing group would never be written.
 */
final class SliceWork implements WriteScheduler.Work<ServiceKey> {
    /** The state has changed since the plan was made. */
    private static final int CONFLICT = 409;

    private static final Duration SHORTEST_WAIT = Duration.ofMillis(1);

    private final MirroredCluster cluster;
    private final GroupObjects objects;
    private final ClusterFollower follower;
    private final SliceWriter writer;
    private final MirrorMetrics metrics;
    private final Consumer<GroupKey> statusChanged;
    private final ConcurrentMap<ServiceKey, Told> told = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /** The last result for a Service, and the group that it followed then. */
    private record Told(GroupKey group, ServiceBinding binding) {}

    /**
     * Services whose slices must be checked. Those that follow a leader don't wait for those that follow all members.
     */
    record Queues(
            GroupObjects objects, WriteScheduler.Queue<ServiceKey> leaders, WriteScheduler.Queue<ServiceKey> members) {
        void changed(ServiceKey service) {
            queue(service).changed(service);
        }

        void refresh(ServiceKey service) {
            queue(service).refresh(service);
        }

        private WriteScheduler.Queue<ServiceKey> queue(ServiceKey service) {
            return objects.followsLeader(service) ? leaders : members;
        }
    }

    SliceWork(
            MirroredCluster cluster,
            GroupObjects objects,
            ClusterFollower follower,
            SliceWriter writer,
            MirrorMetrics metrics,
            Consumer<GroupKey> statusChanged) {
        this.cluster = cluster;
        this.objects = objects;
        this.follower = follower;
        this.writer = writer;
        this.metrics = metrics;
        this.statusChanged = statusChanged;
    }

    /** Whether a Service follows the group that names it. */
    ServiceBinding binding(GroupObject group, ServiceKey service) {
        Optional<GroupObject> binder = objects.binder(service);
        if (binder.isPresent() && !binder.get().key().equals(group.key())) {
            return ServiceBinding.refused(
                    "ServiceTaken",
                    "Service " + service.name() + " follows group "
                            + binder.get().name() + ", which is older than this one");
        }
        return Optional.ofNullable(told.get(service))
                .filter(last -> last.group().equals(group.key()))
                .map(Told::binding)
                .orElse(ServiceBinding.PENDING);
    }

    @Override
    public Turn decide(ServiceKey key) {
        boolean concernsUs = objects.binder(key)
                .map(group -> group.cluster().equals(Optional.of(cluster.key())))
                .orElseGet(() -> !oursOf(key).isEmpty());
        if (concernsUs) {
            return new Turn.Write(() -> pass(key));
        }
        told.remove(key);
        return Turn.Nothing.AT_ALL;
    }

    private List<SliceInfo> oursOf(ServiceKey key) {
        return objects.slicesOf(key).stream()
                .filter(slice -> slice.cluster().equals(cluster.key().toString()))
                .toList();
    }

    private Outcome pass(ServiceKey key) throws InterruptedException {
        Optional<GroupObject> binder = objects.binder(key);
        if (binder.isEmpty()) {
            return carryOut(key, SlicePlan.removal(oursOf(key)), null);
        }
        GroupObject group = binder.get();
        if (!group.cluster().equals(Optional.of(cluster.key()))) {
            return Outcome.DONE;
        }
        try {
            return bind(group, key);
        } catch (KubernetesClientException e) {
            if (e.getCode() != CONFLICT) {
                tell(
                        key,
                        group,
                        ServiceBinding.refused(
                                "SlicesNotWritten", "the API server answered " + e.getCode() + ": " + e.getMessage()));
            }
            throw e;
        }
    }

    private Outcome bind(GroupObject group, ServiceKey key) throws InterruptedException {
        Optional<ServiceInfo> service = objects.service(key).filter(there -> !there.beingDeleted());
        List<SliceInfo> existing = objects.slicesOf(key);
        Optional<ServiceBinding> refusal = refusal(group, key, service);
        if (refusal.isPresent() || service.isEmpty()) {
            refusal.ifPresent(reason -> tell(key, group, reason));
            return carryOut(key, SlicePlan.removal(existing), null);
        }
        if (!follower.read(groups -> groups.isComplete())) {
            tell(key, group, ServiceBinding.CLUSTER_UNREAD);
            return Outcome.DONE;
        }
        boolean leaderOnly = group.leaderService().equals(Optional.of(key));
        List<MirroredMember> members = new ArrayList<>();
        Optional<MirroredMember> leader = follower.read(groups -> {
            Optional<MirroredMember> first = groups.leader(group.key());
            if (leaderOnly) {
                first.ifPresent(members::add);
                return first;
            }
            groups.forEachMember(group.key(), member -> {
                if (member.podUid().isPresent()) {
                    members.add(member);
                }
            });
            return first;
        });
        var wanted = WantedEndpoints.of(service.get(), group.key(), members, leader, objects.pods()::byUid);
        SlicePlan plan = SlicePlan.of(service.get(), cluster.key().toString(), wanted, existing);
        Outcome outcome = carryOut(key, plan, service.get());
        if (outcome == Outcome.DONE) {
            String endpoints = leaderOnly ? "the leader is the endpoint" : "the members are the endpoints";
            tell(
                    key,
                    group,
                    NoEndpoint.isUsable(service.get(), wanted)
                            ? ServiceBinding.bound(endpoints + " of Service " + key.name())
                            : withoutEndpoint(group.key(), key, leader, leaderOnly));
        }
        return outcome;
    }

    private ServiceBinding withoutEndpoint(
            GroupKey group, ServiceKey service, Optional<MirroredMember> leader, boolean leaderOnly) {
        NoEndpoint why = NoEndpoint.of(
                group, follower.read(groups -> groups.members(group)), leader, leaderOnly, objects.pods()::byUid);
        return ServiceBinding.refused(
                why.reason(), "Service " + service.name() + " has no ready endpoint: " + why.message());
    }

    private Optional<ServiceBinding> refusal(GroupObject group, ServiceKey key, Optional<ServiceInfo> service) {
        if (objects.verdict(group.namespace(), cluster.resource()) != NamespaceVerdict.ALLOWED) {
            return Optional.of(ServiceBinding.refused(
                    "NamespaceNotAllowed", "cluster " + cluster.key() + " does not allow this namespace"));
        }
        if (service.isEmpty()) {
            return Optional.of(ServiceBinding.refused(
                    "ServiceNotFound", "Service " + key.name() + " does not exist in this namespace"));
        }
        if (service.get().externalName()) {
            return Optional.of(ServiceBinding.refused(
                    "ServiceIsExternalName", "Service " + key.name() + " is an ExternalName and has no endpoints"));
        }
        if (service.get().hasSelector()) {
            return Optional.of(ServiceBinding.refused(
                    "ServiceHasSelector",
                    "Service " + key.name() + " has a selector, so Kubernetes chooses its endpoints:"
                            + " create it again without spec.selector"));
        }
        return Optional.empty();
    }

    private Outcome carryOut(ServiceKey key, SlicePlan plan, @Nullable ServiceInfo service)
            throws InterruptedException {
        for (SlicePlan.Change change : plan.changes()) {
            if (!awaitPlace(objects.sliceWrites(key))) {
                return Outcome.AGAIN;
            }
            switch (change) {
                case SlicePlan.Change.Create(SliceInfo slice)
                when service != null -> wrote(metrics.counted("slice-create", () -> writer.create(slice, service)));
                case SlicePlan.Change.Update(SliceInfo slice)
                when service != null -> wrote(metrics.counted("slice-update", () -> writer.update(slice, service)));
                case SlicePlan.Change.Delete(SliceInfo slice) ->
                    metrics.counted("slice-delete", () -> {
                        writer.delete(slice);
                        return true;
                    });
                case SlicePlan.Change.Create _, SlicePlan.Change.Update _ ->
                    throw new IllegalStateException("a slice without a Service");
            }
        }
        return Outcome.DONE;
    }

    /** Waits until another write may start; returns false once this is closed. */
    private boolean awaitPlace(WriteWindow window) throws InterruptedException {
        for (long now = System.nanoTime(); !closed; now = System.nanoTime()) {
            if (window.begin(now)) {
                return true;
            }
            Thread.sleep(Duration.ofNanos(Math.max(window.opensAt() - now, SHORTEST_WAIT.toNanos())));
        }
        return false;
    }

    /** Starts no more writes. */
    void close() {
        closed = true;
    }

    private void wrote(EndpointSlice slice) {
        objects.slices().wrote(slice);
    }

    private void tell(ServiceKey service, GroupObject group, ServiceBinding binding) {
        Told now = new Told(group.key(), binding);
        if (!now.equals(told.put(service, now))) {
            statusChanged.accept(group.key());
        }
    }
}
