package io.groupmembership.membership.detection;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Disconnection;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.protocol.heartbeat.Availability;
import io.groupmembership.protocol.heartbeat.RunningWork;
import io.groupmembership.protocol.lease.GrantedLease;
import io.groupmembership.protocol.lease.NodeLease;
import io.groupmembership.protocol.lease.OwnState;
import io.groupmembership.protocol.lease.SeatHeartbeats;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Monitors all members that are assigned to one node. It gets the changes of the replicated state and the messages from
 * the network, and decides what to send.
 *
 * <p>The rules beyond those of a single {@link MemberMonitor}:
 *
 * <ul>
 *   <li>Without a lease of its own, the node does not ping, confirm or suspect, because other nodes may have taken over
 *       its members.
 *   <li>If it begins to monitor a member in an epoch that is not its first, or after it installed a snapshot, another
 *       node may have confirmed the member until now. Silence does not count against it before that lease has surely
 *       expired.
 *   <li>On a missed round, the other nodes are asked to probe the member. If one of them reaches it, and this node's
 *       next ping is not answered either, that node becomes the monitor.
 *   <li>A node that may be at fault itself, because it was late or because of {@link SilentMemberSet}, suspects only
 *       members that every other live node has failed to reach, or that have been silent for three leases. The same
 *       applies to members that can't be fenced.
 *   <li>A node stops confirming a member that it suspects. The suspicion is resent until its outcome is applied, and
 *       can only be withdrawn by committing a new epoch.
 *   <li>A member on this node's machine goes to another node: see {@link MonitorAntiAffinity}.
 *   <li>A member that answers, but can't do its work, may lose its lease: see {@link DisconnectionTracker}.
 *   <li>An idle member hears of a change of its state at once: see {@link ChangeNotification}.
 * </ul>
 *
 * <p>For a member with three seats, the first two rules apply to each seat, and {@link SeatSilenceDetector} and
 * {@link SeatRelocator} replace the others.
 *
 * <p>Not thread-safe.
 */
public class NodeMonitor {
    /** Creates the leases, and the rule for seats; tests replace them. */
    public interface LeaseFactory {
        LeaseFactory DEFAULT = new LeaseFactory() {};

        /** Creates the lease of a member that no node can have confirmed yet. */
        default GrantedLease fresh() {
            return new GrantedLease();
        }

        default GrantedLease takenOver(long nowNanos, long longestNanos, ClusterTiming timing) {
            return new GrantedLease(nowNanos, timing.nodeLeaseNanos(), longestNanos, timing.drift());
        }

        default NodeLease ofNode(ClusterTiming timing) {
            return new NodeLease(timing.nodeLeaseNanos());
        }

        default SeatSilenceDetector ofSeats() {
            return new SeatSilenceDetector();
        }
    }

    /**
     * The result of {@link #onAck} for an ack that does not count, because it has another epoch, is out of order or is
     * too slow.
     */
    public static final long IGNORED = -1;

    private final String nodeId;
    private final ClusterTiming timing;
    private final LeaseFactory leases;
    private final MonitorActions actions;
    private final ToLongFunction<MonitoredMember> phase;
    private final NodeLease nodeLease;
    private final Map<Long, MemberMonitor> monitors = new HashMap<>();
    private final GroupIndex byGroup = new GroupIndex();
    private final Queue<Map.Entry<GroupKey, GroupPolicy>> newPolicies = new ArrayDeque<>();
    private final OldPolicyLeases oldLeases = new OldPolicyLeases();
    private final SilentMemberSet silent = new SilentMemberSet();
    private final LivePeers peers;
    private final SeatSilenceDetector seats;
    private final SeatRelocator relocator = new SeatRelocator();
    private final MonitorAntiAffinity antiAffinity;
    private int singleSeatCount;

    /** The monitors of one group that have yet to get {@link #awaitedPolicy}. */
    private Iterator<MemberMonitor> awaitingPolicy = Collections.emptyIterator();

    private GroupPolicy awaitedPolicy = GroupPolicy.DEFAULT;

    /**
     * Creates the monitor of one node.
     *
     * @param phase a random time of less than the interval, in nanoseconds, until the first round
     */
    public NodeMonitor(
            String nodeId,
            ClusterTiming timing,
            LeaseFactory leases,
            MonitorActions actions,
            ToLongFunction<MonitoredMember> phase) {
        this.nodeId = nodeId;
        this.peers = new LivePeers(nodeId);
        this.seats = leases.ofSeats();
        this.antiAffinity = new MonitorAntiAffinity(nodeId);
        this.timing = timing;
        this.leases = leases;
        this.actions = actions;
        this.phase = phase;
        this.nodeLease = leases.ofNode(timing);
    }

    // ---- this node's own lease

    /** Records the nonce of a beat that this node sends to the leader. */
    public void onBeatSent(long nonce, long nowNanos) {
        nodeLease.make(nonce, nowNanos);
    }

    /** Renews this node's lease, because one of its beats was applied. */
    public void onBeatApplied(long nonce) {
        nodeLease.applied(nonce);
    }

    public boolean isLeaseHeld(long nowNanos) {
        return nodeLease.isHeld(nowNanos);
    }

    // ---- changes of the state

    /**
     * Updates the known live nodes.
     *
     * @param live all live nodes, with or without this one
     */
    public void setNodes(List<NodeRecord> live) {
        peers.set(live.stream().map(NodeRecord::nodeId).toList());
        antiAffinity.setLiveNodes(live);
        relocator.setLiveNodes(live);
    }

    /**
     * Starts or updates the monitoring of a member, at one seat or several. A new assignment epoch gets a new
     * {@link MemberMonitor}. In the same epoch the policy and the revocation are updated, and an older epoch is
     * ignored.
     *
     * @return the member's monitor, if a new one was created
     */
    public Optional<MemberMonitor> onAssigned(MonitoredMember member, long nowNanos) {
        for (int seat = 0; seat <= SeatHeartbeats.LAST_SEAT; seat++) {
            MonitoredMember held = member.atSeat(seat);
            if (held == null) {
                end(member.incarnation(), seat);
            } else if (seat != member.seat()) {
                var _ = assignSeat(held, nowNanos);
            }
        }
        return assignSeat(member, nowNanos);
    }

    private Optional<MemberMonitor> assignSeat(MonitoredMember member, long nowNanos) {
        MemberMonitor before = find(member.incarnation(), member.seat());
        if (before != null && before.epoch() >= member.assignmentEpoch()) {
            if (before.epoch() == member.assignmentEpoch()) {
                update(before, member, nowNanos);
            }
            return Optional.empty();
        }
        if (before != null) {
            end(before);
        }
        boolean first = member.assignmentEpoch() == 1;
        return Optional.of(begin(member, nowNanos, first ? leases.fresh() : takenOver(member, nowNanos)));
    }

    private GrantedLease takenOver(MonitoredMember member, long nowNanos) {
        return leases.takenOver(nowNanos, oldLeases.remainingNanos(member, nowNanos), timing);
    }

    private MemberMonitor begin(MonitoredMember member, long nowNanos, GrantedLease lease) {
        MemberMonitor monitor = actions.createMonitor(member, lease, nowNanos, nowNanos + phase.applyAsLong(member));
        monitors.put(key(monitor.incarnation(), monitor.seat()), monitor);
        byGroup.add(monitor);
        singleSeatCount += monitor.isOneOfThree() ? 0 : 1;
        actions.reschedule(monitor);
        return monitor;
    }

    private void update(MemberMonitor monitor, MonitoredMember member, long nowNanos) {
        if (!monitor.policy().equals(member.policy())) {
            setPolicy(monitor, member.policy());
        }
        monitor.setSeats(member.member().seats());
        updateFingerprint(monitor, member.fingerprint(), nowNanos);
        Member.Revocation revocation = member.member().revocation();
        if (revocation != null) {
            monitor.revoke(revocation.reason(), nowNanos);
            actions.reschedule(monitor);
        }
    }

    /**
     * Sets the fingerprint for a member's pings. If the member was removed, call this before {@link #stopMonitoring}.
     */
    public void updateFingerprint(long incarnation, long fingerprint, long nowNanos) {
        for (int seat = 0; seat <= SeatHeartbeats.LAST_SEAT; seat++) {
            MemberMonitor monitor = find(incarnation, seat);
            if (monitor != null) {
                updateFingerprint(monitor, fingerprint, nowNanos);
            }
        }
    }

    private void updateFingerprint(MemberMonitor monitor, long fingerprint, long nowNanos) {
        long before = monitor.fingerprint();
        if (before == OwnState.NEEDS_STREAM && fingerprint == OwnState.REMOVED) {
            // the notification that it needs its stream may still be unanswered, and must go on
            return;
        }
        monitor.setFingerprint(fingerprint);
        if (before != fingerprint && before != OwnState.NEEDS_STREAM) {
            actions.notifyChange(monitor, new ChangeNotification(monitor, nodeLease, nowNanos));
        }
    }

    /** Stops monitoring a member that was removed or has moved to another node. */
    public void stopMonitoring(long incarnation) {
        for (int seat = 0; seat <= SeatHeartbeats.LAST_SEAT; seat++) {
            end(incarnation, seat);
        }
    }

    private void end(long incarnation, int seat) {
        MemberMonitor monitor = find(incarnation, seat);
        if (monitor != null) {
            end(monitor);
        }
    }

    private void end(MemberMonitor monitor) {
        monitors.remove(key(monitor.incarnation(), monitor.seat()));
        byGroup.remove(monitor);
        singleSeatCount -= monitor.isOneOfThree() ? 0 : 1;
        seats.forget(monitor);
        silent.remove(monitor);
        actions.onEnded(monitor);
    }

    /** Records a group's new policy. Its members get it from {@link #applyPolicies}. */
    public void onPolicyChanged(GroupKey group, GroupPolicy policy, long nowNanos) {
        oldLeases.onPolicyChanged(group, nowNanos);
        newPolicies.add(Map.entry(group, policy));
    }

    /**
     * Gives the new policies to the members. Don't start or stop monitors between the calls.
     *
     * @param maxSteps the limit on groups and members to handle now
     * @return whether some are left for the next call
     */
    public boolean applyPolicies(int maxSteps) {
        for (int done = 0; done < maxSteps; done++) {
            if (awaitingPolicy.hasNext()) {
                setPolicy(awaitingPolicy.next(), awaitedPolicy);
            } else if (newPolicies.isEmpty()) {
                return false;
            } else {
                Map.Entry<GroupKey, GroupPolicy> next = newPolicies.remove();
                awaitingPolicy = byGroup.of(next.getKey());
                awaitedPolicy = next.getValue();
            }
        }
        return awaitingPolicy.hasNext() || !newPolicies.isEmpty();
    }

    private void setPolicy(MemberMonitor monitor, GroupPolicy policy) {
        monitor.setPolicy(policy);
        actions.reschedule(monitor);
    }

    /**
     * Matches the monitors to a state that came from another node's snapshot, where the changes in between are unknown.
     * Monitors in the current epoch continue, and others are stopped or started as needed.
     */
    public void reconcile(Collection<MonitoredMember> members, long nowNanos) {
        oldLeases.begin(nowNanos);
        Map<Long, MonitoredMember> wanted = LinkedHashMap.newLinkedHashMap(members.size());
        for (MonitoredMember member : members) {
            for (int seat : member.member().seatNumbers()) {
                MonitoredMember held = member.atSeat(seat);
                if (held != null) {
                    wanted.put(key(member.incarnation(), seat), held);
                }
            }
        }
        for (MemberMonitor monitor : List.copyOf(monitors.values())) {
            MonitoredMember member = wanted.get(key(monitor.incarnation(), monitor.seat()));
            if (member == null || member.assignmentEpoch() != monitor.epoch()) {
                end(monitor);
            }
        }
        for (MonitoredMember member : wanted.values()) {
            MemberMonitor monitor = find(member.incarnation(), member.seat());
            if (monitor == null) {
                begin(member, nowNanos, takenOver(member, nowNanos));
            } else {
                update(monitor, member, nowNanos);
            }
        }
    }

    /** Packs both numbers into one map key. They can't overlap, because incarnations are below 2^53. */
    private static long key(long incarnation, int seat) {
        return incarnation | ((long) seat << 60);
    }

    public @Nullable MemberMonitor find(long incarnation, int seat) {
        return monitors.get(key(incarnation, seat));
    }

    /** Returns the monitor of a member that has a single seat, or null. */
    public @Nullable MemberMonitor find(long incarnation) {
        return find(incarnation, SeatHeartbeats.ONLY_SEAT);
    }

    public Collection<MemberMonitor> monitors() {
        return monitors.values();
    }

    /** Returns the number of members of each group that have missed a round but are not suspected yet. */
    public Map<GroupKey, Integer> missingByGroup() {
        return silent.byGroup();
    }

    // ---- heartbeats

    /**
     * Handles the steps that are due for a member.
     *
     * @param unread whether acks may have come in that were not read yet
     */
    public void tick(MemberMonitor monitor, long nowNanos, boolean unread) {
        if (!isLeaseHeld(nowNanos)) {
            silent.remove(monitor);
            seats.forget(monitor);
            monitor.idle(nowNanos);
            return;
        }
        int dueActions = monitor.tick(nowNanos, unread);
        if ((dueActions & MemberMonitor.ROUND_MISSED) != 0) {
            actions.onRoundMissed(monitor);
            if (!monitor.isOneOfThree()) {
                silent.add(monitor);
                actions.requestPeerProbes(monitor);
            }
        }
        if ((dueActions & MemberMonitor.PING) != 0) {
            actions.ping(monitor, monitor.pingSequence(nowNanos));
        }
        if (monitor.isOneOfThree()) {
            seats.onTick(monitor, dueActions, nowNanos).ifPresent(state -> actions.report(monitor, state));
            relocator.onTick(monitor, dueActions, actions, nowNanos);
        } else {
            decide(monitor, dueActions, nowNanos);
        }
    }

    private void decide(MemberMonitor monitor, int dueActions, long nowNanos) {
        boolean over = (dueActions & MemberMonitor.LEASE_EXPIRED) != 0;
        if (monitor.isRevoked() || monitor.ignoresAcks(nowNanos)) {
            if (over) {
                suspect(monitor, nowNanos);
            }
            return;
        }
        if (monitor.isRetracted()) {
            actions.assign(monitor, nodeId);
            return;
        }
        Optional<String> reached = peers.firstToReach(monitor.peerResults());
        if (reached.isPresent() && (over || monitor.isRetry())) {
            actions.assign(monitor, reached.get());
        } else if (over && (monitor.isSuspected() || !mayBeOwnFault(monitor) || monitor.isLongExpired(nowNanos))) {
            suspect(monitor, nowNanos);
        }
    }

    /**
     * Returns whether this node, or its network path to the member, may cause the silence, and no other node can tell.
     */
    private boolean mayBeOwnFault(MemberMonitor monitor) {
        if (!monitor.provesSilence()) {
            return peers.isEmpty() || !peers.allFailed(monitor.peerResults());
        }
        return (silent.suggestsOwnFault(singleSeatCount) || !monitor.hasLease())
                && !peers.allFailed(monitor.peerResults());
    }

    private void suspect(MemberMonitor monitor, long nowNanos) {
        monitor.suspect(nowNanos);
        actions.suspect(monitor, monitor.reason());
    }

    /** Records the availability that an ack reports. Call this before {@link #onAck}. */
    public void onAvailability(
            MemberMonitor monitor,
            Availability availability,
            RunningWork work,
            int epoch,
            long ackSequence,
            long nowNanos) {
        if (monitor.onAvailability(availability, epoch, ackSequence, nowNanos)) {
            actions.onDisconnected(monitor, new Disconnection(availability, work));
        }
    }

    /** Records that another member could do the work of this disconnected one. */
    public void markReplaceable(long incarnation, long nowNanos) {
        for (int seat = 0; seat <= SeatHeartbeats.LAST_SEAT; seat++) {
            MemberMonitor monitor = find(incarnation, seat);
            if (monitor != null) {
                monitor.markReplaceable(nowNanos);
            }
        }
    }

    /**
     * Handles an authenticated ack.
     *
     * @param ackSequence the member's number for it
     * @param pingSequence the sequence of the ping that it answers; 0 if it names none
     * @return the lease in nanoseconds if the ack must be confirmed, 0 if it counts but must not be confirmed, or
     *     {@link #IGNORED} if it has no effect
     */
    public long onAck(MemberMonitor monitor, int epoch, long ackSequence, long pingSequence, long nowNanos) {
        if (!monitor.acceptAck(epoch, ackSequence, pingSequence, nowNanos)) {
            return IGNORED;
        }
        silent.remove(monitor);
        long leaseNanos = monitor.grant(nowNanos, isLeaseHeld(nowNanos));
        if (leaseNanos == 0 && monitor.isSuspected() && !monitor.isRevoked()) {
            monitor.retract(nowNanos);
            actions.reschedule(monitor);
        }
        if (monitor.isOneOfThree()) {
            seats.onAck(monitor, nowNanos);
        } else if (leaseNanos > 0) {
            antiAffinity.chooseOtherMonitor(monitor, nowNanos).ifPresent(other -> actions.assign(monitor, other));
        }
        return leaseNanos;
    }

    /** Another node has probed a member. */
    public void onProbeResult(long incarnation, int epoch, String by, boolean reached, long nowNanos) {
        MemberMonitor monitor = find(incarnation);
        if (monitor != null && monitor.epoch() == epoch && silent.contains(monitor)) {
            monitor.peerResults().add(by, reached, nowNanos);
        }
        // a probe result names no seat, and a seat's epoch may be older than the member's
        for (int number : Member.THREE_SEATS) {
            MemberMonitor seat = find(incarnation, number);
            if (seat != null && seat.missedRounds() > 0) {
                seat.peerResults().add(by, reached, nowNanos);
            }
        }
    }

    // ---- evidence

    /** Returns the removal that this node requests from the leader. */
    public static Command.Removal removal(MemberMonitor monitor, Evidence evidence) {
        MonitoredMember member = monitor.member();
        return new Command.Removal(
                member.group(), member.memberId(), member.incarnation(), monitor.epoch(), monitor.reason(), evidence);
    }

    /** Returns the request to other nodes to probe the member. */
    public static PeerMessage.ProbeRequest probeRequest(MemberMonitor monitor) {
        MonitoredMember member = monitor.member();
        return new PeerMessage.ProbeRequest(member.group(), member.memberId(), member.incarnation(), monitor.epoch());
    }

    /** Returns the request to give one of three seats to another node. */
    public static Command.SeatMove seatMove(MemberMonitor monitor, String to) {
        MonitoredMember member = monitor.member();
        return new Command.SeatMove(
                member.group(), member.memberId(), member.incarnation(), monitor.seat(), monitor.epoch(), to);
    }

    public Evidence evidence(MemberMonitor monitor, long nowNanos, Map<String, Long> health) {
        return new MonitorEvidence(nodeId, monitors.size(), silent.size()).of(monitor, nowNanos, health);
    }
}
