package io.groupmembership.sidecar.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.sidecar.member.AgentStateDriver;
import io.groupmembership.sidecar.member.LockedAgentState;
import io.groupmembership.sidecar.member.TestSettings;
import io.groupmembership.sidecar.member.WorkerThread;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** By the real clock. */
class LeaseTimerTest {
    private final BootClock clock = BootClock.system();
    private final CompletableFuture<Long> fencedNanos = new CompletableFuture<>();
    private final LockedAgentState state = new TestSettings().state(clock, this::take, _ -> {});

    private void take(String line) {
        if (line.startsWith("fenced")) {
            fencedNanos.complete(clock.nanos());
        }
    }

    @Test
    void theEndOfAnExtendedLeaseIsNoticedAtOnceAndNotBefore() throws Exception {
        try (WorkerThread _ = state.startLeaseTimer()) {
            AgentStateDriver.member(state, 17, 3, "a");
            long firstEnd = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(200);
            long end = firstEnd + TimeUnit.MILLISECONDS.toNanos(200);
            AgentStateDriver.confirmed(state, 17, firstEnd, DatagramPath.UDP);
            AgentStateDriver.confirmed(state, 17, end, DatagramPath.UDP);
            long lateNanos = fencedNanos.get(10, TimeUnit.SECONDS) - end;
            assertThat(lateNanos).isBetween(0L, TimeUnit.SECONDS.toNanos(1));
        }
    }
}
