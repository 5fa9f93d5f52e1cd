package io.groupmembership.membership.detection;

import io.groupmembership.membership.Disconnection;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.Member.Revocation;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.membership.state.TestCluster;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.heartbeat.Availability;
import io.groupmembership.protocol.heartbeat.RunningWork;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Runs the monitor of node-2, with node-1 and node-3 as peers, in milliseconds of virtual time. Its actions are
 * recorded as lines such as "7000 ping m-1". A member's first round starts 2 s after its monitoring begins, and members
 * that answer ack each ping at once.
 */
final class MonitorTranscript implements MonitorActions {
    static final GroupPolicy POLICY = new GroupPolicy(5_000, 3, 1_000);
    private static final long MILLI = 1_000_000;
    private static final long PHASE_NANOS = 2_000 * MILLI;

    final NodeMonitor monitor = new NodeMonitor(
            "node-2", ClusterTiming.DEFAULT, NodeMonitor.LeaseFactory.DEFAULT, this, member -> PHASE_NANOS);
    private final List<String> lines = new ArrayList<>();
    private final Set<String> answering = new HashSet<>();
    private final List<MemberMonitor> pinged = new ArrayList<>();
    private boolean holdsLease = true;
    private boolean late;

    /** What the acks say, and whether the node finds a member that could do the work instead. */
    Availability says = Availability.AVAILABLE;

    boolean hasHeir;
    private long nowNanos;
    private long nonces;
    private long acks;

    MonitorTranscript() {
        monitor.setNodes(LiveNodes.named("node-1", "node-2", "node-3"));
    }

    // ---- members

    /** As after the member's join. */
    static MonitoredMember member(int number) {
        return member(number, 1, 0, POLICY);
    }

    static MonitoredMember member(int number, int epoch, int unheardMoves, GroupPolicy policy) {
        return member(number, epoch, unheardMoves, Math.toIntExact(policy.leaseMillis()), policy, Optional.empty());
    }

    static MonitoredMember member(
            int number,
            int epoch,
            int unheardMoves,
            int longestLeaseMillis,
            GroupPolicy policy,
            Optional<LeaveReason> revokedFor) {
        String memberId = "m-" + number;
        MemberSpec spec =
                MemberSpec.of(memberId, "h:1", HeartbeatMode.UDP, "h:1", Optional.of(new UUID(0, number)), Map.of());
        Revocation revocation = revokedFor
                .map(reason -> new Revocation(reason, Optional.empty()))
                .orElse(null);
        Member member =
                new Member(spec, number, epoch, 0, longestLeaseMillis, unheardMoves, revocation, null, List.of());
        return new MonitoredMember(TestCluster.PAYMENTS, member, policy, 0);
    }

    static MonitoredMember revoked(int number, LeaveReason reason) {
        return member(number, 1, 0, Math.toIntExact(POLICY.leaseMillis()), POLICY, Optional.of(reason));
    }

    static MonitoredMember withoutAgent(int number) {
        MemberSpec spec = MemberSpec.of("m-" + number, "h:1", HeartbeatMode.TCP, "h:1", Optional.empty(), Map.of());
        Member member = new Member(spec, number, 1, 0, Math.toIntExact(POLICY.leaseMillis()), 0, null, null, List.of());
        return new MonitoredMember(TestCluster.PAYMENTS, member, POLICY, 0);
    }

    /** Begins to watch it now; it answers. */
    MemberMonitor startMonitoring(MonitoredMember member) {
        answering.add(member.memberId());
        return monitor.onAssigned(member, nowNanos).orElseThrow();
    }

    MemberMonitor startMonitoringSilent(MonitoredMember member) {
        return monitor.onAssigned(member, nowNanos).orElseThrow();
    }

    /** Assigns the member again in its current epoch, but revoked, as {@link MonitorAssignments} does. */
    void revoke(int number, LeaveReason reason) {
        int epoch = monitorOf(number).epoch();
        var _ = monitor.onAssigned(
                member(number, epoch, 0, Math.toIntExact(POLICY.leaseMillis()), POLICY, Optional.of(reason)), nowNanos);
    }

    void fallsSilent(int number) {
        answering.remove("m-" + number);
    }

    void answersAgain(int number) {
        answering.add("m-" + number);
    }

    MemberMonitor monitorOf(int number) {
        MemberMonitor memberMonitor = monitor.find(number);
        if (memberMonitor == null) {
            throw new AssertionError("m-" + number + " is not watched");
        }
        return memberMonitor;
    }

    // ---- time

    long nowNanos() {
        return nowNanos;
    }

    /** From now on nothing of this node is agreed on, and its lease runs out. */
    void losesLease() {
        holdsLease = false;
    }

    void getsLease() {
        holdsLease = true;
    }

    /** From now on it never gets to read all that has come in. */
    void isLate() {
        late = true;
    }

    /** Gives everybody their turns until then, that instant included. */
    void runUntil(long millis) {
        Optional<MemberMonitor> next = next(millis * MILLI);
        while (next.isPresent()) {
            tick(next.get(), Math.max(nowNanos, next.get().dueNanos()));
            next = next(millis * MILLI);
        }
        nowNanos = Math.max(nowNanos, millis * MILLI);
        beat();
    }

    private Optional<MemberMonitor> next(long endNanos) {
        return monitor.monitors().stream()
                .filter(memberMonitor -> memberMonitor.dueNanos() <= endNanos)
                .min(Comparator.comparingLong(MemberMonitor::dueNanos).thenComparingLong(MemberMonitor::incarnation));
    }

    private void tick(MemberMonitor memberMonitor, long atNanos) {
        nowNanos = atNanos;
        beat();
        monitor.tick(memberMonitor, nowNanos, late);
        List<MemberMonitor> acking = List.copyOf(pinged);
        pinged.clear();
        acking.stream().filter(it -> answering.contains(it.member().memberId())).forEach(this::acked);
    }

    /** Its ack comes in now, whatever it answers to. */
    boolean acked(MemberMonitor memberMonitor) {
        monitor.onAvailability(memberMonitor, says, RunningWork.UNKNOWN, memberMonitor.epoch(), ++acks, nowNanos);
        long leaseNanos = monitor.onAck(memberMonitor, memberMonitor.epoch(), acks, 0, nowNanos);
        if (leaseNanos > 0) {
            write("confirm", memberMonitor, " for " + leaseNanos / MILLI);
        }
        return leaseNanos != NodeMonitor.IGNORED;
    }

    private void beat() {
        if (holdsLease) {
            monitor.onBeatSent(++nonces, nowNanos);
            monitor.onBeatApplied(nonces);
        }
    }

    /** What another node found, under the epoch that the member has now. */
    void peerReports(String node, int number, boolean reached) {
        monitor.onProbeResult(number, monitorOf(number).epoch(), node, reached, nowNanos);
    }

    // ---- what was done

    /** When this was done, in milliseconds. */
    List<Long> times(String what) {
        return lines.stream()
                .filter(line -> line.substring(line.indexOf(' ') + 1).equals(what))
                .map(line -> Long.valueOf(line.substring(0, line.indexOf(' '))))
                .toList();
    }

    /** All of this kind, as "suspect". */
    List<String> all(String kind) {
        return lines.stream()
                .filter(line -> line.substring(line.indexOf(' ') + 1).startsWith(kind))
                .toList();
    }

    void forgetLines() {
        lines.clear();
    }

    private void write(String what, MemberMonitor memberMonitor, String more) {
        lines.add(nowNanos / MILLI + " " + what + " " + memberMonitor.member().memberId() + more);
    }

    @Override
    public void ping(MemberMonitor memberMonitor, long sequence) {
        write("ping", memberMonitor, "");
        pinged.add(memberMonitor);
    }

    @Override
    public void report(MemberMonitor memberMonitor, PeerMessage.SeatState state) {
        write("report", memberMonitor, " " + state);
    }

    @Override
    public void onDisconnected(MemberMonitor memberMonitor, Disconnection disconnection) {
        write("disconnected", memberMonitor, "");
        if (hasHeir) {
            monitor.markReplaceable(memberMonitor.incarnation(), nowNanos);
        }
    }

    @Override
    public void requestPeerProbes(MemberMonitor memberMonitor) {
        write("ask", memberMonitor, "");
    }

    @Override
    public void suspect(MemberMonitor memberMonitor, LeaveReason reason) {
        write("suspect", memberMonitor, " " + reason);
    }

    @Override
    public void assign(MemberMonitor memberMonitor, String to) {
        write("assign", memberMonitor, " to " + to);
    }

    @Override
    public void reschedule(MemberMonitor memberMonitor) {}
}
