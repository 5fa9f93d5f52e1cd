package io.groupmembership.operator.group.traffic;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.groupmembership.operator.group.cache.GroupObject;
import io.groupmembership.operator.group.cache.MirroredCluster;
import io.groupmembership.operator.group.cache.NamespaceInfo.NamespaceVerdict;
import io.groupmembership.operator.group.cache.ObjectCache;
import io.groupmembership.operator.group.client.SliceWriter;
import io.groupmembership.operator.group.follow.ClusterFollower;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.group.queue.MirrorMetrics;
import io.groupmembership.operator.group.queue.WriteRateLimiter;
import io.groupmembership.operator.group.queue.WriteScheduler;
import io.groupmembership.operator.group.queue.WriteScheduler.Decision;
import io.groupmembership.operator.group.queue.WriteScheduler.Outcome;
import io.groupmembership.operator.group.slice.DesiredEndpoints;
import io.groupmembership.operator.group.slice.NoEndpointReason;
import io.groupmembership.operator.group.slice.ServiceInfo;
import io.groupmembership.operator.group.slice.ServiceInfo.ServiceKey;
import io.groupmembership.operator.group.slice.SliceInfo;
import io.groupmembership.operator.group.slice.SlicePlan;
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
public final class EndpointSliceTask implements WriteScheduler.Task<ServiceKey> {
    /** The HTTP status if a slice has changed since the plan was made. */
    private static final int CONFLICT = 409;

    private static final Duration MIN_WAIT = Duration.ofMillis(1);

    private final MirroredCluster cluster;
    private final ObjectCache cache;
    private final ClusterFollower follower;
    private final SliceWriter writer;
    private final MirrorMetrics metrics;
    private final Consumer<GroupKey> onStatusChanged;
    private final ConcurrentMap<ServiceKey, LastBinding> lastBindings = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /** The last result for a Service, and the group that it followed then. */
    private record LastBinding(GroupKey group, ServiceBoundCondition binding) {}

    /**
     * Services whose slices must be checked. Those that follow a leader don't wait for those that follow all members.
     */
    public record Queues(
            ObjectCache cache, WriteScheduler.Queue<ServiceKey> leaders, WriteScheduler.Queue<ServiceKey> members) {
        public void markChanged(ServiceKey service) {
            queue(service).markChanged(service);
        }

        public void refresh(ServiceKey service) {
            queue(service).refresh(service);
        }

        private WriteScheduler.Queue<ServiceKey> queue(ServiceKey service) {
            return cache.followsLeader(service) ? leaders : members;
        }
    }

    public EndpointSliceTask(
            MirroredCluster cluster,
            ObjectCache cache,
            ClusterFollower follower,
            SliceWriter writer,
            MirrorMetrics metrics,
            Consumer<GroupKey> onStatusChanged) {
        this.cluster = cluster;
        this.cache = cache;
        this.follower = follower;
        this.writer = writer;
        this.metrics = metrics;
        this.onStatusChanged = onStatusChanged;
    }

    /** Whether a Service follows the group that names it. */
    public ServiceBoundCondition binding(GroupObject group, ServiceKey service) {
        Optional<GroupObject> boundGroup = cache.boundGroup(service);
        if (boundGroup.isPresent() && !boundGroup.get().key().equals(group.key())) {
            return ServiceBoundCondition.refused(
                    "ServiceTaken",
                    "Service " + service.name() + " follows group "
                            + boundGroup.get().name() + ", which is older than this one");
        }
        return Optional.ofNullable(lastBindings.get(service))
                .filter(last -> last.group().equals(group.key()))
                .map(LastBinding::binding)
                .orElse(ServiceBoundCondition.PENDING);
    }

    @Override
    public Decision decide(ServiceKey key) {
        boolean concernsUs = cache.boundGroup(key)
                .map(group -> group.cluster().equals(Optional.of(cluster.key())))
                .orElseGet(() -> !ownSlices(key).isEmpty());
        if (concernsUs) {
            return new Decision.Write(() -> reconcile(key));
        }
        lastBindings.remove(key);
        return Decision.Nothing.NO_RECHECK;
    }

    private List<SliceInfo> ownSlices(ServiceKey key) {
        return cache.slicesOf(key).stream()
                .filter(slice -> slice.cluster().equals(cluster.key().toString()))
                .toList();
    }

    private Outcome reconcile(ServiceKey key) throws InterruptedException {
        Optional<GroupObject> boundGroup = cache.boundGroup(key);
        if (boundGroup.isEmpty()) {
            return execute(key, SlicePlan.removal(ownSlices(key)), null);
        }
        GroupObject group = boundGroup.get();
        if (!group.cluster().equals(Optional.of(cluster.key()))) {
            return Outcome.DONE;
        }
        try {
            return bind(group, key);
        } catch (KubernetesClientException e) {
            if (e.getCode() != CONFLICT) {
                recordBinding(
                        key,
                        group,
                        ServiceBoundCondition.refused(
                                "SlicesNotWritten", "the API server answered " + e.getCode() + ": " + e.getMessage()));
            }
            throw e;
        }
    }

    private Outcome bind(GroupObject group, ServiceKey key) throws InterruptedException {
        Optional<ServiceInfo> service = cache.service(key).filter(actual -> !actual.beingDeleted());
        List<SliceInfo> existing = cache.slicesOf(key);
        Optional<ServiceBoundCondition> refusal = refusal(group, key, service);
        if (refusal.isPresent() || service.isEmpty()) {
            refusal.ifPresent(reason -> recordBinding(key, group, reason));
            return execute(key, SlicePlan.removal(existing), null);
        }
        if (!follower.read(groups -> groups.isComplete())) {
            recordBinding(key, group, ServiceBoundCondition.CLUSTER_UNREAD);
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
        var wanted = DesiredEndpoints.of(service.get(), group.key(), members, leader, cache.pods()::byUid);
        SlicePlan plan = SlicePlan.of(service.get(), cluster.key().toString(), wanted, existing);
        Outcome outcome = execute(key, plan, service.get());
        if (outcome == Outcome.DONE) {
            String endpoints = leaderOnly ? "the leader is the endpoint" : "the members are the endpoints";
            recordBinding(
                    key,
                    group,
                    NoEndpointReason.isUsable(service.get(), wanted)
                            ? ServiceBoundCondition.bound(endpoints + " of Service " + key.name())
                            : withoutEndpoint(group.key(), key, leader, leaderOnly));
        }
        return outcome;
    }

    private ServiceBoundCondition withoutEndpoint(
            GroupKey group, ServiceKey service, Optional<MirroredMember> leader, boolean leaderOnly) {
        NoEndpointReason cause = NoEndpointReason.of(
                group, follower.read(groups -> groups.members(group)), leader, leaderOnly, cache.pods()::byUid);
        return ServiceBoundCondition.refused(
                cause.reason(), "Service " + service.name() + " has no ready endpoint: " + cause.message());
    }

    private Optional<ServiceBoundCondition> refusal(GroupObject group, ServiceKey key, Optional<ServiceInfo> service) {
        if (cache.verdict(group.namespace(), cluster.resource()) != NamespaceVerdict.ALLOWED) {
            return Optional.of(ServiceBoundCondition.refused(
                    "NamespaceNotAllowed", "cluster " + cluster.key() + " does not allow this namespace"));
        }
        if (service.isEmpty()) {
            return Optional.of(ServiceBoundCondition.refused(
                    "ServiceNotFound", "Service " + key.name() + " does not exist in this namespace"));
        }
        if (service.get().externalName()) {
            return Optional.of(ServiceBoundCondition.refused(
                    "ServiceIsExternalName", "Service " + key.name() + " is an ExternalName and has no endpoints"));
        }
        if (service.get().hasSelector()) {
            return Optional.of(ServiceBoundCondition.refused(
                    "ServiceHasSelector",
                    "Service " + key.name() + " has a selector, so Kubernetes chooses its endpoints:"
                            + " create it again without spec.selector"));
        }
        return Optional.empty();
    }

    private Outcome execute(ServiceKey key, SlicePlan plan, @Nullable ServiceInfo service) throws InterruptedException {
        for (SlicePlan.Change change : plan.changes()) {
            if (!awaitPermit(cache.sliceWrites(key))) {
                return Outcome.REQUEUE;
            }
            switch (change) {
                case SlicePlan.Change.Create(SliceInfo slice)
                when service != null ->
                    recordWrite(metrics.runAndCount("slice-create", () -> writer.create(slice, service)));
                case SlicePlan.Change.Update(SliceInfo slice)
                when service != null ->
                    recordWrite(metrics.runAndCount("slice-update", () -> writer.update(slice, service)));
                case SlicePlan.Change.Delete(SliceInfo slice) ->
                    metrics.runAndCount("slice-delete", () -> {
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
    private boolean awaitPermit(WriteRateLimiter rateLimiter) throws InterruptedException {
        for (long now = System.nanoTime(); !closed; now = System.nanoTime()) {
            if (rateLimiter.tryAcquire(now)) {
                return true;
            }
            Thread.sleep(Duration.ofNanos(Math.max(rateLimiter.nextPermitAt() - now, MIN_WAIT.toNanos())));
        }
        return false;
    }

    /** Starts no more writes. */
    public void close() {
        closed = true;
    }

    private void recordWrite(EndpointSlice slice) {
        cache.slices().recordWrite(slice);
    }

    private void recordBinding(ServiceKey service, GroupObject group, ServiceBoundCondition binding) {
        LastBinding now = new LastBinding(group.key(), binding);
        if (!now.equals(lastBindings.put(service, now))) {
            onStatusChanged.accept(group.key());
        }
    }
}
