package io.groupmembership.node.monitor;

import static io.groupmembership.node.monitor.DetectorFixture.TIMEOUT;
import static io.groupmembership.node.monitor.ManualClockFixture.INTERVAL;
import static io.groupmembership.node.monitor.ManualClockFixture.STEP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.node.monitor.ScriptedAgent.Received;
import io.groupmembership.protocol.heartbeat.DatagramPath;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members with a lease that can be reached by TCP too, at the same port. */
@Tag("slow")
class HeartbeatsOverTcpTest {
    private static final Duration PART = INTERVAL.dividedBy(5);

    private ManualClockFixture stepped;
    private DetectorFixture fixture;
    private ScriptedAgent process;

    @BeforeEach
    void begin() throws IOException {
        stepped = new ManualClockFixture();
        fixture = stepped.fixture;
        process = stepped.process.alsoByTcp();
    }

    @AfterEach
    void end() throws IOException {
        stepped.close();
    }

    private void assertNobodyWasMissed() {
        assertThat(fixture.questions()).isEmpty();
        assertThat(fixture.reportsOf(1)).isEmpty();
        assertThat(process.forged()).isZero();
    }

    private void awaitNoConnection() {
        await().atMost(TIMEOUT).until(() -> process.openConnections() == 0);
        assertThat(stats().agentConnections()).isZero();
    }

    private MonitorStats stats() {
        return fixture.detector.stats();
    }

    @Test
    void aMemberThatUdpReachesIsNotConnectedTo() throws IOException {
        // When
        stepped.monitor(stepped.member(1));
        stepped.advance(INTERVAL.multipliedBy(4));
        // Then
        assertThat(process.connections()).isZero();
        assertThat(process.confirmations()).isNotEmpty();
        assertThat(stats().carriedByTcp()).isZero();
        assertNobodyWasMissed();
    }

    @Test
    void aMemberThatUdpDoesNotReachIsGreetedOverTcpAndConfirmedOverOneConnection() throws IOException {
        // Given
        process.receivesUdp(false);
        // When
        stepped.monitor(stepped.member(1));
        Duration greeted = stepped.advanceUntil(() -> !process.confirmations().isEmpty());
        // Then
        assertThat(greeted).isLessThanOrEqualTo(PART.plus(STEP));
        // When
        stepped.advance(INTERVAL.multipliedBy(6));
        // Then
        assertThat(process.confirmations())
                .hasSizeBetween(5, 8)
                .extracting(Received::path)
                .containsOnly(DatagramPath.TCP);
        assertThat(process.pings()).hasSameSizeAs(process.confirmations());
        assertThat(process.datagrams())
                .extracting(Received::sequence)
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(process.connections()).isEqualTo(1);
        assertThat(stats().carriedByTcp()).isEqualTo(1);
        assertThat(stats().agentConnections()).isEqualTo(1);
        assertNobodyWasMissed();
        // When
        fixture.detector.forget(1);
        stepped.settle();
        // Then
        assertThat(stats().carriedByTcp()).isZero();
        awaitNoConnection();
    }

    @Test
    void ifUdpIsBlockedLaterTheRetryGoesOverTcpAndNoRoundIsMissed() throws IOException {
        // Given
        stepped.monitor(stepped.member(1));
        stepped.advanceUntil(() -> process.confirmations().size() == 2);
        // When
        process.receivesUdp(false);
        process.clearDatagrams();
        stepped.advance(INTERVAL.multipliedBy(4));
        // Then
        assertThat(process.confirmations())
                .hasSizeGreaterThanOrEqualTo(3)
                .extracting(Received::path)
                .containsOnly(DatagramPath.TCP);
        assertThat(stats().carriedByTcp()).isEqualTo(1);
        assertNobodyWasMissed();
    }

    /** The ping arrives by UDP, and the ack does not: the ping over TCP must not be stale behind it. */
    @Test
    void aMemberWhoseAnswersUdpLosesIsConfirmedOverTcp() throws IOException {
        // Given
        process.answerWith(ping ->
                process.datagrams().getLast().path() == DatagramPath.UDP ? Optional.empty() : process.ack(ping));
        // When
        stepped.monitor(stepped.member(1));
        stepped.advance(INTERVAL.multipliedBy(3));
        // Then
        assertThat(process.confirmations())
                .isNotEmpty()
                .extracting(Received::path)
                .containsOnly(DatagramPath.TCP);
        assertThat(sequences(DatagramPath.TCP).getFirst())
                .as("newer than the copy by UDP")
                .isGreaterThan(sequences(DatagramPath.UDP).get(1));
        assertNobodyWasMissed();
    }

    private List<Long> sequences(DatagramPath path) {
        return process.pings().stream()
                .filter(ping -> ping.path() == path)
                .map(Received::sequence)
                .toList();
    }

    @Test
    void aMemberReturnsToUdpWithinAMinuteAfterItWorksAgain() throws IOException {
        // Given
        process.receivesUdp(false);
        stepped.monitor(stepped.member(1));
        stepped.advance(INTERVAL.multipliedBy(3));
        assertThat(stats().carriedByTcp()).isEqualTo(1);
        // When
        process.receivesUdp(true);
        Duration returned = stepped.advanceUntil(() -> stats().carriedByTcp() == 0);
        // Then
        assertThat(returned).isLessThanOrEqualTo(Duration.ofMinutes(1).plus(INTERVAL));
        awaitNoConnection();
        // When
        process.clearDatagrams();
        stepped.advance(INTERVAL.multipliedBy(2));
        // Then
        assertThat(process.datagrams()).isNotEmpty().extracting(Received::path).containsOnly(DatagramPath.UDP);
        assertNobodyWasMissed();
    }

    @Test
    void ifUdpStaysBlockedTryingItAgainCostsNoRound() throws IOException {
        // Given
        process.receivesUdp(false);
        stepped.monitor(stepped.member(1));
        // When
        stepped.advance(Duration.ofMinutes(3));
        // Then
        assertThat(process.confirmations()).hasSizeGreaterThanOrEqualTo(34);
        assertThat(process.connections()).isEqualTo(1);
        assertNobodyWasMissed();
    }

    @Test
    void aMemberUnreachableOnBothPathsIsSuspectedWithEvidenceOfBoth() throws IOException {
        // Given a member that TCP carries
        process.receivesUdp(false);
        stepped.monitor(stepped.member(1));
        stepped.advanceUntil(() -> process.confirmations().size() == 2);
        // When
        process.answerWith(ScriptedAgent::silence);
        stepped.advanceUntil(() -> !fixture.reportsOf(1).isEmpty());
        // Then
        assertThat(fixture.reportsOf(1).getFirst().evidence().probes())
                .extracting(Evidence.Probe::path)
                .containsExactly("udp", "tcp");
        assertThat(fixture.reportsOf(1).getFirst().evidence().probes().getLast().result())
                .isEqualTo("no answer; its last answer came over TCP");
    }

    @Test
    void aMemberThatOnlyTcpReachesIsReachedForAnotherNode() throws IOException {
        // Given
        process.receivesUdp(false);
        // When
        fixture.detector.probe(stepped.member(1), "node-2");
        Duration found = stepped.advanceUntil(() -> !fixture.answers().isEmpty());
        // Then
        assertThat(fixture.answers())
                .containsExactly(new DetectorFixture.Answer("node-2", new PeerMessage.ProbeResult(1, 1, true)));
        assertThat(found).isLessThanOrEqualTo(PART.plus(STEP.multipliedBy(2)));
        awaitNoConnection();
    }
}
