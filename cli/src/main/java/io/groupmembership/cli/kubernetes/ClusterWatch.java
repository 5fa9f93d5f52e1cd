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

/** Reads a GroupMembershipCluster again and again, and reports the operator's progress. */
final class ClusterWatch {
    private static final Duration POLL = Duration.ofSeconds(1);

    private final Kubectl kubectl;
    private final ObjectName cluster;
    private final Consumer<String> tell;
    private String said = "";

    /** @param tell gets a line whenever the progress changes */
    ClusterWatch(Kubectl kubectl, ObjectName cluster, Consumer<String> tell) {
        this.kubectl = kubectl;
        this.cluster = cluster;
        this.tell = tell;
    }

    ClusterObject look() {
        String json = kubectl("get", "-o", "json");
        return Json.read(json.getBytes(StandardCharsets.UTF_8), ClusterObject.class);
    }

    /** Tolerates short outages of the API server. */
    ClusterObject lookAgain(long deadlineNanos) throws InterruptedException {
        while (true) {
            TimeUnit.NANOSECONDS.sleep(POLL.toNanos());
            try {
                return look();
            } catch (CliFailure e) {
                if (System.nanoTime() - deadlineNanos >= 0) {
                    throw e;
                }
                say(e.line());
            }
        }
    }

    void say(String line) {
        if (!line.equals(said)) {
            tell.accept(line);
            said = line;
        }
    }

    /** Takes a line as said, because the user knows it. */
    void skip(String line) {
        said = line;
    }

    /** The last line. */
    String said() {
        return said;
    }

    /** Runs kubectl on the cluster. */
    String kubectl(String verb, String... more) {
        List<String> arguments = new ArrayList<>(List.of(verb, "groupmembershipcluster/" + cluster.name()));
        cluster.namespace().ifPresent(namespace -> arguments.addAll(List.of("-n", namespace)));
        arguments.addAll(List.of(more));
        return kubectl.run(arguments.toArray(String[]::new));
    }
}
