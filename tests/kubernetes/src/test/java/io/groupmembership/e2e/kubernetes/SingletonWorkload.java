package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** A server that must run only once: with a standby, or plain, as one replica that is recreated. */
final class SingletonWorkload {
    static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("gm.patience", 240));

    /** The script that makes it ready. Its directory is served, and /data outlives its pods. */
    static final String READY = "touch ready";

    private static final String DIRECTORY = "/var/lib/singletons/" + UUID.randomUUID();

    final Namespace namespace;
    final String name;
    final boolean hasStandby;

    // what the next release has
    String kind = "Deployment";
    String workload;
    String strategy = "";
    String labels = "";
    String secondContainer = "";
    final Map<String, String> annotations = new TreeMap<>(Map.of("run", "while-leader", "trial-time", "3s"));
    final Map<String, String> fields =
            new TreeMap<>(Map.of("readinessProbe", "{httpGet: {path: /ready, port: 8080}, periodSeconds: 2}"));

    private int version;

    SingletonWorkload(Namespace namespace, String row, boolean hasStandby) {
        this.namespace = namespace;
        this.hasStandby = hasStandby;
        name = row + (hasStandby ? "" : "-plain");
        workload = name;
    }

    /** Starts the pod through which the files of all of them are read. */
    static void prepare(Namespace namespace) {
        namespace.apply("""
            apiVersion: v1
            kind: Pod
            metadata: {name: files}
            spec:
              volumes: [{name: data, hostPath: {path: %s, type: DirectoryOrCreate}}]
              containers: [{name: app, image: APPLICATION_IMAGE, command: [sleep, 1d], volumeMounts: [{name: data, mountPath: /data}]}]
            """.formatted(DIRECTORY));
    }

    /** As the guide says, releases that wait get a Service that the operator fills. */
    void expose() {
        boolean isFilled = hasStandby && !labels.isEmpty();
        namespace.apply(
                "{apiVersion: v1, kind: Service, metadata: {name: %s, annotations: {%s}}, spec: {ports: [{port: 8080}], selector: {%s}}}"
                        .formatted(
                                name,
                                hasStandby && !isFilled ? "groupmembership.io/leader-of: " + name : "",
                                isFilled ? "" : "app: " + name));
        if (isFilled) {
            namespace.apply(
                    "{apiVersion: groupmembership.io/v1alpha1, kind: Group, metadata: {name: %1$s}, spec: {leaderService: %1$s}}"
                            .formatted(name));
        }
    }

    SingletonWorkload release(String script) {
        namespace.apply("""
            apiVersion: apps/v1
            kind: %1$s
            metadata: {name: %2$s, labels: {app: %3$s}}
            spec:
              replicas: %4$d
              %5$s
              selector: {matchLabels: {workload: %2$s}}
              template:
                metadata:
                  labels: {workload: %2$s, app: %3$s, version: v%6$d, %7$s}
                  annotations: {%8$s}
                spec:
                  shareProcessNamespace: true
                  volumes: [{name: data, hostPath: {path: %9$s/%3$s, type: DirectoryOrCreate}}]
                  containers:
                    - name: app
                      image: APPLICATION_IMAGE
                      volumeMounts: [{name: data, mountPath: /data}]
                      %10$s
                      command: [sh, -c]
                      args:
                        - |
                          trap exit TERM
                          read -r began _ </proc/uptime
                          while :; do echo "v%6$d $began" >>/data/runs; sleep 0.3; done &
                          cd /dev/shm; rm -f ready
                          httpd -f -p 8080 &
                          (%11$s) &
                          wait $! && wait
                    %12$s
            """.formatted(
                        kind,
                        workload,
                        name,
                        hasStandby ? 2 : 1,
                        hasStandby || !kind.equals("Deployment") ? strategy : "strategy: {type: Recreate}",
                        ++version,
                        hasStandby ? "groupmembership.io/group: " + name + ", " + labels : "",
                        hasStandby ? joined(annotations, "groupmembership.io/", ", ") : "",
                        DIRECTORY,
                        joined(fields, "", "\n" + " ".repeat(10)),
                        script,
                        secondContainer));
        return this;
    }

    private static String joined(Map<String, String> entries, String prefix, String separator) {
        return entries.entrySet().stream()
                .map(one -> prefix + one.getKey() + ": " + one.getValue())
                .collect(Collectors.joining(separator));
    }

    void awaitRollOut() {
        namespace.kubectl("rollout", "status", kind + "/" + workload, "--timeout=" + TIMEOUT.toSeconds() + "s");
    }

    void scale(String other, int replicas) {
        namespace.kubectl("scale", kind + "/" + other, "--replicas=" + replicas);
    }

    List<Pod> pods() {
        return namespace.pods("app", name);
    }

    /** Waits for a pod of the latest release. */
    String newest() {
        return awaitPod("version", "v" + version);
    }

    /** Waits for the pod that runs the server. */
    String active() {
        return awaitPod(hasStandby ? "groupmembership.io/serving" : "app", name);
    }

    private String awaitPod(String label, String value) {
        return await("a pod has the label " + label)
                .until(
                        () -> pods().stream()
                                .map(Pod::getMetadata)
                                .filter(pod -> value.equals(pod.getLabels().get(label)))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow()
                .getName();
    }

    void deleteActive() {
        namespace.kubectl("delete", "pod", active());
    }

    /** In the background and after a moment, because the container's end would fail kubectl exec. */
    void run(String pod, String script) {
        namespace.kubectl("exec", pod, "-c", "app", "--", "sh", "-c", "(sleep 0.3; " + script + ") >/dev/null 2>&1 &");
    }

    /** The lines of a file in /data, without repetitions. */
    List<String> read(String file) {
        return namespace
                .kubectl("exec", "files", "--", "sh", "-c", "uniq /data/" + name + "/" + file + " || true")
                .lines()
                .toList();
    }

    /** The version of each run so far. Fails if two have overlapped. */
    List<String> runs() {
        List<String> runs = read("runs");
        assertThat(runs).as("runs that took turns").doesNotHaveDuplicates();
        return runs.stream().map(run -> run.split(" ", -1)[0]).toList();
    }

    /** Waits until the Group's message has this text, and prints it. */
    void awaitMessage(String text) {
        System.out.println(name + ": "
                + await("the Group says " + text)
                        .until(
                                () -> namespace
                                        .group(name)
                                        .at("/status/message")
                                        .asText(),
                                message -> message.contains(text)));
    }

    /** Gives something that must not happen the time to happen. */
    void assertRunsStay(String... versions) {
        await("the runs").pollDelay(Duration.ofSeconds(15)).until(() -> true);
        assertThat(runs()).containsExactly(versions);
    }

    ConditionFactory await(String what) {
        return Awaitility.await(name + ": " + what)
                .pollInterval(Duration.ofSeconds(1))
                .atMost(TIMEOUT);
    }

    void remove() {
        namespace.kubectl("delete", kind, "-l", "app=" + name, "--wait=false");
        namespace
                .client()
                .pods()
                .inNamespace(namespace.name())
                .withName("calls-" + name)
                .delete();
    }
}
