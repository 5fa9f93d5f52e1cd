package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.EventBuffer;
import io.groupmembership.membership.EventSink;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.LogEntry;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.ViewChange;
import io.groupmembership.membership.detection.MemberMonitor;
import io.groupmembership.membership.detection.MonitorAssignments;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.membership.detection.NodeFlapHistory;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.membership.state.RestoreLeaseWait;
import io.groupmembership.membership.state.SimulatedState;
import io.groupmembership.protocol.Machine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** One node of the cluster: the rules of production, and around them what stands for sockets, timers and Raft. */
final class Node extends Actor implements EventSink {
    /** How long it may take to read its own log. */
    private static final long SLOW_START_NANOS = 2 * World.SECOND;

    final String nodeId;
    private final Simulation simulation;
    private final World world;
    MembershipState state;
    NodeHeartbeats heartbeats;
    NodeAvailability availability;
    NodeFlapHistory flapHistory = new NodeFlapHistory();
    final List<ViewStream> streams = new ArrayList<>();
    int appliedTo = -1;

    /** How long this node takes until it applies what it has got. */
    long lagNanos = World.MILLI;

    /** Up to where it has the log itself, on its disk. */
    private int receivedTo = -1;

    private MonitorAssignments assignments;
    private RestoreLeaseWait restoreWait = new RestoreLeaseWait(0);
    private long bootId;
    private long beats;
    private @Nullable RaftLeaderRole leaderRole;
    private byte @Nullable [] disk;
    private int diskTo = -1;

    Node(Simulation simulation, int place, Clock clock) {
        super(place, clock);
        this.simulation = simulation;
        this.world = simulation.world;
        this.nodeId = "node-" + place;
        this.state = SimulatedState.create(simulation.cluster, simulation.parts);
        this.heartbeats = new NodeHeartbeats(simulation, this);
        this.assignments = new MonitorAssignments(nodeId, this::read, heartbeats.loop);
        this.availability = new NodeAvailability(simulation, this);
    }

    @Override
    String name() {
        return nodeId;
    }

    static Machine machine(int place) {
        return new Machine(1 + place);
    }

    long clockNow() {
        return clock.at(world.now());
    }

    void start() {
        alive = true;
        bootId = machine(place).bootId(world.random.nextLong());
        beats = 0;
        restoreWait = simulation.parts.restoreWait(clockNow());
        leaderRole = null;
        flapHistory = new NodeFlapHistory();
        heartbeats = new NodeHeartbeats(simulation, this);
        assignments = new MonitorAssignments(nodeId, this::read, heartbeats.loop);
        availability = new NodeAvailability(simulation, this);
        world.timer(this, world.now() + world.between(0, 100 * World.MILLI), this::beat);
        world.timer(this, world.now() + world.between(0, 100 * World.MILLI), this::lead);
        world.timer(this, world.now() + world.between(0, SLOW_START_NANOS), this::fetch);
    }

    /** The process ends. With its memory goes the state, but for what is on the disk. */
    void crash(boolean losesDisk) {
        die();
        streams.forEach(ViewStream::onNodeEnded);
        streams.clear();
        if (simulation.log.leader == place) {
            simulation.log.leader = -1;
        }
        if (losesDisk) {
            disk = null;
            diskTo = -1;
            receivedTo = -1;
        }
    }

    void restart() {
        if (disk == null && simulation.restored.isPresent()) {
            disk = SimulatedState.snapshot(simulation.restored.get());
            diskTo = (int) simulation.restored.get().appliedIndex();
            receivedTo = diskTo;
        }
        byte[] saved = disk;
        state = saved == null
                ? SimulatedState.create(simulation.cluster, simulation.parts)
                : SimulatedState.restore(saved, simulation.cluster, simulation.parts);
        appliedTo = diskTo;
        start();
        if (saved != null) {
            onStateReplaced();
        }
    }

    void save() {
        disk = SimulatedState.snapshot(state);
        diskTo = appliedTo;
    }

    // ---- the log

    int receivedTo() {
        return receivedTo;
    }

    /** Whether a read's barrier would pass now. */
    boolean isUpToDate() {
        return canFetch() && appliedTo >= simulation.log.size() - 2 && servesClients();
    }

    private boolean servesClients() {
        return state.recoveryEpoch() >= simulation.recoveryEpoch;
    }

    /** Whether it proposes a client's request, and does not answer with 503. */
    boolean accepts(Command command) {
        boolean tooEarly = command instanceof Command.Join
                && simulation.parts.waitsForEarlierLeases()
                && restoreWait.remainingNanos(state, clockNow()) > 0;
        return servesClients() && !tooEarly;
    }

    boolean sendsFingerprints() {
        return simulation.plan.hasIdleMembers();
    }

    private <T> T read(Function<MembershipState, T> reader) {
        return reader.apply(state);
    }

    private void notifyStreams(LongPredicate incarnations) {
        streams.stream().filter(stream -> incarnations.test(stream.incarnation)).forEach(ViewStream::onOwnStateChanged);
    }

    private void flushStreams() {
        if (!streams.isEmpty()) {
            world.timer(this, world.now(), () -> streams.forEach(ViewStream::flush));
        }
    }

    private boolean canFetch() {
        int leader = simulation.log.leader;
        return leader >= 0
                && simulation.log.configured().contains(place)
                && (leader == place || world.reaches(leader, place));
    }

    /** Takes what is agreed on, as far as it can be had, and applies what is due. */
    void fetch() {
        if (canFetch()) {
            if (simulation.log.size() - receivedTo > Simulation.KEPT_ENTRIES) {
                installSnapshot();
            }
            receivedTo = simulation.log.size() - 1;
        }
        applyDue();
    }

    private void applyDue() {
        while (isRunning() && appliedTo < receivedTo) {
            int index = appliedTo + 1;
            long dueNanos = simulation.log.committedNanos(index) + lagNanos;
            if (dueNanos > world.now()) {
                world.timer(this, dueNanos, this::applyDue);
                return;
            }
            appliedTo = index;
            LogEntry entry = simulation.log.entry(index);
            EventBuffer events = new EventBuffer() {
                @Override
                public void onShardsChanged(GroupKey group, Set<Long> incarnations) {
                    // at once, because a later command may drain the member that got a shard
                    simulation.shardChecks.onShardsChanged(state, group, incarnations);
                    super.onShardsChanged(group, incarnations);
                }
            };
            Runnable checkReplay = simulation.replayCheck.before(state, entry, index);
            List<Result> results = state.apply(entry, index, events);
            checkReplay.run();
            events.replayTo(this);
            if (leaderRole != null) {
                leaderRole.onApplied(entry);
            }
            simulation.log.onApplied(index, results);
        }
    }

    private void installSnapshot() {
        Optional<Node> from = simulation.mostRecent().filter(node -> node.appliedTo > appliedTo);
        if (from.isPresent()) {
            state = SimulatedState.restore(
                    SimulatedState.snapshot(from.get().state), simulation.cluster, simulation.parts);
            appliedTo = from.get().appliedTo;
            receivedTo = Math.max(receivedTo, appliedTo);
            onStateReplaced();
        }
    }

    private void onStateReplaced() {
        assignments.onStateReplaced(state);
        reconcile();
    }

    private void reconcile() {
        if (leaderRole != null) {
            state.shardedGroups().forEach(leaderRole::onShardsChanged);
        }
        notifyStreams(_ -> true);
        flushStreams();
    }

    private List<MonitoredMember> members() {
        List<MonitoredMember> members = new ArrayList<>();
        state.node(nodeId)
                .ifPresent(me -> state.forEachMonitoredBy(
                        me.slot(),
                        (group, member) -> members.add(MonitoredMember.forSlot(
                                me.slot(), group.group(), member, state.policy(group.group()), group.view()))));
        return members;
    }

    /** The monitor watches just those that the state gives to this node, each under the epoch that the state says. */
    void checkMonitoredMembers() {
        heartbeats.loop.drain();
        List<MonitoredMember> members = members().stream()
                .flatMap(member -> member.member().seatNumbers().stream().map(member::atSeat))
                .filter(Objects::nonNull)
                .toList();
        if (heartbeats.monitor.monitors().size() != members.size()) {
            throw new Violation("completeness: " + nodeId + " watches "
                    + heartbeats.monitor.monitors().size() + " members, and is to watch " + members.size());
        }
        for (MonitoredMember member : members) {
            MemberMonitor memberMonitor = heartbeats.monitor.find(member.incarnation(), member.seat());
            if (memberMonitor == null || memberMonitor.epoch() != member.assignmentEpoch()) {
                throw new Violation(
                        "completeness: " + nodeId + " does not watch " + NodeHeartbeats.describe(member.member()));
            }
        }
    }

    // ---- what applying changes

    @Override
    public void onViewChanged(ViewChange change) {
        simulation.checks.onViewInstalled(this, change);
        assignments.onViewChanged(change);
        availability.onViewChanged(change);
    }

    @Override
    public void onOwnStateChanged(GroupKey group, Set<Long> incarnations, long position) {
        if (simulation.parts.notifiesOwnStateChanges()) {
            notifyStreams(incarnations::contains);
        }
        if (sendsFingerprints()) {
            if (state.nextInLine(group)
                    != state.standbys(group, 1).stream()
                            .mapToLong(Member::incarnation)
                            .sum()) {
                throw new Violation("next in line: the cache of " + nodeId + " is out of date");
            }
        }
        assignments.onOwnStateChanged(group, incarnations, position);
    }

    @Override
    public void onShardsChanged(GroupKey group, Set<Long> incarnations) {
        if (leaderRole != null) {
            leaderRole.onShardsChanged(group);
        }
    }

    @Override
    public void onRecovered() {
        assignments.onRecovered();
        reconcile();
    }

    @Override
    public void onAssigned(GroupKey group, Member member, GroupPolicy policy) {
        if (member.assignmentEpoch() > 1) {
            simulation.takeoverNanos = world.now();
        }
        if (state.node(nodeId).filter(me -> member.seatsAt(me.slot()) > 0).isPresent()) {
            world.trace(() -> nodeId + " monitors " + NodeHeartbeats.describe(member) + " " + member.seats());
        }
        assignments.onAssigned(group, member, simulation.parts.policyOfAssignment(policy, state.policy(group)));
    }

    @Override
    public void onRemoved(GroupKey group, Member member) {
        notifyStreams(incarnation -> incarnation == member.incarnation());
        assignments.onRemoved(group, member);
    }

    @Override
    public void onRevoked(GroupKey group, Member member, GroupPolicy policy) {
        simulation.checks.onRevoked(this, member, simulation.log.entry(appliedTo));
        assignments.onRevoked(group, member, policy);
    }

    @Override
    public void onPolicyChanged(GroupKey group, GroupPolicy policy) {
        assignments.onPolicyChanged(group, policy);
    }

    @Override
    public void onNodeChanged(NodeRecord node) {
        world.trace(() -> nodeId + " applies: " + node.nodeId() + (node.live() ? " live" : " down"));
        assignments.onNodeChanged(node);
    }

    @Override
    public void onBeatApplied(String ofNode, long nonce) {
        assignments.onBeatApplied(ofNode, nonce);
    }

    // ---- beats

    private void beat() {
        world.timer(this, world.now() + (long) (simulation.timing.tickMillis() * World.MILLI / 1.05), this::beat);
        if (state.node(nodeId).isEmpty()) {
            simulation.raft.propose(
                    this, new Command.NodeUp(nodeId, nodeId, nodeId, NodeRecord.hashKey(nodeId, nodeId, "simulated")));
            return;
        }
        if (servesClients()) {
            restoreWait.endCommand(state, clockNow()).ifPresent(end -> simulation.raft.propose(this, end));
        }
        long nonce = simulation.parts.nonce(world.random, beats++);
        heartbeats.monitor.onBeatSent(nonce, clockNow());
        Command.Beat beat = new Command.Beat(nodeId, bootId, nonce, appliedTo);
        Map<GroupKey, Integer> missing = heartbeats.monitor.missingByGroup();
        simulation.toLeader(this, leader -> leader.onBeat(beat, missing));
    }

    private void onBeat(Command.Beat beat, Map<GroupKey, Integer> missing) {
        if (leaderRole != null) {
            leaderRole.onBeat(beat, missing);
        }
    }

    // ---- leading

    /** It leads, or believes so: one that was deposed finds out late. */
    void setLeads(boolean now) {
        leaderRole = now ? new RaftLeaderRole(simulation, this) : null;
    }

    boolean leads() {
        return leaderRole != null;
    }

    private void lead() {
        world.timer(this, world.now() + 50 * World.MILLI, this::lead);
        if (canFetch() && appliedTo == simulation.log.size() - 1) {
            flapHistory.observe(state.nodes(), clockNow());
        }
        if (leaderRole != null) {
            leaderRole.tick();
        }
    }

    void onSuspicion(Command.Removal target) {
        if (leaderRole != null) {
            leaderRole.onSuspicion(target);
        }
    }

    void countVotes() {
        if (leaderRole != null) {
            leaderRole.countVotes();
        }
    }

    void onSeatReport(PeerMessage.SeatReport report) {
        if (leaderRole != null) {
            leaderRole.onSeatReport(report);
        }
    }

    /** The kubelet's word: the process of this incarnation has ended, nothing needs to be waited for. */
    void onContainerEnded(GroupKey group, String memberId, long incarnation) {
        state.member(group, memberId)
                .filter(member -> member.incarnation() == incarnation)
                .ifPresent(member -> simulation.raft.propose(
                        this,
                        new Command.Remove(List.of(new Command.Removal(
                                group,
                                memberId,
                                incarnation,
                                member.assignmentEpoch(),
                                LeaveReason.CRASHED,
                                Evidence.NONE)))));
    }
}
