package io.groupmembership.operator.group;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.GroupStatus;
import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.group.cache.GroupObject;
import io.groupmembership.operator.group.cache.MirroredCluster;
import io.groupmembership.operator.group.cache.ObjectCache;
import io.groupmembership.operator.group.client.GroupApiClient;
import io.groupmembership.operator.group.client.GroupWriter;
import io.groupmembership.operator.group.client.PodPatcher;
import io.groupmembership.operator.group.client.SliceWriter;
import io.groupmembership.operator.group.events.LeaderEventTask;
import io.groupmembership.operator.group.events.RemovalEventTask;
import io.groupmembership.operator.group.follow.ClusterFollower;
import io.groupmembership.operator.group.follow.Departure;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.follow.MirroredGroups;
import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.group.queue.MirrorMetrics;
import io.groupmembership.operator.group.queue.WorkQueue;
import io.groupmembership.operator.group.queue.WriteRateLimiter;
import io.groupmembership.operator.group.queue.WriteScheduler;
import io.groupmembership.operator.group.slice.ServiceInfo.ServiceKey;
import io.groupmembership.operator.group.status.GroupObservation.Reachability;
import io.groupmembership.operator.group.status.GroupStatusTask;
import io.groupmembership.operator.group.sync.JoinRefusalPoller;
import io.groupmembership.operator.group.sync.LeaderTransferTask;
import io.groupmembership.operator.group.sync.MemberHealthPoller;
import io.groupmembership.operator.group.sync.PolicySyncTask;
import io.groupmembership.operator.group.sync.ShardSyncTask;
import io.groupmembership.operator.group.traffic.EndpointSliceTask;
import io.groupmembership.operator.group.traffic.LeaderLabelTask;
import io.groupmembership.operator.group.trial.TrialTask;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.node.AnyNodeClient;
import io.groupmembership.operator.pod.DrainOwner;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.protocol.api.Namespaces;
import io.groupmembership.protocol.api.View;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Mirrors the groups of one cluster into Kubernetes while it is open. Changes at the nodes and in Kubernetes mark the
 * affected objects, and a {@link WriteScheduler} checks and writes them. EndpointSlices come first, because traffic
 * depends on them, and among them those of leaders. Then come policies, {@code Group} objects and their statuses,
 * events about leaders and removals, the labels of leaders' pods, shards, who is silent or refused, and trials.
 *
 * <p>Nothing is written before all objects are known. Nothing is concluded from the absence of a member before all
 * groups are known.
 */
public final class GroupMirror implements AutoCloseable {
    private static final WorkQueue.Limits SLICES = new WorkQueue.Limits(Duration.ofMillis(200), 4);
    private static final WorkQueue.Limits POLICIES = new WorkQueue.Limits(Duration.ofSeconds(1), 4);
    private static final WorkQueue.Limits SHARDS = new WorkQueue.Limits(Duration.ofSeconds(2), 4);
    private static final WorkQueue.Limits STATUSES = new WorkQueue.Limits(Duration.ofSeconds(1), 8);
    private static final WorkQueue.Limits REMOVALS = new WorkQueue.Limits(Duration.ofSeconds(5), 4);
    private static final WorkQueue.Limits LEADERS = new WorkQueue.Limits(Duration.ofSeconds(1), 4);
    private static final WorkQueue.Limits HEALTH_POLLS = new WorkQueue.Limits(Duration.ofSeconds(2), 1);
    private static final WorkQueue.Limits LABELS = new WorkQueue.Limits(Duration.ofMillis(200), 4);
    private static final WorkQueue.Limits TRIALS = new WorkQueue.Limits(Duration.ofMillis(300), 4);
    private static final int SLICE_CHECKS_PER_SECOND = 20;
    /** Most checks find the same leader as before, and write nothing. */
    private static final int LEADER_CHECKS_PER_SECOND = 200;

    private static final int POLICIES_PER_SECOND = 50;

    private final MirroredCluster cluster;
    private final ObjectCache cache;
    private final ClusterFollower follower;
    private final ReachabilityTracker reachability = new ReachabilityTracker(System.nanoTime());
    private final MirrorMetrics metrics;
    private final WriteScheduler scheduler;
    private final GroupApiClient api;
    private final PodPatcher patcher;
    private final PolicySyncTask policyTask;
    private final EndpointSliceTask sliceTask;
    private final GroupStatusTask statusTask;
    private final EndpointSliceTask.Queues slices;
    private final WriteScheduler.Queue<GroupKey> policies;
    private final WriteScheduler.Queue<GroupKey> statuses;
    private final WriteScheduler.Queue<GroupKey> removals;
    private final WriteScheduler.Queue<GroupKey> labels;
    private final WriteScheduler.Queue<GroupKey> trials;
    private final WriteScheduler.Queue<GroupKey> leaderEvents;
    private final RemovalEventTask removalTask;
    private final LeaderEventTask leaderEventTask;
    private final MemberHealthPoller memberHealth;
    private final List<Consumer<GroupKey>> viewListeners = new CopyOnWriteArrayList<>();
    private final ObjectChangeDispatcher changes;

    // used only on the scheduler's thread
    private Reachability lastReachability = Reachability.INTERRUPTED;
    private boolean begun;
    private boolean complete;

    /**
     * @param resource the cluster as it is now; {@link #update} reports later changes
     * @param nodes base URLs of its nodes (<code>http://10.1.2.3:7700</code>), asked before each connection
     * @param http the client for the nodes; this class does not close it
     * @param cache shared by all mirrors of the operator; must be started
     */
    public GroupMirror(
            GroupMembershipCluster resource,
            Supplier<List<URI>> nodes,
            HttpClient http,
            ObjectCache cache,
            KubernetesClient kubernetes,
            EventWriter events,
            MeterRegistry meters,
            InstantSource clock) {
        this.cluster = new MirroredCluster(resource);
        this.cache = cache;
        this.metrics = new MirrorMetrics(meters, cluster.key());
        this.follower = new ClusterFollower(cluster.key().toString(), nodes, http, new FollowerListener());
        this.scheduler = new WriteScheduler("gm-mirror-" + cluster.key(), this::prepareRound);
        this.api = new GroupApiClient(new AnyNodeClient(http, nodes, GroupApiClient.MAX_BYTES));
        this.patcher = new PodPatcher(kubernetes);
        this.policyTask = new PolicySyncTask(cluster, cache, api, metrics, this::onStatusChanged);
        ShardSyncTask shardTask = new ShardSyncTask(cluster, cache, api, this::onStatusChanged);
        this.removalTask = new RemovalEventTask(cluster, cache, api, events);
        this.leaderEventTask = new LeaderEventTask(cache, api, events);
        this.memberHealth = new MemberHealthPoller(cache, api, this::onStatusChanged);
        JoinRefusalPoller refusals = new JoinRefusalPoller(AnyNodeClient.transport(http), this::onStatusChanged);
        this.sliceTask = new EndpointSliceTask(
                cluster, cache, follower, new SliceWriter(kubernetes), metrics, this::onStatusChanged);
        this.statusTask = new GroupStatusTask(
                cluster,
                cache,
                follower,
                () -> reachability.at(System.nanoTime()),
                policyTask,
                shardTask,
                sliceTask,
                memberHealth,
                refusals,
                new GroupWriter(kubernetes),
                this::onStatusWritten,
                metrics,
                clock);
        WriteScheduler.Queue<ServiceKey> leaders = scheduler.addQueue(
                "leader-slices", new WorkQueue<>(new WriteRateLimiter(LEADER_CHECKS_PER_SECOND), SLICES), sliceTask);
        WriteScheduler.Queue<ServiceKey> members = scheduler.addQueue(
                "slices", new WorkQueue<>(new WriteRateLimiter(SLICE_CHECKS_PER_SECOND), SLICES), sliceTask);
        this.slices = new EndpointSliceTask.Queues(cache, leaders, members);
        this.policies = scheduler.addQueue(
                "policy", new WorkQueue<>(new WriteRateLimiter(POLICIES_PER_SECOND), POLICIES), policyTask);
        this.statuses = scheduler.addQueue("group", new WorkQueue<>(cache.statusWrites(), STATUSES), statusTask);
        this.leaderEvents =
                scheduler.addQueue("leader-event", new WorkQueue<>(cache.eventWrites(), LEADERS), leaderEventTask);
        this.removals = scheduler.addQueue("removal", new WorkQueue<>(cache.eventWrites(), REMOVALS), removalTask);
        LeaderLabelTask labelTask = new LeaderLabelTask(cluster.key(), cache, follower, kubernetes, metrics);
        this.labels = scheduler.addQueue("leader-label", new WorkQueue<>(cache.labelWrites(), LABELS), labelTask);
        WriteScheduler.Queue<ClusterKey> formerLeaders = scheduler.addQueue(
                "former-leaders",
                new WorkQueue<>(cache.labelWrites(), LABELS),
                _ -> labelTask.findVanished(labels::markChanged));
        formerLeaders.markChanged(cluster.key());
        WriteScheduler.Queue<GroupKey> shards = scheduler.addQueue(
                "shards", new WorkQueue<>(new WriteRateLimiter(POLICIES_PER_SECOND), SHARDS), shardTask);
        scheduler
                .addQueue("silent", new WorkQueue<>(new WriteRateLimiter(1), HEALTH_POLLS), memberHealth)
                .markChanged(cluster.key());
        scheduler
                .addQueue("refusals", new WorkQueue<>(new WriteRateLimiter(1), HEALTH_POLLS), refusals)
                .markChanged(cluster.key());
        WriteScheduler.Queue<GroupKey> transfers = scheduler.addQueue(
                "heir",
                new WorkQueue<>(cache.groupWrites(), LEADERS),
                new LeaderTransferTask(cluster, cache, api, new GroupWriter(kubernetes), events));
        TrialTask trialTask = new TrialTask(
                cluster.key(),
                cache,
                follower,
                memberHealth,
                policyTask,
                api,
                patcher,
                new GroupWriter(kubernetes),
                events,
                clock,
                new TrialTask.Memory());
        this.trials = scheduler.addQueue("trial", new WorkQueue<>(cache.groupWrites(), TRIALS), trialTask);
        this.changes = new ObjectChangeDispatcher(
                cluster.key(),
                cache,
                follower,
                slices,
                policies,
                shards,
                transfers,
                statuses,
                labels,
                trials,
                policyTask,
                statusTask,
                labelTask,
                trialTask);
        metrics.registerQueueLength("leader-slices", leaders::waiting);
        metrics.registerQueueLength("slices", members::waiting);
        metrics.registerQueueLength("policy", policies::waiting);
        metrics.registerQueueLength("group", statuses::waiting);
        metrics.registerQueueLength("leader-label", labels::waiting);
        metrics.registerGauge(
                "gm.mirror.unmirrored", "Groups with members but without an object", statusTask::notMirrored);
        metrics.registerGauge(
                "gm.mirror.connected", "1 if a node serves its events", () -> follower.isConnected() ? 1 : 0);
        metrics.registerReconnects(follower::reconnects);
    }

    public void start() {
        changes.listen();
        scheduler.start();
        follower.start();
    }

    public ClusterKey cluster() {
        return cluster.key();
    }

    /** Reports a change of the cluster's object; does nothing if it does not affect groups. */
    public void update(GroupMembershipCluster resource) {
        if (cluster.update(resource)) {
            refreshAll();
        }
    }

    /** Reports what the namespaces use: a limit that is reached explains why pods are out. */
    public void onNamespaceUsage(List<Namespaces.Usage> usage) {
        Set<String> changed = cluster.update(usage);
        cache.groups()
                .all()
                .map(GroupObject::key)
                .filter(key -> changed.contains(key.namespace()))
                .forEach(statuses::refresh);
    }

    /** Whether the nodes have been read. Before that, a missing member means nothing. */
    public boolean knowsAllGroups() {
        return follower.read(MirroredGroups::isComplete);
    }

    /** The pods with a group's label. */
    public List<PodInfo> podsOf(GroupKey group) {
        return cache.podsOf(group);
    }

    /** How many groups have members, and how many members there are; empty until the nodes have been read. */
    public Optional<MirroredGroups.Counts> counts() {
        return follower.read(groups -> groups.isComplete() ? Optional.of(groups.counts()) : Optional.empty());
    }

    /**
     * Whether the group has shards. This asks the nodes, because a group can have shards that its object does not name.
     */
    public boolean hasShards(GroupKey group) throws IOException, InterruptedException {
        return api.hasShards(group);
    }

    /** Asks the nodes for the group's leader, and for the member that is this pod. The mirror may be behind. */
    public Optional<View> latestViewOf(GroupKey group, UUID pod) throws IOException, InterruptedException {
        return api.viewOf(group, pod);
    }

    /** Labels the pod, unless it has that label or has changed since it was read. */
    public void recordDrainOwner(PodInfo pod, DrainOwner owner) {
        if (owner != DrainOwner.of(pod)) {
            patcher.patchIfUnchanged(pod, owner.asLabel(), Map.of());
        }
    }

    /** Whether this member leads in the last known view. */
    public boolean leads(GroupKey group, MirroredMember member) {
        return follower.read(groups -> groups.leader(group))
                .filter(leader -> leader.incarnation() == member.incarnation())
                .isPresent();
    }

    /** The members in a group's last known view that are pods, by the pod's UID, in join order. */
    public SequencedMap<UUID, MirroredMember> podMembers(GroupKey group) {
        SequencedMap<UUID, MirroredMember> members = new LinkedHashMap<>();
        follower.read(groups -> {
            groups.forEachMember(group, member -> member.podUid().ifPresent(uid -> members.put(uid, member)));
            return true;
        });
        return members;
    }

    /**
     * @param listener called with each group whose view may have changed, on the follower's thread, which it must not
     *     block
     */
    public void addViewListener(Consumer<GroupKey> listener) {
        viewListeners.add(listener);
    }

    public void removeViewListener(Consumer<GroupKey> listener) {
        viewListeners.remove(listener);
    }

    // ---- changes at the nodes

    private final class FollowerListener implements ClusterFollower.Listener {
        @Override
        public void onViewsChanged(Collection<GroupKey> groups) {
            for (GroupKey key : groups) {
                statuses.markChanged(key);
                labels.markChanged(key);
                if (cache.hasTrials(key)) {
                    trials.markChanged(key);
                }
                if (policyTask.onViewChanged(
                        key,
                        follower.read(known -> known.summary(key, 0))
                                .filter(summary -> summary.members() > 0)
                                .isPresent())) {
                    policies.markChanged(key);
                }
                cache.group(key).filter(object -> object.cluster().equals(Optional.of(cluster.key()))).stream()
                        .flatMap(GroupObject::services)
                        .forEach(slices::markChanged);
                viewListeners.forEach(listener -> listener.accept(key));
            }
        }

        @Override
        public void onDeparted(GroupKey group, long view, List<Departure> departures) {
            memberHealth.onDeparted(group, departures);
            if (removalTask.onDeparted(group, view, departures)) {
                removals.markChanged(group);
            }
        }

        @Override
        public void onConnectionChanged(boolean connected) {
            reachability.onConnectionChanged(connected, System.nanoTime());
        }
    }

    private void onStatusChanged(GroupKey key) {
        statuses.markChanged(key);
    }

    private void onStatusWritten(GroupObject before, GroupStatus status) {
        if (leaderEventTask.onStatusWritten(before, status)) {
            leaderEvents.markChanged(before.key());
        }
    }

    // ---- on the scheduler's thread

    /**
     * Returns whether writes may start. Also marks everything for a check when all groups become known, and when the
     * nodes are lost or come back.
     */
    private boolean prepareRound() {
        if (!cache.hasSynced()) {
            return false;
        }
        Reachability now = reachability.at(System.nanoTime());
        boolean nowComplete = complete || knowsAllGroups();
        boolean all =
                !begun || nowComplete != complete || (now != lastReachability && lastReachability == Reachability.LOST);
        if (now == Reachability.CONNECTED && lastReachability != Reachability.CONNECTED) {
            policies.retryAll();
        }
        if (now == Reachability.CONNECTED && lastReachability == Reachability.LOST) {
            policyTask.invalidateAll();
        }
        if (all || (now != lastReachability && now == Reachability.LOST)) {
            refreshAll();
        }
        begun = true;
        complete = nowComplete;
        lastReachability = now;
        return true;
    }

    private void refreshAll() {
        changes.refresh(key -> true);
    }

    /** Stops writing, and waits briefly for writes in progress. Keeps what was written. */
    @Override
    public void close() {
        follower.close();
        sliceTask.close();
        scheduler.close();
        changes.close();
        statusTask.withdrawConflicts();
        metrics.close();
    }
}
