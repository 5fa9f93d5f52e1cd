package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * Three pods whose command appends a line to one shared file every 50 ms, and knows nothing about leaders. It is a
 * shell with two children: the writer, and a server for the check.
 */
final class WriterPods {
    static final String GROUP = "writers";

    static final String MANIFEST =
            """
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: lines}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            ---
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: writers}
            spec:
              replicas: 3
              selector: {matchLabels: {app: writers}}
              template:
                metadata:
                  labels: {app: writers, groupmembership.io/group: writers}
                  annotations:
                    groupmembership.io/run: while-leader
                    groupmembership.io/trial: "false"
                    groupmembership.io/check: http://127.0.0.1:8080/pids
                spec:
                  securityContext: {fsGroup: 1000}
                  volumes: [{name: data, persistentVolumeClaim: {claimName: lines}}]
                  containers:
                    - name: app
                      image: APPLICATION_IMAGE
                      imagePullPolicy: IfNotPresent
                      securityContext: %s
                      volumeMounts: [{name: data, mountPath: /data}]
                      lifecycle: {preStop: {exec: {command: [sh, -c, 'while test -e /data/hold; do sleep 0.2; done']}}}
                      command: [sh, -c]
                      args:
                        - |
                          write() {
                            trap 'test -e /data/slow || exit 0' TERM
                            while :; do
                              read -r now _ </proc/uptime
                              echo "$GM_FENCING_TOKEN $GM_MEMBER_ID $now" >>/data/lines
                              sleep 0.05
                            done
                          }
                          httpd -f -p 8080 -h /data &
                          server=$!
                          write &
                          echo "shell=$$$$ writer=$! server=$server" >/data/pids
                          wait $!
            """.formatted(Manifests.RESTRICTED.replace("{runAsNonRoot", "{readOnlyRootFilesystem: true, runAsNonRoot"));

    /** @param seconds since the machine was started */
    record Line(long token, String pod, double seconds) {
        static Line of(String text) {
            String[] words = text.split(" ", -1);
            return new Line(Long.parseLong(words[0]), words[1], Double.parseDouble(words[2]));
        }
    }

    private final Kubernetes kubernetes = Kubernetes.get();
    private final Namespace namespace;
    private final String directory;
    private long firstLine = 1;

    WriterPods(Namespace namespace) {
        this(namespace, () -> namespace.apply(MANIFEST));
    }

    /** @param install creates the objects of {@link #MANIFEST} */
    WriterPods(Namespace namespace, Runnable install) {
        this.namespace = namespace;
        install.run();
        namespace.awaitMembers(GROUP, 3);
        String volume = namespace.kubectl("get", "pvc", "lines", "-o", "jsonpath={.spec.volumeName}");
        directory = kubernetes.kubectl("get", "pv", volume, "-o", "jsonpath={.spec.local.path}");
        namespace.await("somebody writes", () -> !onVolume("cat lines || true").isEmpty());
    }

    private String onVolume(String script) {
        return kubernetes.onServer("sh", "-c", "cd " + directory + " && " + script);
    }

    Line last() {
        return Line.of(onVolume("tail -n 1 lines").strip());
    }

    /** From the first line with this token on. */
    List<Line> since(long token) {
        return onVolume("tail -n +" + firstLine + " lines | sed -n '/^" + token + " /,$p'")
                .lines()
                .map(Line::of)
                .toList();
    }

    /** Hides the lines so far from {@link #since}. */
    void forget() {
        firstLine = Long.parseLong(onVolume("wc -l <lines").strip()) + 1;
    }

    /** Whether the writer goes on after SIGTERM. */
    void shutDownSlowly(boolean slowly) {
        onVolume(slowly ? "touch slow" : "rm -f slow");
    }

    /** Whether the preStop hooks of deleted pods wait. */
    void holdHooks(boolean hold) {
        onVolume(hold ? "touch hold" : "rm -f hold");
    }

    /** Runs kill in the pod that writes; the arguments may name $shell, $writer and $server. */
    void kill(String pod, String arguments) {
        // in the background and after a moment, because the container's end would fail kubectl exec
        namespace.kubectl(
                "exec",
                pod,
                "-c",
                "app",
                "--",
                "sh",
                "-c",
                ". /data/pids; (sleep 0.3; kill " + arguments + ") >/dev/null 2>&1 &");
    }

    void rollOut() {
        namespace.kubectl("rollout", "restart", "deployment/writers");
        namespace.kubectl("rollout", "status", "deployment/writers", Namespace.TIMEOUT_OPTION);
        awaitOnlyCurrentPods();
    }

    /** Waits until the members in the cluster {@code demo} are the pods that are not being deleted. */
    void awaitOnlyCurrentPods() {
        namespace.await(
                "only the current pods are members",
                () -> namespace.view("demo", GROUP).findValuesAsText("memberId").stream()
                        .sorted()
                        .toList()
                        .equals(namespace.pods("app", "writers").stream()
                                .map(pod -> pod.getMetadata().getName())
                                .sorted()
                                .toList()));
    }

    /** Prints the longest gap in the work. Asserts that the work goes on, and that no two leaders have worked at once. */
    void measure(String event, Runnable steps) {
        forget();
        long token = last().token();
        double began = PodTimer.uptime();
        steps.run();
        double ended = PodTimer.uptime();
        namespace.await("somebody writes", () -> last().seconds() > ended);

        List<Line> lines = since(token);
        assertThat(lines).extracting(Line::token).isNotEmpty().isSorted();
        double idle = IntStream.range(1, lines.size())
                .mapToDouble(i -> lines.get(i).seconds() - lines.get(i - 1).seconds())
                .max()
                .orElseThrow();
        System.out.printf(Locale.ROOT, "| %s | took %.0f s | longest gap %.1f s |%n", event, ended - began, idle);
    }
}
