package io.groupmembership.sidecar.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.clock.LeaseClock;
import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.sidecar.member.AgentStateDriver;
import io.groupmembership.sidecar.member.LockedAgentState;
import io.groupmembership.sidecar.member.TestSettings;
import io.groupmembership.sidecar.member.WorkerThread;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LeaseTimerTest {
    private static final long FIRST_END_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long END_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final LeaseClock clock = new SkippingClock();
    private final CompletableFuture<Long> fencedNanos = new CompletableFuture<>();
    private final LockedAgentState state = new TestSettings().state(clock, this::take, _ -> {});

    /** Skips each sleep of the timer. The lease is extended during the first one. */
    private final class SkippingClock implements LeaseClock {
        private volatile long nowNanos = TimeUnit.SECONDS.toNanos(5);

        @Override
        public long nanos() {
            return nowNanos;
        }

        @Override
        public void sleepUntil(long endNanos) {
            if (endNanos == FIRST_END_NANOS) {
                AgentStateDriver.confirmed(state, 17, END_NANOS, DatagramPath.UDP);
            }
            nowNanos = endNanos;
        }
    }

    private void take(String line) {
        if (line.startsWith("fenced")) {
            fencedNanos.complete(clock.nanos());
        }
    }

    @Test
    void theEndOfAnExtendedLeaseIsNoticedAtOnceAndNotBefore() throws Exception {
        try (WorkerThread _ = state.startLeaseTimer()) {
            AgentStateDriver.member(state, 17, 3, "a");
            AgentStateDriver.confirmed(state, 17, FIRST_END_NANOS, DatagramPath.UDP);

            assertThat(fencedNanos.get(1, TimeUnit.MINUTES)).isEqualTo(END_NANOS);
        }
    }
}
