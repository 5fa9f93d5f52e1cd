package io.groupmembership.node.schedule;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PeriodicJobsTest {
    @Test
    void aJobRunsAgainAfterItHasFailed() {
        AtomicInteger runs = new AtomicInteger();
        try (ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor()) {
            PeriodicJobs.schedule(executor, Duration.ofMillis(1), () -> {
                if (runs.incrementAndGet() == 1) {
                    throw new IllegalStateException("expected");
                }
            });

            await().until(() -> runs.get() > 1);
        }
    }
}
