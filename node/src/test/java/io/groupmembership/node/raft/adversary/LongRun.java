package io.groupmembership.node.raft.adversary;

import io.quarkus.bootstrap.logging.InitialConfigurator;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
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
                Adversary.run(volumes, seed, seed % 2 == 0 ? 3 : 5, PER_CLUSTER)
                        .forEach((what, count) -> total.merge(what, count, Long::sum));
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
