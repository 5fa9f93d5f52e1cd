package io.groupmembership.operator.schedule;

import io.fabric8.kubernetes.client.KubernetesClientException;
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
        } catch (KubernetesClientException e) {
            // during an outage of the API server, stack traces would flood the log
            LoggerFactory.getLogger(PeriodicJobs.class)
                    .warn("a periodic job failed, and will run again: {}", e.toString());
        } catch (RuntimeException | Error e) {
            LoggerFactory.getLogger(PeriodicJobs.class).warn("a periodic job failed, and will run again", e);
        }
    }
}
