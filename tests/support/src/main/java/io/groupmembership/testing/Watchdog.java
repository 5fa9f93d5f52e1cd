package io.groupmembership.testing;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestTag;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Gives every test a timeout, and also the setup and teardown between tests. At the limit, it prints the test and
 * all threads, and ends the JVM with its child processes, which fails the build.
 *
 * <p>JUnit's default timeout would not cover jqwik, and its interrupt would not end a deadlock.
 */
public final class Watchdog implements TestExecutionListener {
    static final int EXIT_CODE = 124;

    /** How long shutdown hooks may take to remove the containers, mounts and packet filters of a test. */
    private static final Duration CLEANUP_TIMEOUT = Duration.ofMinutes(1);

    private static final boolean DEBUGGING = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .anyMatch(argument -> argument.startsWith("-agentlib:jdwp"));

    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("test-watchdog").factory());

    private Future<?> expiry = CompletableFuture.completedFuture(null);

    public Watchdog() {
        timer.setRemoveOnCancelPolicy(true);
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        restart(test.getUniqueId(), timeout(test));
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        restart("the step after " + test.getUniqueId(), timeout(test));
    }

    @Override
    public synchronized void testPlanExecutionFinished(TestPlan plan) {
        expiry.cancel(false);
    }

    private static Duration timeout(TestIdentifier test) {
        Long seconds = Long.getLong("test.timeout-seconds");
        if (seconds != null) {
            return Duration.ofSeconds(seconds);
        }
        long requestedMinutes = Long.getLong("gm.minutes", 0);
        if (requestedMinutes > 0
                || Boolean.getBoolean("gm.soak")
                || test.getUniqueId().contains("Soak]")) {
            return Duration.ofHours(3).plusMinutes(2 * requestedMinutes);
        }
        // a test on Kubernetes may first have to build its image
        boolean lengthy = test.getTags().contains(TestTag.create("long"))
                || test.getUniqueId().contains("IT]");
        return Duration.ofMinutes(lengthy ? 30 : 5);
    }

    private synchronized void restart(String step, Duration timeout) {
        expiry.cancel(false);
        if (!DEBUGGING) {
            expiry = timer.schedule(() -> expire(step, timeout), timeout.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private static void expire(String step, Duration timeout) {
        if (Isolation.isWaiting()) {
            return;
        }
        List<ProcessHandle> children = ProcessHandle.current().descendants().toList();
        CompletableFuture.delayedExecutor(CLEANUP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> Runtime.getRuntime().halt(EXIT_CODE));
        StringBuilder report = new StringBuilder();
        Thread.getAllStackTraces().forEach((thread, frames) -> {
            report.append("\"%s\" %s%n".formatted(thread.getName(), thread.getState()));
            for (StackTraceElement frame : frames) {
                report.append("    at ").append(frame).append('\n');
            }
        });
        // gm test repeats the lines that begin like this
        System.err.println(report + "[ERROR] timed out after " + timeout.toSeconds() + " s: " + step);
        children.forEach(ProcessHandle::destroyForcibly);
        System.exit(EXIT_CODE);
    }
}
