package io.groupmembership.membership.detection;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.protocol.heartbeat.Availability;
import io.groupmembership.protocol.lease.GrantedLease;
import io.groupmembership.protocol.lease.NodeLease;
import io.groupmembership.protocol.lease.OwnState;
import io.groupmembership.protocol.lease.SeatHeartbeats;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * What one node does for the members that it monitors. It gets the changes of the replicated state and the messages
 * from the network, and decides what to send.
 *
 * <p>The rules beyond those of a single {@link MemberMonitor}:
 *
 * <ul>
 *   <li>Without a lease of its own, the node does not ping, confirm or suspect, because other nodes may have taken over
 *       its members.
 *   <li>If it begins to watch a member in an epoch that is not its first, or after it installed a snapshot, another
 *       node may have confirmed the member until now. Silence does not count against it before that lease has surely
 *       expired.
 *   <li>On a missed round, the other nodes are asked to probe the member. If one of them reaches it, and this node's
 *       next ping is not answered either, that node becomes the monitor.
 *   <li>A node that doubts itself, because it was late or because of {@link SilentMembers}, suspects only members that
 *       every other live node has failed to reach, or that have been silent for three leases. The same applies to
 *       members that can't be fenced.
 *   <li>A suspicion is a promise to stop confirming. It is repeated until its outcome is applied, and can only be
 *       withdrawn by committing a new epoch.
 *   <li>A member on this node's machine goes to another node: see {@link SharedMachine}.
 *   <li>A member that answers, but can't do its work, may lose its lease: see {@link Disconnection}.
 *   <li>An idle member hears of a change of its state at once: see {@link ChangeNotice}.
 * </ul>
 *
 * <p>For a member with three seats, the first two rules apply to each seat, and {@link SeatSilence} and
 * {@link SpareNodes} replace the others.
 *
 * <p>Not thread-safe.
 */
public class NodeMonitor {
    /** Creates the leases, and the rule for seats; tests replace them. */
    public interface Leases {
        Leases USUAL = new Leases() {};

        /** For a member that no node can have confirmed yet. */
        default GrantedLease fresh() {
            return new GrantedLease();
        }

        default GrantedLease takenOver(long nowNanos, long longestNanos, ClusterTiming timing) {
            return new GrantedLease(nowNanos, timing.nodeLeaseNanos(), longestNanos, timing.drift());
        }

        default NodeLease ofNode(ClusterTiming timing) {
            return new NodeLease(timing.nodeLeaseNanos());
        }

        default SeatSilence ofSeats() {
            return new SeatSilence();
        }
    }

    /** The result of {@link #acked} for an ack that does not count: of another epoch, overtaken or too slow. */
    public static final long STRAY = -1;

    private final String nodeId;
    private final ClusterTiming timing;
    private final Leases leases;
    private final MonitorActions actions;
    private final ToLongFunction<MonitoredMember> phase;
    private final NodeLease nodeLease;
    private final Map<Long, MemberMonitor> watches = new HashMap<>();
    private final FormerLeases former = new FormerLeases();
    private final SilentMembers silent = new SilentMembers();
    private final OtherNodes others;
    private final SeatSilence seats;
    private final SpareNodes spares = new SpareNodes();
    private final SharedMachine machine;
    private int onlySeats;

    /** @param phase a random time of less than the interval, in nanoseconds, until the first round */
    public NodeMonitor(
            String nodeId,
            ClusterTiming timing,
            Leases leases,
            MonitorActions actions,
            ToLongFunction<MonitoredMember> phase) {
        this.nodeId = nodeId;
        this.others = new OtherNodes(nodeId);
        this.seats = leases.ofSeats();
        this.machine = new SharedMachine(nodeId);
        this.timing = timing;
        this.leases = leases;
        this.actions = actions;
        this.phase = phase;
        this.nodeLease = leases.ofNode(timing);
    }

    // ---- this node's own lease

    /** Records the number that is sent to the leader with this node's beat. */
    public void beat(long nonce, long nowNanos) {
        nodeLease.make(nonce, nowNanos);
    }

    /** A beat of this node was applied. */
    public void ticked(long nonce) {
        nodeLease.applied(nonce);
    }

    public boolean isLeaseHeld(long nowNanos) {
        return nodeLease.isHeld(nowNanos);
    }

    // ---- changes of the state

    /** @param live all live nodes, with or without this one */
    public void setNodes(List<NodeRecord> live) {
        others.set(live.stream().map(NodeRecord::nodeId).toList());
        machine.set(live);
        spares.set(live);
    }

    /**
     * This node monitors the member, at one seat or several. A new assignment epoch starts a new watch; in the same one the policy and the
     * revocation may have changed, and an older one is ignored.
     *
     * @return the watch, if one has begun
     */
    public Optional<MemberMonitor> assigned(MonitoredMember member, long nowNanos) {
        for (int seat = 0; seat <= SeatHeartbeats.LAST_SEAT; seat++) {
            MonitoredMember held = member.at(seat);
            if (held == null) {
                end(member.incarnation(), seat);
            } else if (seat != member.seat()) {
                var _ = seated(held, nowNanos);
            }
        }
        return seated(member, nowNanos);
    }

    private Optional<MemberMonitor> seated(MonitoredMember member, long nowNanos) {
        MemberMonitor before = find(member.incarnation(), member.seat());
        if (before != null && before.epoch() >= member.assignmentEpoch()) {
            if (before.epoch() == member.assignmentEpoch()) {
                follow(before, member, nowNanos);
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
        return leases.takenOver(nowNanos, former.leftNanos(member, nowNanos), timing);
    }

    private MemberMonitor begin(MonitoredMember member, long nowNanos, GrantedLease lease) {
        MemberMonitor watch = actions.begin(member, lease, nowNanos, nowNanos + phase.applyAsLong(member));
        watches.put(key(watch.incarnation(), watch.seat()), watch);
        onlySeats += watch.isOneOfThree() ? 0 : 1;
        actions.sooner(watch);
        return watch;
    }

    private void follow(MemberMonitor watch, MonitoredMember member, long nowNanos) {
        if (!watch.policy().equals(member.policy())) {
            policyChanged(watch, member.policy());
        }
        watch.setSeats(member.member().seats());
        changed(watch, member.fingerprint(), nowNanos);
        revoked(watch, member.member(), nowNanos);
    }

    /** Sets the fingerprint for a member's pings. If the member was removed, call this before {@link #gone}. */
    public void changed(long incarnation, long fingerprint, long nowNanos) {
        for (int seat = 0; seat <= SeatHeartbeats.LAST_SEAT; seat++) {
            MemberMonitor watch = find(incarnation, seat);
            if (watch != null) {
                changed(watch, fingerprint, nowNanos);
            }
        }
    }

    private void changed(MemberMonitor watch, long fingerprint, long nowNanos) {
        long before = watch.fingerprint();
        if (before == OwnState.NEEDS_STREAM && fingerprint == OwnState.REMOVED) {
            // the notice that it needs its stream may still be unanswered, and must go on
            return;
        }
        watch.setFingerprint(fingerprint);
        if (before != fingerprint && before != OwnState.NEEDS_STREAM) {
            actions.announce(watch, new ChangeNotice(watch, nodeLease, nowNanos));
        }
    }

    /** The member was removed, or has another monitor. */
    public void gone(long incarnation) {
        for (int seat = 0; seat <= SeatHeartbeats.LAST_SEAT; seat++) {
            end(incarnation, seat);
        }
    }

    private void end(long incarnation, int seat) {
        MemberMonitor watch = find(incarnation, seat);
        if (watch != null) {
            end(watch);
        }
    }

    private void end(MemberMonitor watch) {
        watches.remove(key(watch.incarnation(), watch.seat()));
        onlySeats -= watch.isOneOfThree() ? 0 : 1;
        seats.forget(watch);
        silent.remove(watch);
        actions.ended(watch);
    }

    /** The membership will end when its lease expires. */
    public void revoked(Member member, long nowNanos) {
        for (int seat : member.seatNumbers()) {
            revoked(find(member.incarnation(), seat), member, nowNanos);
        }
    }

    private void revoked(@Nullable MemberMonitor watch, Member member, long nowNanos) {
        if (watch != null && member.revocation() != null) {
            watch.revoke(member.revocation().reason(), nowNanos);
            actions.sooner(watch);
        }
    }

    public void policyChanged(GroupKey group, GroupPolicy policy, long nowNanos) {
        former.changed(group, nowNanos);
        for (MemberMonitor watch : watches.values()) {
            if (watch.member().group().equals(group)) {
                policyChanged(watch, policy);
            }
        }
    }

    private void policyChanged(MemberMonitor watch, GroupPolicy policy) {
        watch.setPolicy(policy);
        actions.sooner(watch);
    }

    /**
     * The state was replaced by another node's snapshot, so the changes in between are unknown. Watches in the present
     * epoch continue; others are ended or begun as needed.
     */
    public void reconcile(Collection<MonitoredMember> members, long nowNanos) {
        former.begin(nowNanos);
        Map<Long, MonitoredMember> wanted = LinkedHashMap.newLinkedHashMap(members.size());
        for (MonitoredMember member : members) {
            for (int seat : member.member().seatNumbers()) {
                MonitoredMember held = member.at(seat);
                if (held != null) {
                    wanted.put(key(member.incarnation(), seat), held);
                }
            }
        }
        for (MemberMonitor watch : List.copyOf(watches.values())) {
            MonitoredMember member = wanted.get(key(watch.incarnation(), watch.seat()));
            if (member == null || member.assignmentEpoch() != watch.epoch()) {
                end(watch);
            }
        }
        for (MonitoredMember member : wanted.values()) {
            MemberMonitor watch = find(member.incarnation(), member.seat());
            if (watch == null) {
                begin(member, nowNanos, takenOver(member, nowNanos));
            } else {
                follow(watch, member, nowNanos);
            }
        }
    }

    /** Incarnations are below 2^53. */
    private static long key(long incarnation, int seat) {
        return incarnation | ((long) seat << 60);
    }

    public @Nullable MemberMonitor find(long incarnation, int seat) {
        return watches.get(key(incarnation, seat));
    }

    /** The watch of a member with one monitor. */
    public @Nullable MemberMonitor find(long incarnation) {
        return find(incarnation, SeatHeartbeats.ONLY_SEAT);
    }

    public Collection<MemberMonitor> watches() {
        return watches.values();
    }

    /** The number of members of each group that have missed a round but are not suspected yet. */
    public Map<GroupKey, Integer> missing() {
        return silent.byGroup();
    }

    // ---- heartbeats

    /**
     * Handles the steps that are due for a member.
     *
     * @param unread whether acks may have come in that were not read yet
     */
    public void turn(MemberMonitor watch, long nowNanos, boolean unread) {
        if (!isLeaseHeld(nowNanos)) {
            silent.remove(watch);
            seats.forget(watch);
            watch.idle(nowNanos);
            return;
        }
        int wanted = watch.turn(nowNanos, unread);
        if ((wanted & MemberMonitor.ROUND_MISSED) != 0) {
            actions.missed(watch);
            if (!watch.isOneOfThree()) {
                silent.add(watch);
                actions.askPeers(watch);
            }
        }
        if ((wanted & MemberMonitor.PING) != 0) {
            actions.ping(watch, watch.pingSequence(nowNanos));
        }
        if (watch.isOneOfThree()) {
            seats.turned(watch, wanted, nowNanos).ifPresent(state -> actions.report(watch, state));
            spares.turned(watch, wanted, actions, nowNanos);
        } else {
            decide(watch, wanted, nowNanos);
        }
    }

    private void decide(MemberMonitor watch, int wanted, long nowNanos) {
        boolean over = (wanted & MemberMonitor.LEASE_OVER) != 0;
        if (watch.isRevoked() || watch.ignoresAcks(nowNanos)) {
            if (over) {
                suspect(watch, nowNanos);
            }
            return;
        }
        if (watch.isRetracted()) {
            actions.assign(watch, nodeId);
            return;
        }
        Optional<String> reached = others.reached(watch.peers());
        if (reached.isPresent() && (over || watch.repeats())) {
            actions.assign(watch, reached.get());
        } else if (over && (watch.isSuspected() || !isDoubtful(watch) || watch.isLongOver(nowNanos))) {
            suspect(watch, nowNanos);
        }
    }

    /** Whether this node, or its network path to the member, may cause the silence, and no other node can tell. */
    private boolean isDoubtful(MemberMonitor watch) {
        if (!watch.provesSilence()) {
            return others.isEmpty() || !others.allFailed(watch.peers());
        }
        return (silent.areAllOf(onlySeats) || !watch.hasLease()) && !others.allFailed(watch.peers());
    }

    private void suspect(MemberMonitor watch, long nowNanos) {
        watch.suspect(nowNanos);
        actions.suspect(watch, watch.reason());
    }

    /** Call this before {@link #acked}, with what the ack says about its member. */
    public void heard(MemberMonitor watch, Availability availability, int epoch, long ackSequence, long nowNanos) {
        if (watch.heard(availability, epoch, ackSequence, nowNanos)) {
            actions.disconnected(watch, availability);
        }
    }

    /** This stalled member holds work that another one could do. */
    public void replaceable(long incarnation, long nowNanos) {
        for (int seat = 0; seat <= SeatHeartbeats.LAST_SEAT; seat++) {
            MemberMonitor watch = find(incarnation, seat);
            if (watch != null) {
                watch.replaceable(nowNanos);
            }
        }
    }

    /**
     * Handles an authentic ack.
     *
     * @param ackSequence the member's number for it
     * @param pingSequence of the ping that it answers; 0 if it names none
     * @return L if the ack must be confirmed, 0 if it counts but must not be confirmed, {@link #STRAY} if it has no
     *     effect
     */
    public long acked(MemberMonitor watch, int epoch, long ackSequence, long pingSequence, long nowNanos) {
        if (!watch.acked(epoch, ackSequence, pingSequence, nowNanos)) {
            return STRAY;
        }
        silent.remove(watch);
        long leaseNanos = watch.grant(nowNanos, isLeaseHeld(nowNanos));
        if (leaseNanos == 0 && watch.isSuspected() && !watch.isRevoked()) {
            watch.retract(nowNanos);
            actions.sooner(watch);
        }
        if (watch.isOneOfThree()) {
            seats.acked(watch, nowNanos);
        } else if (leaseNanos > 0) {
            machine.betterMonitor(watch, nowNanos).ifPresent(other -> actions.assign(watch, other));
        }
        return leaseNanos;
    }

    /** Another node has probed a member. */
    public void probed(long incarnation, int epoch, String by, boolean reached, long nowNanos) {
        MemberMonitor watch = find(incarnation);
        if (watch != null && watch.epoch() == epoch && silent.contains(watch)) {
            watch.peers().add(by, reached, nowNanos);
        }
        // a finding names no seat, and a seat's epoch may be older than the member's
        for (int number : Member.THREE_SEATS) {
            MemberMonitor seat = find(incarnation, number);
            if (seat != null && seat.missed() > 0) {
                seat.peers().add(by, reached, nowNanos);
            }
        }
    }

    // ---- evidence

    /** What the leader is told about a member. */
    public static Command.Target target(MemberMonitor watch, Evidence evidence) {
        MonitoredMember member = watch.member();
        return new Command.Target(
                member.group(), member.memberId(), member.incarnation(), watch.epoch(), watch.reason(), evidence);
    }

    /** What the other nodes are asked about a member. */
    public static PeerMessage.Question question(MemberMonitor watch) {
        MonitoredMember member = watch.member();
        return new PeerMessage.Question(member.group(), member.memberId(), member.incarnation(), watch.epoch());
    }

    /** The request to give one of three seats to another node. */
    public static Command.SeatMove seatMove(MemberMonitor watch, String to) {
        MonitoredMember member = watch.member();
        return new Command.SeatMove(
                member.group(), member.memberId(), member.incarnation(), watch.seat(), watch.epoch(), to);
    }

    public Evidence evidence(MemberMonitor watch, long nowNanos, Map<String, Long> health) {
        return new MonitorEvidence(nodeId, watches.size(), silent.size()).of(watch, nowNanos, health);
    }
}
