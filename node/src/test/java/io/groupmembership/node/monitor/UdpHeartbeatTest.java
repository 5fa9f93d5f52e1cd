package io.groupmembership.node.monitor;

import static io.groupmembership.node.monitor.DetectorFixture.MISSES;
import static io.groupmembership.node.monitor.DetectorFixture.TIMEOUT;
import static io.groupmembership.node.monitor.DetectorFixture.withEpoch;
import static io.groupmembership.node.monitor.ManualClockFixture.INTERVAL;
import static io.groupmembership.node.monitor.ManualClockFixture.LEASE;
import static io.groupmembership.node.monitor.ManualClockFixture.STEP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.Member.Seat;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.detection.ClusterTiming;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.node.monitor.HeartbeatDetector.Tuning;
import io.groupmembership.node.monitor.ScriptedAgent.Received;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.heartbeat.Datagram;
import io.groupmembership.protocol.heartbeat.DatagramSeal;
import io.groupmembership.protocol.heartbeat.MemberHash;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Members with a lease, as the wire and the listener see it. The rules themselves are tested in membership. */
@Tag("slow")
class UdpHeartbeatTest {
    private static final Duration PART = INTERVAL.dividedBy(5);

    private ManualClockFixture stepped;
    private DetectorFixture fixture;
    private ScriptedAgent process;

    @BeforeEach
    void begin() throws IOException {
        stepped = new ManualClockFixture();
        fixture = stepped.fixture;
        process = stepped.process;
    }

    @AfterEach
    void end() throws IOException {
        stepped.close();
    }

    // ---- pings, acks, confirmations

    @Test
    void aPingIsAckedAndTheAckIsConfirmedWithTheLeaseOfThePolicy() throws IOException {
        // When
        stepped.monitor(stepped.member(1));
        stepped.advance(INTERVAL.multipliedBy(4));
        // Then
        assertThat(process.pings()).hasSizeBetween(3, 5).allSatisfy(ping -> {
            assertThat(ping.keyId()).isEqualTo(5);
            assertThat(ping.memberHash()).isEqualTo(MemberHash.of("default", "payments", "m1"));
            assertThat(ping.epoch()).isEqualTo(1);
            assertThat(ping.view()).isEqualTo(7);
            assertThat(ping.millis()).as("repeat the ack after a fifth").isEqualTo(INTERVAL.toMillis() / 5);
        });
        assertThat(process.confirmations()).hasSameSizeAs(process.pings()).allSatisfy(confirmation -> {
            assertThat(confirmation.millis()).isEqualTo(LEASE.toMillis());
            assertThat(confirmation.view()).isEqualTo(7);
            // at once, and with what the ack said of the member's own clock
            assertThat(confirmation.memberSentNanos()).isEqualTo(confirmation.atNanos() + (1L << 50));
        });
        assertThat(process.datagrams())
                .extracting(Received::sequence)
                .isSorted()
                .doesNotHaveDuplicates()
                .first()
                .isEqualTo(1L);
        assertThat(process.forged()).isZero();
        assertThat(fixture.reportsOf(1)).isEmpty();
        assertThat(fixture.questions()).isEmpty();
    }

    @Test
    void anUnansweredPingIsRepeatedAfterAFifthOfTheInterval() throws IOException {
        // Given
        process.answerWith(ScriptedAgent::silence);
        // When
        stepped.monitor(stepped.member(1));
        stepped.advanceUntil(() -> !fixture.questions().isEmpty());
        process.clearDatagrams();
        stepped.advanceUntil(() -> process.pings().size() >= 6);
        // Then a round has four, and the next one begins when the interval is over
        assertThat(gaps(process.pings()).subList(0, 5))
                .satisfiesExactly(
                        this::isAFifth,
                        this::isAFifth,
                        this::isAFifth,
                        gap -> assertThat(gap)
                                .isBetween(
                                        PART.multipliedBy(2).minus(STEP),
                                        PART.multipliedBy(2).plus(STEP)),
                        this::isAFifth);
        assertThat(process.pings()).extracting(Received::sequence).isSorted().doesNotHaveDuplicates();
    }

    private void isAFifth(Duration gap) {
        assertThat(gap).isBetween(PART.minus(STEP), PART.plus(STEP));
    }

    private static List<Duration> gaps(List<Received> heard) {
        return Stream.iterate(1, i -> i < heard.size(), i -> i + 1)
                .map(i -> Duration.ofNanos(
                        heard.get(i).atNanos() - heard.get(i - 1).atNanos()))
                .toList();
    }

    @Test
    void aMemberThatAnswersARepetitionHasMissedNothing() throws IOException {
        // Given a network that loses the first three pings of each round
        process.answerWith(ping -> process.pings().size() % 4 == 0 ? process.ack(ping) : Optional.empty());
        // When
        stepped.monitor(stepped.member(1));
        stepped.advance(INTERVAL.multipliedBy(5));
        // Then
        assertThat(process.confirmations()).hasSizeGreaterThanOrEqualTo(3);
        assertThat(fixture.questions()).isEmpty();
        assertThat(fixture.reportsOf(1)).isEmpty();
    }

    @Test
    void theNewViewGoesOutWithThePings() throws IOException {
        // Given
        MonitoredMember member = stepped.member(1);
        stepped.monitor(member);
        stepped.advanceUntil(() -> !process.confirmations().isEmpty());
        // When
        stepped.monitor(member);
        fixture.detector.onViewChanged(DetectorFixture.GROUP, 8);
        stepped.settle();
        process.clearDatagrams();
        stepped.advance(INTERVAL.multipliedBy(2));
        // Then
        assertThat(process.datagrams()).isNotEmpty().allSatisfy(one -> {
            assertThat(one.view()).isEqualTo(8);
            assertThat(one.sequence()).isGreaterThan(2);
        });
    }

    // ---- silence

    @Test
    void aSilentMemberIsAskedAboutAndWhenItsLeaseIsOverSuspectedAgainAndAgain() throws IOException {
        // Given
        stepped.monitor(stepped.member(1));
        stepped.advanceUntil(() -> process.confirmations().size() == 2);
        process.answerWith(ScriptedAgent::silence);
        long lastAckNanos = stepped.now();
        // When it misses a round
        stepped.advanceUntil(() -> !fixture.questions().isEmpty());
        // Then the others are asked, and nobody is suspected
        assertThat(fixture.questions())
                .containsExactly(new PeerMessage.ProbeRequest(DetectorFixture.GROUP, "m1", 1, 1));
        assertThat(fixture.reportsOf(1)).isEmpty();
        // And the next beat says so; the one of the same instant may have gone out before the question
        stepped.advance(STEP);
        assertThat(fixture.missing()).isEqualTo(1);
        // When
        stepped.advanceUntil(() -> !fixture.reportsOf(1).isEmpty());
        // Then
        assertThat(Duration.ofNanos(stepped.now() - lastAckNanos)).isBetween(LEASE, LEASE.plus(STEP));
        Command.Removal target = fixture.reportsOf(1).getFirst();
        assertThat(target.group()).isEqualTo(DetectorFixture.GROUP);
        assertThat(target.memberId()).isEqualTo("m1");
        assertThat(target.assignmentEpoch()).isEqualTo(1);
        assertThat(target.reason()).isEqualTo(LeaveReason.CRASHED);
        assertThat(target.evidence().lastAckMillisAgo())
                .isBetween(LEASE.toMillis(), LEASE.plus(STEP).toMillis());
        assertThat(target.evidence().probes()).first().satisfies(probe -> {
            assertThat(probe.by()).isEqualTo("node-1");
            assertThat(probe.path()).isEqualTo("udp");
            assertThat(probe.result()).contains("4 pings in each of 2 rounds");
        });
        assertThat(target.evidence().monitorHealth())
                .containsKeys("loopLagMillis", "membersMonitored", "acksLastWindow", "leaseOverMillis");
        // When
        stepped.advance(Duration.ofSeconds(4));
        // Then it is said each second
        assertThat(fixture.reportsOf(1)).hasSizeBetween(4, 6);
        assertThat(fixture.missing()).isZero();
        // When
        fixture.detector.forget(1);
        stepped.settle();
        int reports = fixture.reportsOf(1).size();
        int pings = process.pings().size();
        stepped.advance(INTERVAL.multipliedBy(2));
        // Then
        assertThat(fixture.detector.stats().monitored()).isZero();
        assertThat(fixture.reportsOf(1)).hasSize(reports);
        assertThat(process.pings()).hasSize(pings);
    }

    @Test
    void aSuspectThatAnswersIsNotConfirmedUntilANewEpochClearsTheSuspicion() throws IOException {
        // Given
        MonitoredMember member = stepped.member(1);
        process.answerWith(ScriptedAgent::silence);
        stepped.monitor(member);
        stepped.advanceUntil(() -> !fixture.reportsOf(1).isEmpty());
        // When
        process.resumeAnswering();
        stepped.advanceUntil(() -> !fixture.assignments().isEmpty());
        stepped.advance(INTERVAL);
        // Then
        assertThat(fixture.assignments())
                .allSatisfy(assignment -> assertThat(assignment)
                        .isEqualTo(new Command.Assignment(DetectorFixture.GROUP, "m1", 1, 1, "node-1", true)));
        assertThat(process.confirmations()).isEmpty();
        // When
        stepped.monitor(withEpoch(member, 2));
        stepped.advance(INTERVAL.multipliedBy(2));
        // Then
        assertThat(process.confirmations())
                .isNotEmpty()
                .allSatisfy(confirmation -> assertThat(confirmation.epoch()).isEqualTo(2));
    }

    @Test
    void aPauseOfTheMonitorDoesNotCountAsAMiss() throws IOException {
        // Given
        process.answerWith(ScriptedAgent::silence);
        stepped.monitor(stepped.member(1));
        stepped.advanceUntil(() -> !process.pings().isEmpty());
        // When it is stopped for two intervals and a half, five times over
        for (int pause = 0; pause < 5; pause++) {
            stepped.jump(INTERVAL.multipliedBy(5).dividedBy(2));
            stepped.advance(PART.multipliedBy(2));
        }
        // Then
        assertThat(fixture.detector.stats().misses()).isZero();
        assertThat(fixture.questions()).isEmpty();
        assertThat(fixture.reportsOf(1)).isEmpty();
        assertThat(fixture.assignments()).isEmpty();
    }

    // ---- what others send

    static Stream<Arguments> strayAnswers() {
        return Stream.of(
                stray("another incarnation's", p -> ping(p, p.keyId(), p.memberHash(), p.incarnation() + 1, p.epoch())),
                stray("another member's", p -> ping(p, p.keyId(), p.memberHash() ^ 1, p.incarnation(), p.epoch())),
                stray("another epoch's", p -> ping(p, p.keyId(), p.memberHash(), p.incarnation(), p.epoch() - 1)),
                stray("of another key id", p -> ping(p, 6, p.memberHash(), p.incarnation(), p.epoch())));
    }

    private static Arguments stray(String whose, UnaryOperator<Datagram> asked) {
        return Arguments.argumentSet(whose, asked);
    }

    private static Datagram ping(Datagram ping, int keyId, long memberHash, long incarnation, int epoch) {
        Datagram other = new Datagram();
        other.bePing(keyId, memberHash, incarnation, epoch, ping.sequence(), ping.view(), 0);
        return other;
    }

    @ParameterizedTest
    @MethodSource("strayAnswers")
    void anAckForAnotherMembershipIsCountedAsStrayAndIgnored(UnaryOperator<Datagram> asked) throws IOException {
        process.answerWith(
                ping -> Optional.of(process.answerTo(asked.apply(ping), ScriptedAgent.keyOf(ping.incarnation()))));
        assertThat(statsAtTheSuspicionOfWhoeverAnswersSo().strayAcks()).isPositive();
    }

    /** None of them counts, and none is answered. */
    private MonitorStats statsAtTheSuspicionOfWhoeverAnswersSo() throws IOException {
        stepped.monitor(stepped.member(1));
        stepped.advanceUntil(() -> !fixture.reportsOf(1).isEmpty());
        MonitorStats stats = fixture.detector.stats();
        assertThat(fixture.reportsOf(1).getFirst().evidence().lastAckMillisAgo())
                .isEqualTo(-1);
        assertThat(stats.acksReceived()).isZero();
        assertThat(stats.confirmations()).isZero();
        assertThat(process.datagrams()).hasSameSizeAs(process.pings());
        return stats;
    }

    @Test
    void anAckThatIsSealedWithAnothersKeyIsForged() throws IOException {
        process.answerWith(ping -> Optional.of(process.answerTo(ping, ScriptedAgent.keyOf(2))));
        assertThat(statsAtTheSuspicionOfWhoeverAnswersSo().forged()).isPositive();
    }

    @Test
    void anAckThatWasChangedOnTheWayIsForged() throws IOException {
        process.answerWith(ping -> process.ack(ping).map(ack -> ack.put(47, (byte) (ack.get(47) ^ 1))));
        assertThat(statsAtTheSuspicionOfWhoeverAnswersSo().forged()).isPositive();
    }

    @Test
    void anAckThatIsReplayedDoesNotCountAgain() throws IOException {
        // Given a process that answers once, and whose answer somebody sends for ever
        List<ByteBuffer> recorded = new CopyOnWriteArrayList<>();
        process.answerWith(ping -> {
            if (recorded.isEmpty()) {
                process.ack(ping).ifPresent(recorded::add);
            }
            return Optional.of(recorded.getFirst().duplicate());
        });
        // When
        stepped.monitor(stepped.member(1));
        stepped.advanceUntil(() -> !fixture.reportsOf(1).isEmpty());
        // Then
        assertThat(process.confirmations()).hasSize(1);
        assertThat(fixture.detector.stats().acksReceived()).isEqualTo(1);
        assertThat(fixture.detector.stats().strayAcks()).isPositive();
    }

    static Stream<Arguments> malformedAnswers() {
        return Stream.of(
                malformed("an echo of the ping", ScriptedAgent::copy),
                malformed("too short", ping -> sealed(ping).limit(Datagram.BYTES - 1)),
                malformed(
                        "too long",
                        ping -> ByteBuffer.allocate(Datagram.BYTES + 1)
                                .put(sealed(ping))
                                .rewind()),
                malformed("of another version", ping -> sealed(ping).put(2, (byte) 9)),
                malformed("of another type", ping -> sealed(ping).put(3, (byte) 6)),
                malformed("empty", ping -> ByteBuffer.allocate(0)));
    }

    private static ByteBuffer sealed(Datagram ping) {
        Datagram out = new Datagram();
        out.beAnswerTo(ping, 1, 1);
        new DatagramSeal().seal(out, ScriptedAgent.keyOf(ping.incarnation()));
        return ScriptedAgent.copy(out);
    }

    private static Arguments malformed(String what, Function<Datagram, ByteBuffer> answer) {
        return Arguments.argumentSet(what, answer);
    }

    @ParameterizedTest
    @MethodSource("malformedAnswers")
    void aMalformedDatagramIsCountedAndIgnored(Function<Datagram, ByteBuffer> answer) throws IOException {
        process.answerWith(ping -> Optional.of(answer.apply(ping)));
        assertThat(statsAtTheSuspicionOfWhoeverAnswersSo().malformed()).isPositive();
    }

    // ---- the node's own lease

    @Test
    void aNodeWithoutALeaseSendsNothingAndSuspectsNobody() throws IOException {
        // Given
        stepped.monitor(stepped.member(1));
        stepped.advanceUntil(() -> !process.confirmations().isEmpty());
        // When its lease has run out
        fixture.withholdTicks();
        stepped.advance(
                Duration.ofMillis(ClusterTiming.DEFAULT.nodeLeaseMillis()).plus(STEP));
        process.clearDatagrams();
        stepped.advance(LEASE.multipliedBy(2));
        // Then
        assertThat(process.datagrams()).isEmpty();
        assertThat(fixture.questions()).isEmpty();
        assertThat(fixture.reportsOf(1)).isEmpty();
        // When it has one again
        fixture.commitBeats();
        stepped.advance(INTERVAL.multipliedBy(2));
        // Then
        assertThat(process.confirmations()).isNotEmpty();
        assertThat(fixture.reportsOf(1)).isEmpty();
    }

    @Test
    void anAckThatComesWhenTheNodeHasNoLeaseAnyMoreIsNotConfirmed() throws IOException {
        // Given a process whose answer is held back
        List<ByteBuffer> held = new CopyOnWriteArrayList<>();
        process.answerWith(ping -> {
            process.ack(ping).ifPresent(held::add);
            return Optional.empty();
        });
        stepped.monitor(stepped.member(1));
        stepped.advanceUntil(() -> !held.isEmpty());
        fixture.withholdTicks();
        stepped.advance(
                Duration.ofMillis(ClusterTiming.DEFAULT.nodeLeaseMillis()).plus(STEP));
        // When it arrives
        process.send(held.getLast(), fixture.detector.localAddress().getPort());
        stepped.settle();
        // Then it counts as a sign of life
        assertThat(fixture.detector.stats().acksReceived()).isEqualTo(1);
        assertThat(process.confirmations()).isEmpty();
    }

    // ---- the end of a membership

    @Test
    void aRevokedMemberIsSuspectedForTheRevocationsReasonWhenItsLeaseIsOverThoughItAnswers() throws IOException {
        // Given
        MonitoredMember member = stepped.member(1);
        stepped.monitor(member);
        stepped.advanceUntil(() -> process.confirmations().size() == 2);
        long lastConfirmedNanos = process.confirmations().getLast().atNanos();
        // When
        stepped.monitor(DetectorFixture.revoked(member, LeaveReason.EVICTED));
        stepped.advanceUntil(() -> !fixture.reportsOf(1).isEmpty());
        // Then
        assertThat(Duration.ofNanos(stepped.now() - lastConfirmedNanos)).isBetween(LEASE, LEASE.plus(STEP));
        assertThat(process.confirmations()).hasSize(2);
        Command.Removal target = fixture.reportsOf(1).getFirst();
        assertThat(target.reason()).isEqualTo(LeaveReason.EVICTED);
        assertThat(target.evidence().probes())
                .extracting(Evidence.Probe::result)
                .containsExactly("waited for the revoked lease to expire");
        assertThat(fixture.assignments()).isEmpty();
    }

    // ---- probes

    @Test
    void aSuccessfulProbeIsReportedToTheNodeThatAskedAndConfirmsNothing() throws IOException {
        // When
        fixture.detector.probe(stepped.member(1), "node-2");
        stepped.advanceUntil(() -> !fixture.answers().isEmpty());
        // Then
        assertThat(fixture.answers())
                .containsExactly(new DetectorFixture.Answer("node-2", new PeerMessage.ProbeResult(1, 1, true)));
        assertThat(process.probes()).hasSize(1);
        assertThat(process.datagrams()).hasSize(1);
        assertThat(fixture.detector.stats().monitored()).isZero();
    }

    @Test
    void anUnreachableMemberIsReportedToTheNodeThatAskedAfterThreeProbes() throws IOException {
        // Given
        process.answerWith(ScriptedAgent::silence);
        // When
        fixture.detector.probe(stepped.member(1), "node-2");
        stepped.advanceUntil(() -> !fixture.answers().isEmpty());
        // Then
        assertThat(fixture.answers())
                .containsExactly(new DetectorFixture.Answer("node-2", new PeerMessage.ProbeResult(1, 1, false)));
        assertThat(process.probes()).hasSize(3);
    }

    @Test
    void aProbeEndsAlthoughTheQuestionIsRepeatedMeanwhile() throws IOException {
        // Given
        process.answerWith(ScriptedAgent::silence);
        MonitoredMember member = stepped.member(1);
        // When
        stepped.advanceUntil(() -> {
            fixture.detector.probe(member, "node-2");
            return !fixture.answers().isEmpty();
        });
        // Then
        assertThat(fixture.answers())
                .containsOnly(new DetectorFixture.Answer("node-2", new PeerMessage.ProbeResult(1, 1, false)));
    }

    @Test
    void aForgedAnswerToAProbeDoesNotCountAsReachingTheMember() throws IOException {
        // Given
        process.answerWith(probe -> Optional.of(process.answerTo(probe, ScriptedAgent.keyOf(2))));
        // When
        fixture.detector.probe(stepped.member(1), "node-2");
        stepped.advanceUntil(() -> !fixture.answers().isEmpty());
        // Then
        assertThat(fixture.answers())
                .containsExactly(new DetectorFixture.Answer("node-2", new PeerMessage.ProbeResult(1, 1, false)));
        assertThat(fixture.detector.stats().forged()).isEqualTo(3);
    }

    @Test
    void aMemberThatAnotherNodeReachesIsHandedOverAfterTheNextUnansweredPing() throws IOException {
        // Given
        fixture.detector.setLiveNodes(DetectorFixture.live("node-1", "node-2", "node-3"));
        process.answerWith(ScriptedAgent::silence);
        stepped.monitor(stepped.member(1));
        stepped.advanceUntil(() -> !fixture.questions().isEmpty());
        // When
        fixture.detector.onProbeResults("node-2", List.of(new PeerMessage.ProbeResult(1, 1, false)));
        fixture.detector.onProbeResults("node-3", List.of(new PeerMessage.ProbeResult(1, 1, true)));
        stepped.settle();
        assertThat(fixture.assignments()).isEmpty();
        stepped.advanceUntil(() -> !fixture.assignments().isEmpty());
        // Then
        assertThat(fixture.assignments())
                .containsExactly(new Command.Assignment(DetectorFixture.GROUP, "m1", 1, 1, "node-3", true));
        assertThat(fixture.reportsOf(1)).isEmpty();
    }

    @Test
    void aFindingOfAnotherEpochOrOfANodeThatIsDownHandsNobodyOver() throws IOException {
        // Given
        fixture.detector.setLiveNodes(DetectorFixture.live("node-1", "node-3"));
        process.answerWith(ScriptedAgent::silence);
        stepped.monitor(stepped.member(1));
        stepped.advanceUntil(() -> !fixture.questions().isEmpty());
        // When
        fixture.detector.onProbeResults("node-3", List.of(new PeerMessage.ProbeResult(1, 2, true)));
        fixture.detector.onProbeResults("node-9", List.of(new PeerMessage.ProbeResult(1, 1, true)));
        stepped.advanceUntil(() -> !fixture.reportsOf(1).isEmpty());
        // Then
        assertThat(fixture.assignments()).isEmpty();
    }

    @Test
    void aSilentSeatIsHandedToANodeThatReachesTheMemberAndHasNoSeat() throws IOException {
        // Given seats in the slots 0 to 2, and a node in slot 3
        fixture.detector.setLiveNodes(Stream.of(0, 1, 2, 3)
                .map(slot -> new NodeRecord(slot, "node-" + (slot + 1), "", "", "", true, 1, 0, 0, -1))
                .toList());
        process.answerWith(ScriptedAgent::silence);
        MonitoredMember alone = stepped.member(1);
        Member seated = alone.member().withSeats(List.of(new Seat(1, 1), new Seat(0, 1), new Seat(2, 4)));
        stepped.monitor(MonitoredMember.forSlot(0, DetectorFixture.GROUP, seated, alone.policy(), 7));
        stepped.advanceUntil(() -> !fixture.questions().isEmpty());
        // When
        fixture.detector.onProbeResults("node-2", List.of(new PeerMessage.ProbeResult(1, 4, true)));
        fixture.detector.onProbeResults("node-4", List.of(new PeerMessage.ProbeResult(1, 4, true)));
        stepped.advanceUntil(() -> !fixture.seatMoves().isEmpty());
        // Then
        assertThat(fixture.seatMoves())
                .containsExactly(new Command.SeatMove(DetectorFixture.GROUP, "m1", 1, 2, 1, "node-4"));
        assertThat(fixture.assignments()).isEmpty();
    }

    // ---- what the state says meanwhile

    @Test
    void aNewEpochRestartsMonitoringAndWaitsOutLeasesThatOthersMayHaveGranted() throws IOException {
        // Given
        MonitoredMember member = stepped.member(1);
        stepped.monitor(member);
        stepped.advanceUntil(() -> !process.confirmations().isEmpty());
        stepped.advance(INTERVAL);
        process.answerWith(ScriptedAgent::silence);
        // When
        stepped.monitor(withEpoch(member, 3));
        stepped.monitor(withEpoch(member, 2));
        long takenOverNanos = stepped.now();
        process.clearDatagrams();
        stepped.advanceUntil(() -> !fixture.reportsOf(1).isEmpty());
        // Then
        assertThat(process.pings()).allSatisfy(ping -> assertThat(ping.epoch()).isEqualTo(3));
        assertThat(process.pings().getFirst().sequence())
                .as("it counts anew, in microseconds")
                .isLessThan(INTERVAL.toNanos() / 1_000);
        assertThat(fixture.reportsOf(1).getFirst().assignmentEpoch()).isEqualTo(3);
        long nodeLeaseMillis = ClusterTiming.DEFAULT.drift().waited(ClusterTiming.DEFAULT.nodeLeaseMillis());
        assertThat(Duration.ofNanos(stepped.now() - takenOverNanos))
                .isBetween(
                        LEASE.plusMillis(nodeLeaseMillis),
                        LEASE.plusMillis(nodeLeaseMillis).plus(STEP));
    }

    @Test
    void aChangedPolicyAppliesToLaterConfirmations() throws IOException {
        // Given
        MonitoredMember member = stepped.member(1);
        stepped.monitor(member);
        stepped.advanceUntil(() -> process.confirmations().size() == 2);
        long lastSequence = process.datagrams().getLast().sequence();
        // When
        stepped.monitor(DetectorFixture.withInterval(member, INTERVAL.multipliedBy(2)));
        process.clearDatagrams();
        stepped.advanceUntil(() -> process.confirmations().size() == 3);
        // Then the same watch goes on, with the new interval and lease
        assertThat(process.datagrams().getFirst().sequence()).isGreaterThan(lastSequence);
        assertThat(process.confirmations())
                .extracting(Received::millis)
                .containsOnly(LEASE.multipliedBy(2).toMillis());
        assertThat(gaps(process.pings()).getLast())
                .isBetween(
                        INTERVAL.multipliedBy(2).minus(STEP),
                        INTERVAL.multipliedBy(2).plus(STEP));
    }

    // ---- addresses

    @Test
    void aMemberAtAnIpv6AddressIsReachedFromTheSameSocket() throws IOException {
        DetectorFixture.assumeIpv6Loopback();
        try (DetectorFixture both = new DetectorFixture();
                ScriptedAgent ipv4 = new ScriptedAgent();
                ScriptedAgent ipv6 = new ScriptedAgent("::1", System::nanoTime)) {
            // When
            both.detector.monitor(DetectorFixture.member(1, HeartbeatMode.UDP, ipv4.address()));
            both.detector.monitor(DetectorFixture.member(6, HeartbeatMode.UDP, ipv6.address()));
            // Then
            await().atMost(TIMEOUT).until(() -> ipv6.confirmations().size() >= MISSES);
            await().atMost(TIMEOUT).until(() -> ipv4.confirmations().size() >= MISSES);
            assertThat(both.reportsOf(6)).isEmpty();
            assertThat(both.reportsOf(1)).isEmpty();
        }
    }

    @Test
    void aMemberIsFoundByItsHostsNameAndOneWithoutAnAddressIsSilent() throws IOException {
        // Given
        Tuning tuning = new Tuning(Tuning.defaults().random(), UdpHeartbeatTest::lookUp, 16, 16);
        try (DetectorFixture named = new DetectorFixture(tuning);
                ScriptedAgent reached = new ScriptedAgent()) {
            // When
            String port = reached.address().substring(reached.address().lastIndexOf(':'));
            named.detector.monitor(DetectorFixture.member(1, HeartbeatMode.UDP, "web-0.example" + port));
            named.detector.monitor(DetectorFixture.member(2, HeartbeatMode.UDP, "gone.example" + port));
            named.detector.monitor(DetectorFixture.member(3, HeartbeatMode.UDP, "no address"));
            // Then
            assertThat(named.awaitReportOf(2).evidence().probes())
                    .contains(new Evidence.Probe("node-1", "dns", "host name can't be resolved"));
            assertThat(named.awaitReportOf(3).evidence().probes())
                    .contains(new Evidence.Probe("node-1", "dns", "its address must be host:port"));
            named.awaitAcks(5);
            assertThat(named.reportsOf(1)).isEmpty();
        }
    }

    private static InetAddress[] lookUp(String name) throws UnknownHostException {
        if (name.equals("web-0.example")) {
            return new InetAddress[] {InetAddress.ofLiteral("127.0.0.1")};
        }
        throw new UnknownHostException(name);
    }
}
