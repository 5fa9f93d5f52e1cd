package io.groupmembership.node.schedule;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/** Schedules jobs that run again after a failure. An executor alone would silently cancel them. */
public final class PeriodicJobs {
    private PeriodicJobs() {}

    public static void schedule(ScheduledExecutorService executor, Duration interval, Runnable job) {
        schedule(executor, interval, interval, job);
    }

    public static void schedule(
            ScheduledExecutorService executor, Duration firstDelay, Duration interval, Runnable job) {
        var _ = executor.scheduleWithFixedDelay(
                () -> run(job), firstDelay.toNanos(), interval.toNanos(), TimeUnit.NANOSECONDS);
    }

    private static void run(Runnable job) {
        try {
            job.run();
        } catch (RuntimeException | Error e) {
            LoggerFactory.getLogger(PeriodicJobs.class).warn("a periodic job failed, and will run again", e);
        }
    }
}
