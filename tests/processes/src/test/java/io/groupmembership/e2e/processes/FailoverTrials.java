package io.groupmembership.e2e.processes;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.DynamicTest;

/** Prepares trials one after the other, because that takes CPU time, and runs them side by side, because they wait. */
final class FailoverTrials {
    private final ProcessCluster cluster;
    private final Path directory;
    private final Map<String, FutureTask<?>> prepared = new LinkedHashMap<>();

    FailoverTrials(ProcessCluster cluster, Path directory) {
        this.cluster = cluster;
        this.directory = directory;
    }

    FailoverTrials add(String name, FailoverTrial.Scenario scenario) throws Exception {
        FailoverTrial trial = new FailoverTrial(cluster, name, directory);
        FailoverTrial.Step step = scenario.prepare(trial);
        prepared.put(name, new FutureTask<>(() -> {
            trial.measure(step);
            return trial;
        }));
        return this;
    }

    /** Starts all trials, and returns a test for each that waits for its end. */
    List<DynamicTest> start() {
        List<DynamicTest> tests = new ArrayList<>();
        prepared.forEach((name, task) -> {
            Thread.ofPlatform().name(name).daemon().start(task);
            tests.add(DynamicTest.dynamicTest(name, task::get));
        });
        return tests;
    }
}
