package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.cli.local.NodeLaunch;
import io.groupmembership.e2e.chaos.Selection;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.e2e.processes.ProbeProcess.Language;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the libraries for Java, Python and Go through the faults that a seed chooses, and checks each job and each shard
 * for overlaps and gaps. The languages run side by side, each with a GM node of its own.
 *
 * <p>Every landing runs one fixed seed. With {@code gm.minutes}, further seeds follow a random one for that long.
 * {@code gm.seed}, {@code gm.languages} and {@code gm.faults} narrow a run.
 */
@ExtendWith(StartedResources.class)
@Needs({"cc", "go", "python"})
class LibraryFaultsIT {
    /**
     * An outage meets slow jobs. A process closes with a slow shard while another member stops. Then the leader is
     * killed while the next in line is disconnected.
     */
    private static final long LANDING_SEED = 117_608;

    private static final Duration SOAK = Duration.ofMinutes(Integer.getInteger("gm.minutes", 0));
    private static final long FIRST_SEED = Long.getLong(
            "gm.seed",
            SOAK.isZero() ? LANDING_SEED : ThreadLocalRandom.current().nextLong(1_000_000));

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    static Path directory;

    private record Longest(long gapMillis, long overlapMillis) {
        Longest max(Longest other) {
            return new Longest(Math.max(gapMillis, other.gapMillis), Math.max(overlapMillis, other.overlapMillis));
        }
    }

    @Test
    void eachJobAndShardRunsOnceAndPausesOnlyWithinItsBound() throws Exception {
        List<Callable<List<String>>> languages = new ArrayList<>();
        for (Language language : Selection.of("gm.languages", Language.class)) {
            List<String> worker = worker(language);
            ProcessCluster cluster = ProcessCluster.ofOneNode(directory.resolve(name(language)));
            languages.add(() -> runSeeds(language, worker, cluster.startAll(WorkGroup.START_TIMEOUT)));
        }
        List<String> failures = new ArrayList<>();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<List<String>> language : threads.invokeAll(languages)) {
                failures.addAll(language.get());
            }
        }
        assertThat(String.join("\n", failures)).isEmpty();
    }

    /** Returns a report for each seed that has failed. */
    private static List<String> runSeeds(Language language, List<String> worker, ProcessCluster cluster)
            throws Exception {
        Map<WorkFault, Longest> longest = new TreeMap<>();
        List<String> failures = new ArrayList<>();
        Instant end = Instant.now().plus(SOAK);
        for (long seed = FIRST_SEED; seed == FIRST_SEED || Instant.now().isBefore(end); seed++) {
            WorkPlan plan = WorkPlan.of(seed, Selection.of("gm.faults", WorkFault.class));
            boolean hasHandler = language == Language.JAVA && plan.prefersHandler();
            Path logs = directory.resolve(name(language) + "-" + seed);
            System.out.println(name(language) + ": " + plan);
            WorkTrial.Outcome outcome;
            try (WorkGroup group =
                    new WorkGroup(cluster, logs, plan, new WorkGroup.Programs(BuildHome.PATH, worker, hasHandler))) {
                WorkChecker.Setup setup = new WorkChecker.Setup(plan.grace().toMillis(), hasHandler);
                outcome = new WorkTrial(plan, setup, group).run();
            }
            for (WorkTrial.Result result : outcome.results()) {
                long millis = result.finding().lengthMillis();
                Longest one = result.finding().isGap() ? new Longest(millis, 0) : new Longest(0, millis);
                longest.merge(result.fault(), one, Longest::max);
            }
            if (!outcome.violations().isEmpty()) {
                failures.add(report(language, plan, outcome, logs));
                System.out.println(failures.getLast());
            }
        }
        longest.forEach((fault, one) -> System.out.printf(
                "%-6s %-19s longest gap %6d ms, longest overlap %6d ms%n",
                name(language), name(fault), one.gapMillis, one.overlapMillis));
        return failures;
    }

    private static String report(Language language, WorkPlan plan, WorkTrial.Outcome outcome, Path logs) {
        List<String> lines = new ArrayList<>();
        lines.add("-Dgm.seed=%d -Dgm.languages=%s failed; its logs are in %s"
                .formatted(plan.seed(), name(language), logs));
        lines.add(plan.toString());
        lines.addAll(outcome.schedule());
        lines.addAll(outcome.violations());
        return String.join("\n  ", lines);
    }

    private static List<String> worker(Language language) throws IOException, InterruptedException {
        return switch (language) {
            case JAVA ->
                List.of(
                        NodeLaunch.currentJava().toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:-UsePerfData",
                        "-Xmx48m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Worker.class.getName());
            case PYTHON ->
                List.of(
                        "env",
                        "PYTHONPATH=" + Toolchains.PYTHON,
                        "python3",
                        "-B",
                        Toolchains.PROBES.resolve("worker.py").toString());
            case GO -> {
                String program = directory.resolve("worker").toString();
                Toolchains.run(Toolchains.PROBES, "go", "build", "-o", program, "./worker");
                yield List.of(program);
            }
        };
    }

    private static String name(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
