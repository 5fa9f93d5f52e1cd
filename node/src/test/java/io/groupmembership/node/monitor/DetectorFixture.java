package io.groupmembership.node.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.Member.Revocation;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.detection.ClusterTiming;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.node.monitor.HeartbeatDetector.Settings;
import io.groupmembership.node.monitor.HeartbeatDetector.Tuning;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.heartbeat.ClusterSecrets;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Runs the detector of node-1 on a free port, and records its reports. Its beats are committed at once, unless a test
 * withholds them.
 */
final class DetectorFixture implements AutoCloseable {
    static final Duration INTERVAL = Duration.ofMillis(200);
    static final int MISSES = 3;
    static final Duration TIMEOUT = Duration.ofSeconds(20);
    static final GroupKey GROUP = new GroupKey("default", "payments");
    private static final ClusterSecrets SECRETS =
            ClusterSecrets.parse("5 " + Base64.getEncoder().encodeToString(new byte[32]));
    static final MemberKeyProvider KEYS =
            new MemberKeyProvider(UUID.fromString("c0ffee00-0000-4000-8000-000000000000"), () -> SECRETS);

    /** A probe result that the detector sent to a requester. */
    record Answer(String requester, PeerMessage.ProbeResult finding) {}

    private final Listener listener = new Listener();
    final HeartbeatDetector detector;

    DetectorFixture() throws IOException {
        this(Tuning.defaults(), System::nanoTime);
    }

    DetectorFixture(Tuning tuning) throws IOException {
        this(tuning, System::nanoTime);
    }

    DetectorFixture(Tuning tuning, LongSupplier clock) throws IOException {
        detector = HeartbeatDetector.open(new InetSocketAddress(0), listener, settings(clock), tuning);
        listener.detector.set(detector);
    }

    /** Only members in these networks may be probed. */
    DetectorFixture(Tuning tuning, ProbeNetworks networks) throws IOException {
        Settings settings = new Settings("node-1", ClusterTiming.DEFAULT, KEYS, System::nanoTime, networks);
        detector = HeartbeatDetector.open(new InetSocketAddress(0), listener, settings, tuning);
        listener.detector.set(detector);
    }

    static Settings settings(LongSupplier clock) {
        return new Settings("node-1", ClusterTiming.DEFAULT, KEYS, clock, ProbeNetworks.ANY);
    }

    // ---- members

    /** Member m1 with incarnation 1, and so on. */
    static MonitoredMember member(long incarnation, HeartbeatMode mode, String address) {
        return member("payments", incarnation, mode, address, INTERVAL);
    }

    static MonitoredMember member(
            String group, long incarnation, HeartbeatMode mode, String address, Duration interval) {
        GroupPolicy policy = new GroupPolicy(interval.toMillis(), MISSES, Limits.DEFAULT_MAX_MEMBERS);
        MemberSpec spec = MemberSpec.of("m" + incarnation, "10.0.0.1:7000", mode, address, Optional.empty(), Map.of());
        Member member =
                new Member(spec, incarnation, 1, 0, Math.toIntExact(policy.leaseMillis()), 0, null, null, List.of());
        return new MonitoredMember(new GroupKey("default", group), member, policy, 7);
    }

    private static MonitoredMember with(MonitoredMember m, Member member, GroupPolicy policy) {
        return new MonitoredMember(m.group(), member, policy, m.view());
    }

    static MonitoredMember withEpoch(MonitoredMember m, int epoch) {
        Member old = m.member();
        Member member = new Member(
                old.spec(),
                old.incarnation(),
                epoch,
                old.monitorSlot(),
                old.longestLeaseMillis(),
                old.unheardMoves(),
                old.revocation(),
                old.leading(),
                List.of());
        return with(m, member, m.policy());
    }

    static MonitoredMember withInterval(MonitoredMember m, Duration interval) {
        GroupPolicy old = m.policy();
        return with(m, m.member(), new GroupPolicy(interval.toMillis(), old.misses(), old.maxMembers()));
    }

    static MonitoredMember revoked(MonitoredMember m, LeaveReason reason) {
        Member old = m.member();
        Member member = new Member(
                old.spec(),
                old.incarnation(),
                old.assignmentEpoch(),
                old.monitorSlot(),
                old.longestLeaseMillis(),
                old.unheardMoves(),
                new Revocation(reason, Optional.empty()),
                old.leading(),
                List.of());
        return with(m, member, m.policy());
    }

    static void assumeIpv6Loopback() {
        boolean there = true;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.ofLiteral("::1"))) {
            assertThat(socket.isBound()).isTrue();
        } catch (IOException e) {
            there = false;
        }
        assumeThat(there).as("this machine has an IPv6 loopback").isTrue();
    }

    // ---- the node's own lease

    /** Stops committing beats, so that the lease of the node runs out. */
    void withholdTicks() {
        listener.agreeing = false;
    }

    void commitBeats() {
        listener.agreeing = true;
    }

    int beats() {
        return listener.beats.get();
    }

    /** How many members of the group miss their heartbeats, by the newest beat. */
    int missing() {
        return listener.missing.getOrDefault(GROUP, 0);
    }

    // ---- what was said

    List<Command.Removal> reportsOf(long incarnation) {
        return listener.suspicions.stream()
                .filter(target -> target.incarnation() == incarnation)
                .toList();
    }

    Command.Removal awaitReportOf(long incarnation) {
        await().atMost(TIMEOUT).until(() -> !reportsOf(incarnation).isEmpty());
        return reportsOf(incarnation).getFirst();
    }

    static List<NodeRecord> live(String... nodeIds) {
        return Stream.of(nodeIds)
                .map(id -> new NodeRecord(0, id, id, id, NodeRecord.hashKey(id, id, "test"), true, 1, 0, 0, -1))
                .toList();
    }

    List<Command.Assignment> assignments() {
        return List.copyOf(listener.assignments);
    }

    List<Command.SeatMove> seatMoves() {
        return List.copyOf(listener.seatMoves);
    }

    List<PeerMessage.ProbeRequest> questions() {
        return List.copyOf(listener.questions);
    }

    List<Answer> answers() {
        return List.copyOf(listener.answers);
    }

    /** Waits until this many further answers have come in, of whichever members. */
    void awaitAcks(int further) {
        long before = detector.stats().acksReceived();
        await().atMost(TIMEOUT).until(() -> detector.stats().acksReceived() >= before + further);
    }

    void awaitMonitored(int members) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(detector.stats().monitored()).isEqualTo(members));
    }

    @Override
    public void close() {
        detector.close();
    }

    private static final class Listener implements MonitorListener {
        private final AtomicReference<HeartbeatDetector> detector = new AtomicReference<>();
        private final ConcurrentLinkedQueue<Command.Removal> suspicions = new ConcurrentLinkedQueue<>();
        private final ConcurrentLinkedQueue<Command.Assignment> assignments = new ConcurrentLinkedQueue<>();
        private final ConcurrentLinkedQueue<Command.SeatMove> seatMoves = new ConcurrentLinkedQueue<>();
        private final ConcurrentLinkedQueue<PeerMessage.ProbeRequest> questions = new ConcurrentLinkedQueue<>();
        private final ConcurrentLinkedQueue<Answer> answers = new ConcurrentLinkedQueue<>();
        private final AtomicInteger beats = new AtomicInteger();
        private volatile boolean agreeing = true;
        private volatile Map<GroupKey, Integer> missing = Map.of();

        @Override
        public void onSeatReports(List<PeerMessage.SeatReport> reports) {}

        @Override
        public void onSuspected(List<Command.Removal> targets) {
            suspicions.addAll(targets);
        }

        @Override
        public void reassign(List<Command.Assignment> wanted) {
            assignments.addAll(wanted);
        }

        @Override
        public void moveSeats(List<Command.SeatMove> moves) {
            seatMoves.addAll(moves);
        }

        @Override
        public void requestProbes(List<PeerMessage.ProbeRequest> asked) {
            questions.addAll(asked);
        }

        @Override
        public void sendProbeResults(String requester, List<PeerMessage.ProbeResult> findings) {
            findings.forEach(finding -> answers.add(new Answer(requester, finding)));
        }

        @Override
        public void onBeat(long nonce, Map<GroupKey, Integer> nowMissing) {
            missing = nowMissing;
            HeartbeatDetector here = detector.get();
            if (agreeing && here != null) {
                here.onBeatApplied(nonce);
            }
            beats.incrementAndGet();
        }
    }
}
