package io.groupmembership.cli.kubernetes;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.kubernetes.KubernetesOptions.ObjectName;
import io.groupmembership.cli.show.Json;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Polls a GroupMembershipCluster, and reports the operator's progress. */
final class ClusterPoller {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final Kubectl kubectl;
    private final ObjectName cluster;
    private final Consumer<String> progress;
    private String lastReport = "";

    /** @param progress gets a line whenever the progress changes */
    ClusterPoller(Kubectl kubectl, ObjectName cluster, Consumer<String> progress) {
        this.kubectl = kubectl;
        this.cluster = cluster;
        this.progress = progress;
    }

    ClusterObject fetch() {
        String json = kubectl("get", "-o", "json");
        return Json.read(json.getBytes(StandardCharsets.UTF_8), ClusterObject.class);
    }

    /** Waits for one interval, and fetches the cluster again. Tolerates short outages of the API server. */
    ClusterObject poll(long deadlineNanos) throws InterruptedException {
        while (true) {
            TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
            try {
                return fetch();
            } catch (CliFailure e) {
                if (System.nanoTime() - deadlineNanos >= 0) {
                    throw e;
                }
                report(e.line());
            }
        }
    }

    void report(String line) {
        if (!line.equals(lastReport)) {
            progress.accept(line);
            lastReport = line;
        }
    }

    /** Treats a line as already reported, because the user has seen it. */
    void markReported(String line) {
        lastReport = line;
    }

    /** Returns the line that was reported last. */
    String lastReport() {
        return lastReport;
    }

    /** Runs kubectl on the cluster. */
    String kubectl(String verb, String... more) {
        List<String> arguments = new ArrayList<>(List.of(verb, "groupmembershipcluster/" + cluster.name()));
        cluster.namespace().ifPresent(namespace -> arguments.addAll(List.of("-n", namespace)));
        arguments.addAll(List.of(more));
        return kubectl.run(arguments.toArray(String[]::new));
    }
}
