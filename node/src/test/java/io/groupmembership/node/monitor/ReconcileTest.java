package io.groupmembership.node.monitor;

import static io.groupmembership.node.monitor.DetectorFixture.INTERVAL;
import static io.groupmembership.node.monitor.DetectorFixture.TIMEOUT;
import static io.groupmembership.node.monitor.DetectorFixture.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.detection.ClusterTiming;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.protocol.HeartbeatMode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ReconcileTest {
    private DetectorFixture fixture;
    private ScriptedAgent process;

    @BeforeEach
    void begin() throws IOException {
        fixture = new DetectorFixture();
        process = new ScriptedAgent();
    }

    @AfterEach
    void end() throws IOException {
        fixture.close();
        process.close();
    }

    @Test
    void afterASnapshotExactlyItsMembersAreMonitoredAndExistingOnesKeepTheirCounts() throws IOException {
        // Given members 1 to 3
        List<MonitoredMember> members = members(1, 4);
        members.subList(0, 3).forEach(fixture.detector::monitor);
        await().atMost(TIMEOUT).until(() -> pinged().equals(Set.of(1L, 2L, 3L)));
        long intervalMicros = INTERVAL.toNanos() / 1_000;
        await().atMost(TIMEOUT).until(() -> process.pings().getLast().sequence() > 2 * intervalMicros);
        // When the snapshot has 2 to 4
        fixture.detector.retainOnly(members.subList(1, 4));
        fixture.awaitMonitored(3);
        process.clearDatagrams();
        // Then
        await().atMost(TIMEOUT).until(() -> pinged().containsAll(Set.of(2L, 3L, 4L)));
        assertThat(pinged()).doesNotContain(1L);
        assertThat(process.pings().stream().filter(ping -> ping.incarnation() == 2))
                .allSatisfy(ping -> assertThat(ping.sequence()).isGreaterThan(intervalMicros));
    }

    @Test
    void anEmptySnapshotEndsEveryWatch() throws IOException {
        // Given
        members(1, 10).forEach(fixture.detector::monitor);
        fixture.awaitMonitored(10);
        // When
        fixture.detector.retainOnly(List.of());
        // Then
        fixture.awaitMonitored(0);
    }

    @Test
    void aBurstOfAHundredThousandIsTakenUpAndGivenUpAgain() throws IOException {
        // When
        members(1, 100_000)
                .forEach(m -> fixture.detector.monitor(DetectorFixture.withInterval(m, INTERVAL.multipliedBy(250))));
        fixture.awaitMonitored(100_000);
        LongStream.rangeClosed(1, 99_999).forEach(fixture.detector::forget);
        // Then
        fixture.awaitMonitored(1);
    }

    @Test
    void aListenerThatFailsIsAskedAgainAndTheLoopGoesOn() throws IOException {
        // Given
        AtomicInteger calls = new AtomicInteger();
        OfSuspicions failing = new OfSuspicions(() -> {
            calls.incrementAndGet();
            throw new IllegalStateException("as the test wants it");
        });
        try (HeartbeatDetector detector = failing.open()) {
            // When
            detector.monitor(member(1, HeartbeatMode.UDP, silent()));
            // Then
            await().atMost(TIMEOUT).until(() -> calls.get() >= 3);
            assertThat(detector.stats().loopFailures()).isPositive();
            assertThat(detector.stats().running()).isTrue();
        }
    }

    @Test
    void aDetectorStopsWithinItsLimitEvenIfItsListenerIsStuck() throws IOException {
        // Given
        CountDownLatch stuck = new CountDownLatch(1);
        CountDownLatch reported = new CountDownLatch(1);
        OfSuspicions waiting = new OfSuspicions(() -> {
            reported.countDown();
            awaitOrInterrupt(stuck);
        });
        HeartbeatDetector detector = waiting.open();
        detector.monitor(member(1, HeartbeatMode.UDP, silent()));
        await().atMost(TIMEOUT).until(() -> reported.getCount() == 0);
        // When
        detector.close();
        // Then
        await().atMost(TIMEOUT).until(() -> !detector.stats().running());
    }

    @Test
    void aNodeThatIsAboutToGoBeatsNoMore() {
        // Given
        await().atMost(TIMEOUT).until(() -> fixture.beats() >= 2);
        // When
        fixture.detector.stopBeating();
        // Then one that had begun may still come
        int beats = fixture.beats();
        await().during(Duration.ofMillis(3 * ClusterTiming.DEFAULT.tickMillis()))
                .until(() -> fixture.beats() - beats <= 1);
    }

    private String silent() throws IOException {
        process.answerWith(ScriptedAgent::silence);
        return process.address();
    }

    private static void awaitOrInterrupt(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private List<MonitoredMember> members(long first, long last) throws IOException {
        String address = process.address();
        return LongStream.rangeClosed(first, last)
                .mapToObj(incarnation -> member(incarnation, HeartbeatMode.UDP, address))
                .toList();
    }

    private Set<Long> pinged() {
        return process.pings().stream().map(ScriptedAgent.Received::incarnation).collect(Collectors.toSet());
    }

    /** Does the same whenever somebody is suspected; its beats are agreed on. */
    private static final class OfSuspicions implements MonitorListener {
        private final Runnable action;
        private final AtomicReference<HeartbeatDetector> opened = new AtomicReference<>();

        OfSuspicions(Runnable action) {
            this.action = action;
        }

        HeartbeatDetector open() throws IOException {
            HeartbeatDetector detector =
                    HeartbeatDetector.open(new InetSocketAddress(0), this, DetectorFixture.settings(System::nanoTime));
            opened.set(detector);
            return detector;
        }

        @Override
        public void onSeatReports(List<PeerMessage.SeatReport> reports) {}

        @Override
        public void onSuspected(List<Command.Removal> targets) {
            action.run();
        }

        @Override
        public void reassign(List<Command.Assignment> assignments) {}

        @Override
        public void moveSeats(List<Command.SeatMove> moves) {}

        @Override
        public void requestProbes(List<PeerMessage.ProbeRequest> questions) {}

        @Override
        public void sendProbeResults(String requester, List<PeerMessage.ProbeResult> findings) {}

        @Override
        public void onBeat(long nonce, Map<GroupKey, Integer> missing) {
            HeartbeatDetector detector = opened.get();
            if (detector != null) {
                detector.onBeatApplied(nonce);
            }
        }
    }
}
