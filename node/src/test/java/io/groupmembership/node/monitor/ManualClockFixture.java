package io.groupmembership.node.monitor;

import static io.groupmembership.node.monitor.DetectorFixture.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.node.monitor.HeartbeatDetector.Tuning;
import io.groupmembership.protocol.HeartbeatMode;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.awaitility.core.ConditionFactory;

/**
 * Runs a real detector and a scripted agent over a real socket, on a clock that only the test advances. So the default
 * five seconds and three misses are exact, and take milliseconds.
 */
final class ManualClockFixture implements AutoCloseable {
    static final Duration INTERVAL = Duration.ofSeconds(5);
    static final Duration LEASE = INTERVAL.multipliedBy(DetectorFixture.MISSES);

    /** The clock advances in steps of this size, each with one beat of the node. */
    static final Duration STEP = Duration.ofMillis(500);

    private static final int MAX_STEPS = 400;

    private final AtomicLong nowNanos = new AtomicLong(Duration.ofDays(1).toNanos());
    final DetectorFixture fixture;
    final HeartbeatDetector detector;
    final ScriptedAgent process;

    ManualClockFixture() throws IOException {
        fixture = new DetectorFixture(Tuning.defaults(), nowNanos::get);
        detector = fixture.detector;
        process = new ScriptedAgent("127.0.0.1", nowNanos::get);
        advance(STEP.multipliedBy(2));
    }

    MonitoredMember member(long incarnation) throws IOException {
        return DetectorFixture.member("payments", incarnation, HeartbeatMode.UDP, process.address(), INTERVAL);
    }

    /** Starts monitoring the member, and waits until that has begun. */
    void monitor(MonitoredMember member) {
        detector.monitor(member);
        settle();
    }

    long now() {
        return nowNanos.get();
    }

    /** Advances the clock step by step. */
    void advance(Duration time) {
        for (long left = time.dividedBy(STEP); left > 0; left--) {
            jump(STEP);
        }
    }

    /** Advances the clock until the condition holds; returns by how much. */
    Duration advanceUntil(BooleanSupplier condition) {
        long began = nowNanos.get();
        for (int steps = 0; !condition.getAsBoolean(); steps++) {
            assertThat(steps).as("steps until it is so").isLessThan(MAX_STEPS);
            jump(STEP);
        }
        return Duration.ofNanos(nowNanos.get() - began);
    }

    /** Advances the clock in one jump, as a paused process sees it. */
    void jump(Duration time) {
        int beats = fixture.beats();
        nowNanos.addAndGet(time.toNanos());
        detector.wake();
        soon().until(() -> fixture.beats() > beats);
        settle();
    }

    /** Waits until everything that was sent has been heard, and answered, and the answers have been read. */
    void settle() {
        for (int passes = 0; passes < 2; passes++) {
            MonitorStats before = detector.stats();
            detector.wake();
            soon().untilAsserted(() -> assertThat(detector.stats()).isNotSameAs(before));
        }
        soon().until(() -> {
            MonitorStats stats = detector.stats();
            long reached = fixture.answers().stream()
                    .filter(answer -> answer.finding().reached())
                    .count();
            long read = stats.acksReceived() + stats.strayAcks() + stats.forged() + stats.malformed() + reached;
            return process.received() == stats.pingsSent() + stats.confirmations() + stats.probesSent()
                    && process.answered() == read;
        });
    }

    private static ConditionFactory soon() {
        return await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .atMost(TIMEOUT);
    }

    @Override
    public void close() throws IOException {
        detector.close();
        process.close();
    }
}
