package io.groupmembership.node.monitor;

import static io.groupmembership.node.monitor.DetectorFixture.TIMEOUT;
import static io.groupmembership.node.monitor.ManualClockFixture.INTERVAL;
import static io.groupmembership.node.monitor.ManualClockFixture.STEP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.node.monitor.HeartbeatDetector.Tuning;
import io.groupmembership.node.monitor.ScriptedAgent.Received;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.lease.OwnState;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class LateMonitorTest {
    private static final long SILENT = 1;
    private static final long IDLE = 2;
    private static final long LEADER = 3;
    private static final long IDLE_FINGERPRINT = 257;

    @Test
    void pingsTheLeaderThenAnIdleMemberThatAnswersThenASilentOne() throws IOException {
        AtomicLong clock = new AtomicLong(Duration.ofDays(1).toNanos());
        Tuning tuning = new Tuning(new SamePhase(), InetAddress::getAllByName, 8, 8);
        try (ScriptedAgent process = new ScriptedAgent("127.0.0.1", clock::get);
                DetectorFixture fixture = new DetectorFixture(tuning, clock::get)) {
            // the first beat may come before the listener can agree on it
            await().atMost(TIMEOUT).until(() -> fixture.beats() > 0);
            clock.addAndGet(STEP.toNanos());
            await().atMost(TIMEOUT).until(() -> fixture.detector.stats().holdsLease());

            // Given three members that are due together, and were assigned in the opposite order
            process.answerWith(ping -> ping.incarnation() == SILENT ? ScriptedAgent.silence(ping) : process.ack(ping));
            fixture.detector.monitor(member(SILENT, process).withFingerprint(IDLE_FINGERPRINT));
            fixture.detector.monitor(member(IDLE, process).withFingerprint(IDLE_FINGERPRINT));
            await().atMost(TIMEOUT).until(() -> process.confirmations().size() == 1);
            fixture.detector.monitor(member(LEADER, process).withFingerprint(OwnState.NEEDS_STREAM));
            await().atMost(TIMEOUT).until(() -> process.confirmations().size() == 2);
            process.clearDatagrams();

            // When the monitor is late, but still holds its own lease
            clock.addAndGet(INTERVAL.dividedBy(2).toNanos());

            // Then
            await().atMost(TIMEOUT).until(() -> process.pings().size() >= 3);
            assertThat(process.pings()).extracting(Received::incarnation).containsExactly(LEADER, IDLE, SILENT);
        }
    }

    private static MonitoredMember member(long incarnation, ScriptedAgent process) throws IOException {
        return DetectorFixture.member("payments", incarnation, HeartbeatMode.UDP, process.address(), INTERVAL);
    }

    /** Begins each member's first round after a fifth of the interval. */
    private static final class SamePhase implements RandomGenerator {
        private long nonce;

        @Override
        public long nextLong() {
            return ++nonce;
        }

        @Override
        public long nextLong(long bound) {
            return bound / 5;
        }
    }
}
