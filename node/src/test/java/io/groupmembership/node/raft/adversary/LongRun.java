package io.groupmembership.node.raft.adversary;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.quarkus.bootstrap.logging.InitialConfigurator;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.ratis.util.FileUtils;
import org.jboss.logmanager.formatters.PatternFormatter;
import org.jboss.logmanager.handlers.FileHandler;

/**
 * Runs the {@link Adversary} on one new cluster after another, with three and five nodes in turn. The arguments are a
 * directory, the minutes and the first seed. At a violation, the directory keeps that cluster's volumes and log.
 */
public final class LongRun {
    public static final int EXIT_VIOLATION = 2;

    private static final Duration PER_CLUSTER = Duration.ofSeconds(45);

    /** More than a cluster can take, with all its own timeouts for the recovery. */
    private static final Duration HANG = Duration.ofMinutes(8);

    private LongRun() {}

    static void main(String[] arguments) throws IOException {
        Path directory = Files.createDirectories(Path.of(arguments[0]));
        Duration duration = Duration.ofMinutes(Long.parseLong(arguments[1]));
        logWarningsTo(directory.resolve("nodes.log"));
        PrintStream report = System.out;
        long startNanos = System.nanoTime();
        Map<String, Long> total = new TreeMap<>();
        try {
            for (long seed = Long.parseLong(arguments[2]); seconds(startNanos) < duration.toSeconds(); seed++) {
                Path volumes = Files.createDirectories(directory.resolve("seed-" + seed));
                CompletableFuture<Void> hang = CompletableFuture.runAsync(
                        () -> exitWithThreads(directory, report),
                        CompletableFuture.delayedExecutor(HANG.toMillis(), TimeUnit.MILLISECONDS));
                Adversary.run(volumes, seed, seed % 2 == 0 ? 3 : 5, PER_CLUSTER)
                        .forEach((what, count) -> total.merge(what, count, Long::sum));
                hang.cancel(false);
                FileUtils.deleteFully(volumes);
                report.printf("%d s without a violation: %s%n", seconds(startNanos), total);
            }
            System.exit(0);
        } catch (AssertionError e) {
            Path file = Files.writeString(directory.resolve("violation.txt"), e.getMessage() + "\n");
            String rule = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
            report.printf("violation after %d s with %s%nits messages are in %s%n", seconds(startNanos), rule, file);
            System.exit(EXIT_VIOLATION);
        } catch (Exception e) {
            e.printStackTrace(report);
            System.exit(1);
        }
    }

    /** A deadlocked node also blocks the adversary's own thread, which then can't report it. */
    private static void exitWithThreads(Path directory, PrintStream report) {
        Path file = directory.resolve("threads.txt").toAbsolutePath();
        report.printf("violation: a cluster has not ended in %d s%nits threads are in %s%n", HANG.toSeconds(), file);
        try {
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                    .dumpThreads(file.toString(), HotSpotDiagnosticMXBean.ThreadDumpFormat.TEXT_PLAIN);
        } catch (IOException e) {
            e.printStackTrace(report);
        }
        System.exit(EXIT_VIOLATION);
    }

    /** Until something configures Quarkus's logging, it builds every message of every level. */
    private static void logWarningsTo(Path file) throws IOException {
        Logger.getLogger("").setLevel(Level.WARNING);
        InitialConfigurator.DELAYED_HANDLER.addHandler(
                new FileHandler(new PatternFormatter("%d{HH:mm:ss.SSS} %-5p %c{1} %s%e%n"), file.toFile()));
    }

    private static long seconds(long startNanos) {
        return Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
    }
}
