package io.groupmembership.operator.group.sync;

import io.groupmembership.crds.GroupSpec;
import io.groupmembership.operator.group.cache.GroupObject;
import io.groupmembership.operator.group.cache.MirroredCluster;
import io.groupmembership.operator.group.cache.NamespaceInfo.NamespaceVerdict;
import io.groupmembership.operator.group.cache.ObjectCache;
import io.groupmembership.operator.group.client.GroupApiClient;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.queue.MirrorMetrics;
import io.groupmembership.operator.group.queue.WriteScheduler;
import io.groupmembership.operator.group.queue.WriteScheduler.Decision;
import io.groupmembership.operator.group.queue.WriteScheduler.Outcome;
import io.groupmembership.protocol.api.Policy;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;

/**
 * Sends the policy of each {@code Group} object to the nodes, and again after each change of its spec or the cluster's.
 * Once an object is deleted, sends the cluster's policy.
 */
public final class PolicySyncTask implements WriteScheduler.Task<GroupKey> {
    private final MirroredCluster cluster;
    private final ObjectCache cache;
    private final GroupApiClient nodes;
    private final MirrorMetrics metrics;
    private final Consumer<GroupKey> onStatusChanged;
    private final ConcurrentMap<GroupKey, PolicyState> states = new ConcurrentHashMap<>();
    private final Set<GroupKey> deleted = ConcurrentHashMap.newKeySet();
    private final Set<GroupKey> nonEmpty = ConcurrentHashMap.newKeySet();
    private final Set<GroupKey> needsRecheck = ConcurrentHashMap.newKeySet();

    public PolicySyncTask(
            MirroredCluster cluster,
            ObjectCache cache,
            GroupApiClient nodes,
            MirrorMetrics metrics,
            Consumer<GroupKey> onStatusChanged) {
        this.cluster = cluster;
        this.cache = cache;
        this.nodes = nodes;
        this.metrics = metrics;
        this.onStatusChanged = onStatusChanged;
    }

    /** The state of the policy of an object of this cluster. */
    public PolicyState state(GroupObject object) {
        Policy wanted = PolicyDecision.wanted(object.spec(), cluster.spec());
        PolicyState state = states.getOrDefault(object.key(), new PolicyState.Unknown());
        return switch (state) {
            case PolicyState.InForce(Policy policy) when policy.equals(wanted) -> state;
            case PolicyState.Refused(Policy policy, String detail) when policy.equals(wanted) -> state;
            case PolicyState.Unreachable() -> state;
            case PolicyState.InForce _, PolicyState.Refused _, PolicyState.Unknown _ -> new PolicyState.Unknown();
        };
    }

    /** An object of this cluster was deleted, or belongs to another cluster now. */
    public void onDeleted(GroupKey key) {
        states.remove(key);
        needsRecheck.remove(key);
        deleted.add(key);
    }

    /**
     * An empty group may be deleted at the nodes, with its policy, and no event tells of that. So the policy is checked
     * when the group gets its first member.
     *
     * @return whether it must be checked now
     */
    public boolean onViewChanged(GroupKey key, boolean hasMembers) {
        if (!hasMembers) {
            nonEmpty.remove(key);
            return false;
        }
        return nonEmpty.add(key) && cache.group(key).isPresent() && needsRecheck.add(key);
    }

    /** Call this when the nodes may have other policies than they reported. */
    public void invalidateAll() {
        states.clear();
    }

    @Override
    public Decision decide(GroupKey key) {
        Optional<GroupObject> object = own(key);
        if (object.isPresent()) {
            GroupObject actual = object.get();
            deleted.remove(key);

            boolean allowed = cache.verdict(key.namespace(), cluster.resource()) == NamespaceVerdict.ALLOWED;
            return !actual.beingDeleted()
                            && allowed
                            && (needsRecheck.contains(key) || !(state(actual) instanceof PolicyState.InForce))
                    ? sync(key, actual.spec())
                    : Decision.Nothing.NO_RECHECK;
        }
        return deleted.contains(key) ? sync(key, GroupSpec.EMPTY) : Decision.Nothing.NO_RECHECK;
    }

    private Optional<GroupObject> own(GroupKey key) {
        return cache.group(key).filter(object -> object.cluster().equals(Optional.of(cluster.key())));
    }

    private Decision sync(GroupKey key, GroupSpec spec) {
        Policy wanted = PolicyDecision.wanted(spec, cluster.spec());
        return new Decision.Write(() -> sync(key, wanted));
    }

    private Outcome sync(GroupKey key, Policy wanted) throws InterruptedException, IOException {
        needsRecheck.remove(key);
        GroupApiClient.PolicyResult answer = nodes.policy(key);
        boolean hasDefault = answer instanceof GroupApiClient.PolicyResult.Current(Policy current)
                && PolicyDecision.isDefault(current);
        if (answer instanceof GroupApiClient.PolicyResult.Current(Policy current)
                && PolicyDecision.of(wanted, current) instanceof PolicyDecision.Put(Policy put)) {
            answer = nodes.putPolicy(key, put);
            metrics.countWrite("policy", answer instanceof GroupApiClient.PolicyResult.Current);
        }
        PolicyState state = switch (answer) {
            case GroupApiClient.PolicyResult.Current _ -> new PolicyState.InForce(wanted);
            case GroupApiClient.PolicyResult.Refused(String detail) -> new PolicyState.Refused(wanted, detail);
            case GroupApiClient.PolicyResult.Unreachable _ -> new PolicyState.Unreachable();
        };
        boolean done = state instanceof PolicyState.InForce;
        if (own(key).isPresent()) {
            if (!state.equals(states.put(key, state))) {
                onStatusChanged.accept(key);
            }
        } else if (done || (hasDefault && state instanceof PolicyState.Refused)) {
            // nothing of the deleted object is left, and trying again would take the namespace's next free group
            deleted.remove(key);
            return Outcome.DONE;
        }
        return done ? Outcome.DONE : Outcome.FAILED;
    }
}
