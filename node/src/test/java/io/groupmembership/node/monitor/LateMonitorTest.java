package io.groupmembership.node.monitor;

import static io.groupmembership.node.monitor.SteppedWatching.INTERVAL;
import static io.groupmembership.node.monitor.SteppedWatching.STEP;
import static io.groupmembership.node.monitor.Watching.GENEROUS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.node.monitor.HeartbeatDetector.Tuning;
import io.groupmembership.node.monitor.UdpMember.Heard;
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
        try (UdpMember process = new UdpMember("127.0.0.1", clock::get);
                Watching watching = new Watching(tuning, clock::get)) {
            // the first beat may come before the listener can agree on it
            await().atMost(GENEROUS).until(() -> watching.beats() > 0);
            clock.addAndGet(STEP.toNanos());
            await().atMost(GENEROUS).until(() -> watching.detector.stats().holdsLease());

            // Given three members that are due together, and were assigned in the opposite order
            process.answers(ping -> ping.incarnation() == SILENT ? UdpMember.silence(ping) : process.ack(ping));
            watching.detector.monitor(member(SILENT, process).withFingerprint(IDLE_FINGERPRINT));
            watching.detector.monitor(member(IDLE, process).withFingerprint(IDLE_FINGERPRINT));
            await().atMost(GENEROUS).until(() -> process.confirmations().size() == 1);
            watching.detector.monitor(member(LEADER, process).withFingerprint(OwnState.NEEDS_STREAM));
            await().atMost(GENEROUS).until(() -> process.confirmations().size() == 2);
            process.forgetHeard();

            // When the monitor is late, but still holds its own lease
            clock.addAndGet(INTERVAL.dividedBy(2).toNanos());

            // Then
            await().atMost(GENEROUS).until(() -> process.pings().size() >= 3);
            assertThat(process.pings()).extracting(Heard::incarnation).containsExactly(LEADER, IDLE, SILENT);
        }
    }

    private static MonitoredMember member(long incarnation, UdpMember process) throws IOException {
        return Watching.member("payments", incarnation, HeartbeatMode.UDP, process.address(), INTERVAL);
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
