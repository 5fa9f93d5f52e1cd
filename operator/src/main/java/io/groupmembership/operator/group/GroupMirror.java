package io.groupmembership.operator.group;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.GroupStatus;
import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.group.GroupFacts.Reach;
import io.groupmembership.operator.group.follow.ClusterFollower;
import io.groupmembership.operator.group.follow.Departure;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.follow.MirroredGroups;
import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.group.slice.ServiceInfo.ServiceKey;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.node.AnyNode;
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
 * events about leaders and removals, the labels of leaders' pods, shards, who is silent, and trials.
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
    private static final WorkQueue.Limits SILENCES = new WorkQueue.Limits(Duration.ofSeconds(2), 1);
    private static final WorkQueue.Limits LABELS = new WorkQueue.Limits(Duration.ofMillis(200), 4);
    private static final WorkQueue.Limits TRIALS = new WorkQueue.Limits(Duration.ofMillis(300), 4);
    private static final int SLICE_TURNS_A_SECOND = 20;
    /** Most checks find the same leader as before, and write nothing. */
    private static final int LEADER_TURNS_A_SECOND = 200;

    private static final int POLICIES_A_SECOND = 50;

    private final MirroredCluster cluster;
    private final GroupObjects objects;
    private final ClusterFollower follower;
    private final MirrorReach reach = new MirrorReach(System.nanoTime());
    private final MirrorMetrics metrics;
    private final WriteScheduler scheduler;
    private final NodeApi api;
    private final PolicyWork policyWork;
    private final SliceWork sliceWork;
    private final StatusWork statusWork;
    private final SliceWork.Queues slices;
    private final WriteScheduler.Queue<GroupKey> policies;
    private final WriteScheduler.Queue<GroupKey> statuses;
    private final WriteScheduler.Queue<GroupKey> removals;
    private final WriteScheduler.Queue<GroupKey> labels;
    private final WriteScheduler.Queue<GroupKey> trials;
    private final WriteScheduler.Queue<GroupKey> leaderEvents;
    private final RemovalWork removalWork;
    private final LeaderWork leaderWork;
    private final Silences silences;
    private final List<Consumer<GroupKey>> viewListeners = new CopyOnWriteArrayList<>();
    private final ObjectChanges changes;

    // used only on the scheduler's thread
    private Reach lastReach = Reach.INTERRUPTED;
    private boolean begun;
    private boolean complete;

    /**
     * @param resource the cluster as it is now; {@link #update} reports later changes
     * @param nodes base URLs of its nodes (<code>http://10.1.2.3:7700</code>), asked before each connection
     * @param http the client for the nodes; this class does not close it
     * @param objects shared by all mirrors of the operator; must be started
     */
    public GroupMirror(
            GroupMembershipCluster resource,
            Supplier<List<URI>> nodes,
            HttpClient http,
            GroupObjects objects,
            KubernetesClient kubernetes,
            EventWriter events,
            MeterRegistry meters,
            InstantSource clock) {
        this.cluster = new MirroredCluster(resource);
        this.objects = objects;
        this.metrics = new MirrorMetrics(meters, cluster.key());
        this.follower = new ClusterFollower(cluster.key().toString(), nodes, http, new Follow());
        this.scheduler = new WriteScheduler("gm-mirror-" + cluster.key(), this::look);
        this.api = new NodeApi(new AnyNode(http, nodes, NodeApi.MAX_BYTES));
        this.policyWork = new PolicyWork(cluster, objects, api, metrics, this::statusChanged);
        ShardWork shardWork = new ShardWork(cluster, objects, api, this::statusChanged);
        this.removalWork = new RemovalWork(cluster, objects, api, events);
        this.leaderWork = new LeaderWork(objects, api, events);
        this.silences = new Silences(objects, api, this::statusChanged);
        this.sliceWork =
                new SliceWork(cluster, objects, follower, new SliceWriter(kubernetes), metrics, this::statusChanged);
        this.statusWork = new StatusWork(
                cluster,
                objects,
                follower,
                () -> reach.at(System.nanoTime()),
                policyWork,
                shardWork,
                sliceWork,
                silences,
                new GroupWriter(kubernetes),
                this::statusWritten,
                metrics,
                clock);
        WriteScheduler.Queue<ServiceKey> leaders = scheduler.queue(
                "leader-slices", new WorkQueue<>(new WriteWindow(LEADER_TURNS_A_SECOND), SLICES), sliceWork);
        WriteScheduler.Queue<ServiceKey> members =
                scheduler.queue("slices", new WorkQueue<>(new WriteWindow(SLICE_TURNS_A_SECOND), SLICES), sliceWork);
        this.slices = new SliceWork.Queues(objects, leaders, members);
        this.policies =
                scheduler.queue("policy", new WorkQueue<>(new WriteWindow(POLICIES_A_SECOND), POLICIES), policyWork);
        this.statuses = scheduler.queue("group", new WorkQueue<>(objects.statusWrites(), STATUSES), statusWork);
        this.leaderEvents =
                scheduler.queue("leader-event", new WorkQueue<>(objects.eventWrites(), LEADERS), leaderWork);
        this.removals = scheduler.queue("removal", new WorkQueue<>(objects.eventWrites(), REMOVALS), removalWork);
        LabelWork labelWork = new LabelWork(cluster.key(), objects, follower, kubernetes, metrics);
        this.labels = scheduler.queue("leader-label", new WorkQueue<>(objects.labelWrites(), LABELS), labelWork);
        WriteScheduler.Queue<GroupKey> shards =
                scheduler.queue("shards", new WorkQueue<>(new WriteWindow(POLICIES_A_SECOND), SHARDS), shardWork);
        scheduler
                .queue("silent", new WorkQueue<>(new WriteWindow(1), SILENCES), silences)
                .changed(cluster.key());
        WriteScheduler.Queue<GroupKey> heirs = scheduler.queue(
                "heir",
                new WorkQueue<>(objects.groupWrites(), LEADERS),
                new HeirWork(cluster, objects, api, new GroupWriter(kubernetes), events));
        TrialWork trialWork = new TrialWork(
                cluster.key(),
                objects,
                follower,
                silences,
                policyWork,
                api,
                new PodPatches(kubernetes),
                new GroupWriter(kubernetes),
                events,
                clock,
                new TrialWork.Memory());
        this.trials = scheduler.queue("trial", new WorkQueue<>(objects.groupWrites(), TRIALS), trialWork);
        this.changes = new ObjectChanges(
                cluster.key(),
                objects,
                follower,
                slices,
                policies,
                shards,
                heirs,
                statuses,
                labels,
                trials,
                policyWork,
                statusWork,
                labelWork,
                trialWork);
        metrics.waiting("leader-slices", leaders::waiting);
        metrics.waiting("slices", members::waiting);
        metrics.waiting("policy", policies::waiting);
        metrics.waiting("group", statuses::waiting);
        metrics.waiting("leader-label", labels::waiting);
        metrics.gauge("gm.mirror.unmirrored", "Groups with members but without an object", statusWork::notMirrored);
        metrics.gauge("gm.mirror.connected", "1 if a node serves its events", () -> follower.isConnected() ? 1 : 0);
        metrics.reconnects(follower::reconnects);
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
    public void namespacesUse(List<Namespaces.Usage> usage) {
        Set<String> changed = cluster.update(usage);
        objects.groups()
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
        return objects.podsOf(group);
    }

    /** How many groups have members, and how many members there are; empty until the nodes have been read. */
    public Optional<MirroredGroups.Counts> counts() {
        return follower.read(groups -> groups.isComplete() ? Optional.of(groups.counts()) : Optional.empty());
    }

    /** Asks the nodes, because a group can have shards that its object does not name. */
    public boolean hasShards(GroupKey group) throws IOException, InterruptedException {
        return api.hasShards(group);
    }

    /** Asks the nodes for the group's leader, and for the member that is this pod. The mirror may be behind. */
    public Optional<View> latestViewOf(GroupKey group, UUID pod) throws IOException, InterruptedException {
        return api.viewOf(group, pod);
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

    private final class Follow implements ClusterFollower.Listener {
        @Override
        public void changed(Collection<GroupKey> groups) {
            for (GroupKey key : groups) {
                statuses.changed(key);
                labels.changed(key);
                if (objects.hasTrials(key)) {
                    trials.changed(key);
                }
                if (policyWork.viewChanged(
                        key,
                        follower.read(known -> known.summary(key, 0))
                                .filter(summary -> summary.members() > 0)
                                .isPresent())) {
                    policies.changed(key);
                }
                objects.group(key).filter(object -> object.cluster().equals(Optional.of(cluster.key()))).stream()
                        .flatMap(GroupObject::services)
                        .forEach(slices::changed);
                viewListeners.forEach(listener -> listener.accept(key));
            }
        }

        @Override
        public void departed(GroupKey group, long view, List<Departure> departures) {
            silences.departed(group, departures);
            if (removalWork.departed(group, view, departures)) {
                removals.changed(group);
            }
        }

        @Override
        public void connection(boolean connected) {
            reach.connection(connected, System.nanoTime());
        }
    }

    private void statusChanged(GroupKey key) {
        statuses.changed(key);
    }

    private void statusWritten(GroupObject before, GroupStatus status) {
        if (leaderWork.written(before, status)) {
            leaderEvents.changed(before.key());
        }
    }

    // ---- on the scheduler's thread

    /**
     * Returns whether writes may start. Also marks everything for a check when all groups become known, and when the
     * nodes are lost or come back.
     */
    private boolean look() {
        if (!objects.hasSynced()) {
            return false;
        }
        Reach now = reach.at(System.nanoTime());
        boolean nowComplete = complete || knowsAllGroups();
        boolean all = !begun || nowComplete != complete || (now != lastReach && lastReach == Reach.LOST);
        if (now == Reach.CONNECTED && lastReach != Reach.CONNECTED) {
            policies.retryAll();
        }
        if (now == Reach.CONNECTED && lastReach == Reach.LOST) {
            policyWork.forget();
        }
        if (all || (now != lastReach && now == Reach.LOST)) {
            refreshAll();
        }
        begun = true;
        complete = nowComplete;
        lastReach = now;
        return true;
    }

    private void refreshAll() {
        changes.refresh(key -> true);
    }

    /** Stops writing, and waits briefly for writes in progress. Keeps what was written. */
    @Override
    public void close() {
        follower.close();
        sliceWork.close();
        scheduler.close();
        changes.close();
        statusWork.withdraw();
        metrics.close();
    }
}
