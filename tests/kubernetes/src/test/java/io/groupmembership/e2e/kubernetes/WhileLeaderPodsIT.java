package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.groupmembership.e2e.kubernetes.WriterPods.Line;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * An unchanged image runs in one pod at a time, whatever happens to the leader, in a namespace that is {@code restricted}.
 * Prints how long nobody wrote in each failover.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class WhileLeaderPodsIT {
    private static final String APP = "app";
    private static final String SIDECAR = "groupmembership";

    private final Kubernetes kubernetes = Kubernetes.get();
    private final SystemDeployment operator = SystemDeployment.operator();
    private final Namespace namespace = new Namespace("while-leader");
    private WriterPods writers;

    @BeforeAll
    void threeWriters() {
        kubernetes.kubectl("label", "namespace", namespace.name(), "pod-security.kubernetes.io/enforce=restricted");
        // the settings of gm up --fast, which allow a lease of 1 s x 3
        namespace.apply(Manifests.cluster(
                "demo", 1, "env: [{name: GM_NODE_TIMEOUT, value: 1s}, {name: GM_TICK, value: 250ms}]"));
        namespace.awaitReady("demo", 1);
        namespace.apply(Manifests.groupWithService(WriterPods.GROUP, "demo"));
        writers = new WriterPods(namespace);
    }

    @AfterEach
    void shutDownAtOnce() {
        writers.shutDownSlowly(false);
        writers.holdHooks(false);
    }

    @AfterAll
    void close() {
        operator.restore();
        namespace.close();
    }

    // ---- what happens to the leader

    @Test
    @Order(1)
    void theServicesAndTheLabelFollowADrain() {
        String drained = failover("drained", pod -> annotate(pod, "drain=true"));

        String next = writers.last().pod();
        namespace.await(
                "only the leader gets traffic",
                () -> namespace.endpoints("writers-members").equals(Set.of(next))
                        && namespace.endpoints("writers-leader").equals(Set.of(next)));
        namespace.await(
                "the leader has the label", () -> labelled(WriterPods.GROUP).equals(List.of(next)));
        assertThat(log(drained)).contains("the member no longer leads", "gm-launcher: stopped " + drained);
        assertThat(app(drained).getRestartCount()).as("it stands by").isZero();
        annotate(drained, "drain-");
        awaitStandbys();
    }

    @Test
    @Order(2)
    void theWriterIsKilled() {
        String pod = failover("writer killed", leader -> writers.kill(leader, "-KILL $writer"));

        namespace.await(
                "the container has its exit code",
                () -> app(pod).getLastState().getTerminated() != null
                        && app(pod).getLastState().getTerminated().getExitCode() == 137);
    }

    @Test
    @Order(2)
    void theShellIsKilledAndItsChildLives() {
        writers.shutDownSlowly(true);
        failover("shell killed, its child ignores SIGTERM", pod -> writers.kill(pod, "-KILL $shell"));
    }

    @Test
    @Order(2)
    void thePodIsDeleted() {
        failover("pod deleted", pod -> namespace.kubectl("delete", "pod", pod, "--wait=false"));
    }

    @Test
    @Order(2)
    void theSidecarGetsSigterm() {
        failover("SIGTERM to the sidecar", pod -> namespace.signal(pod, SIDECAR, "SIGTERM"));
    }

    @Test
    @Order(2)
    void theSidecarIsKilled() {
        failover("sidecar killed", pod -> {
            namespace.kill(pod, SIDECAR);
            awaitRow("Unavailable +SidecarRestarted +\\d+s");
        });
    }

    @Test
    @Order(2)
    void thePodIsDeletedByForce() {
        failover("pod deleted by force", pod -> {
            namespace.signal(pod, SIDECAR, "SIGSTOP");
            namespace.kubectl("delete", "pod", pod, "--force", "--grace-period=0");
            awaitRow("Unavailable +LeaderPodGone +\\d+s");
        });
        awaitRow("Healthy");
    }

    @Test
    @Order(2)
    void aTerminatingLeaderWorksDuringItsHookAndATerminatingStandbyNeverLeads() {
        Line before = awaitStandbys();
        String standby = namespace
                .view("demo", WriterPods.GROUP)
                .path("members")
                .valueStream()
                .filter(member -> !member.path("memberId").asText().equals(before.pod()))
                .min(Comparator.comparingLong(member -> member.path("leadOrder")
                        .asLong(member.path("incarnation").asLong())))
                .orElseThrow()
                .path("memberId")
                .asText();
        writers.holdHooks(true);
        // a standby runs no hook, and would be gone at once
        namespace.signal(standby, APP, "SIGSTOP");
        namespace.kubectl("delete", "pod", standby, before.pod(), "--grace-period=300", "--wait=false");
        namespace.awaitMembers(WriterPods.GROUP, 5);
        assertWritesOn(before, Duration.ofSeconds(5));

        writers.kill(before.pod(), "-KILL $writer");
        namespace.await("another pod writes", () -> writers.last().token() > before.token());
        assertWritesOn(writers.last(), Duration.ofSeconds(5));
        namespace.signal(standby, APP, "SIGCONT");
        writers.holdHooks(false);
        awaitStandbys();

        List<Line> lines = writers.since(before.token());
        for (int i = 1; i < lines.size(); i++) {
            if (lines.get(i).token() != lines.get(i - 1).token()) {
                System.out.printf(
                        Locale.ROOT,
                        "failover: to a %s pod, nobody wrote for %.1f s%n",
                        lines.get(i).pod().equals(standby) ? "terminating" : "running",
                        lines.get(i).seconds() - lines.get(i - 1).seconds());
            }
        }
        assertThat(lines.stream().map(Line::pod).distinct())
                .doesNotContain(standby)
                .hasSize(2);
    }

    private void awaitRow(String end) {
        namespace.await("the group's row ends with " + end, () -> {
            String table = namespace.kubectl("get", "groups", WriterPods.GROUP);
            boolean matches = table.strip().matches("(?s).* " + end);
            if (matches) {
                System.out.println(table
                        + namespace
                                .group(WriterPods.GROUP)
                                .at("/status/message")
                                .asText());
            }
            return matches;
        });
    }

    @Test
    @Order(2)
    void everythingIsKilled() {
        failover("everything killed", pod -> {
            ContainerCheck.declareExitBy("SIGKILL", namespace.containerId(pod, SIDECAR));
            kubernetes.onServer("kill", "-KILL", namespace.pid(pod, SIDECAR), namespace.pid(pod, APP));
        });
    }

    @Test
    @Order(2)
    void thePodIsCutOff() {
        namespace.cutOff(failover("cut off", pod -> namespace.cutOff(pod, APP, true)), APP, false);
    }

    @Test
    @Order(2)
    void thePodIsCutOffAndItsWriterShutsDownSlowly() {
        writers.shutDownSlowly(true);
        namespace.cutOff(
                failover("cut off, the writer ignores SIGTERM", pod -> namespace.cutOff(pod, APP, true)), APP, false);
    }

    @Test
    @Order(2)
    void theSidecarIsFrozen() {
        writers.shutDownSlowly(true);
        String frozen = failover("sidecar frozen", pod -> namespace.signal(pod, SIDECAR, "SIGSTOP"));

        assertThat(log(frozen)).contains("the lease was not renewed in time");
        namespace.signal(frozen, SIDECAR, "SIGCONT");
    }

    @Test
    @Order(2)
    void theApplicationIsFrozen() {
        failover("application frozen, with a check", pod -> writers.kill(pod, "-STOP $shell $writer $server"));
    }

    /** The launcher is paused too, so only the token protects from a late write. */
    @Test
    @Order(2)
    void theStoreRefusesTheLateWriteOfAPausedPod() throws Exception {
        Line before = awaitStandbys();
        assertThat(putIfLeader(before.token())).isIn(200, 201);

        failover("everything paused", pod -> tasks("pause", pod));
        tasks("resume", before.pod());

        assertThat(putIfLeader(before.token())).isEqualTo(409);
        namespace.await(
                "the late command has ended",
                () -> log(before.pod()).contains("stopped " + before.pod() + " token " + before.token()));
        // the file checks no token, so it may have a late line, which the next test would blame on its own fault
        writers.forget();
    }

    @Test
    @Order(3)
    void aRollOutAndAShortLeaseLeaveOneWriter() {
        heartbeat("{\"intervalMillis\":1000,\"misses\":3}");
        // new pods, because a lease never gets shorter
        Line before = writers.last();
        namespace.kubectl("rollout", "restart", "deployment/writers");
        namespace.kubectl("rollout", "status", "deployment/writers", Namespace.TIMEOUT_OPTION);
        String leader = awaitStandbys().pod();
        assertThat(writers.since(before.token()).stream().map(Line::token).toList())
                .isSorted();
        assertThat(namespace.kubectl("logs", leader, "-c", SIDECAR)).contains("to stop instead of 2s");
        writers.shutDownSlowly(true);

        failover("1 s x 3: sidecar killed, the writer ignores SIGTERM", pod -> namespace.kill(pod, SIDECAR));
        namespace.cutOff(
                failover("1 s x 3: cut off, the same writer", pod -> namespace.cutOff(pod, APP, true)), APP, false);
        heartbeat("null");
    }

    @Test
    @Order(6)
    void aGroupOutlastsItsNodesAndARestartedSidecarDoesNotCostTheLease() {
        namespace.kubectl(
                "patch",
                "gmg",
                WriterPods.GROUP,
                "--type=merge",
                "-p",
                "{\"spec\":{\"outlastSeconds\":100,\"preempt\":true}}");
        String policy = "/v1/namespaces/" + namespace.name() + "/groups/" + WriterPods.GROUP + "/policy";
        namespace.await(
                "the policy is in force",
                () -> namespace.get("demo", policy).path("preempt").asBoolean());
        Line before = awaitStandbys();
        assertWritesOn(before, Duration.ofSeconds(10));

        operator.scale(0);
        namespace.kubectl("scale", "statefulset", "demo", "--replicas=0");
        namespace.kubectl("delete", "pod", "demo-0", "--force", "--grace-period=0", "--ignore-not-found");
        assertWritesOn(before, Duration.ofSeconds(90));
        namespace.kubectl("scale", "statefulset", "demo", "--replicas=1");
        assertWritesOn(before, Duration.ofSeconds(40));
        operator.restore();

        assertThat(log(before.pod())).doesNotContain("stopping " + before.pod() + " token " + before.token());
        for (String signal : List.of("SIGKILL", "SIGTERM")) {
            String pod = failover(
                    "outlast: " + signal + " to the sidecar", leader -> namespace.signal(leader, SIDECAR, signal));
            awaitStandbys();
            assertThat(namespace
                            .get("demo", policy.replace("policy", "removals/" + pod))
                            .path("probes")
                            .toString())
                    .contains("nothing relies on its lease");
        }
        failover("outlast: writer killed", leader -> writers.kill(leader, "-KILL $writer"));
        failover("outlast: pod deleted", pod -> namespace.kubectl("delete", "pod", pod, "--wait=false"));
    }

    private void assertWritesOn(Line before, Duration time) {
        double endSeconds = writers.last().seconds() + time.toSeconds();
        namespace.await("it writes on", () -> writers.last().seconds() > endSeconds);
        assertThat(writers.last().token()).isEqualTo(before.token());
    }

    /** Returns the former leader. */
    private String failover(String what, Consumer<String> fault) {
        Line before = awaitStandbys();
        double began = writers.last().seconds();
        fault.accept(before.pod());
        namespace.await(
                "another pod has written for a second",
                () -> writers.since(before.token()).stream()
                                .filter(line -> !line.pod().equals(before.pod()))
                                .count()
                        >= 20);

        List<Line> lines = writers.since(before.token());
        assertThat(lines.stream().map(Line::token).toList())
                .as("%s: no run writes after the next has begun", what)
                .isSorted();
        Line next = lines.stream()
                .filter(line -> !line.pod().equals(before.pod()))
                .findFirst()
                .orElseThrow();
        assertThat(next.token()).isGreaterThan(before.token());
        double lastWrite = lines.get(lines.indexOf(next) - 1).seconds();
        System.out.printf(
                Locale.ROOT,
                "failover: %-52s next writer after %4.1f s, nobody wrote for %4.1f s%n",
                what,
                next.seconds() - began,
                next.seconds() - lastWrite);
        return before.pod();
    }

    /** Waits until the leader's check passes, and the others can take over. Returns the leader's last line. */
    private Line awaitStandbys() {
        namespace.await("one writer and two standbys", () -> {
            JsonNode view = namespace.view("demo", WriterPods.GROUP);
            List<Pod> pods = namespace.pods("app", "writers");
            return pods.size() == 3
                    && pods.stream().allMatch(Readiness::isPodReady)
                    && pods.stream()
                            .anyMatch(pod -> pod.getMetadata()
                                    .getName()
                                    .equals(view.path("leader").asText()))
                    && view.path("members")
                                    .valueStream()
                                    .filter(WhileLeaderPodsIT::canLead)
                                    .count()
                            == 3
                    && namespace
                            .endpoints("writers-leader")
                            .equals(Set.of(view.path("leader").asText()))
                    && writers.last().pod().equals(view.path("leader").asText());
        });
        return writers.last();
    }

    private static boolean canLead(JsonNode member) {
        return !member.path("drained").asBoolean() && member.path("leadOrder").asLong(1) != 0;
    }

    private void heartbeat(String json) {
        namespace.kubectl(
                "patch", "gmg", WriterPods.GROUP, "--type=merge", "-p", "{\"spec\":{\"heartbeat\":" + json + "}}");
    }

    private void tasks(String verb, String pod) {
        for (String container : List.of(APP, SIDECAR)) {
            kubernetes.onServer("ctr", "-n", "k8s.io", "task", verb, namespace.containerId(pod, container));
        }
    }

    /** Writes a key with a fencing token, and returns the status. */
    private int putIfLeader(long token) throws IOException, InterruptedException {
        String path = "/v1/namespaces/" + namespace.name() + "/groups/writers/if-leader/" + token + "/kv/result";
        return namespace.nodes("demo").apis().getFirst().putText(path, "x").status();
    }

    // ---- other pods

    @Test
    @Order(4)
    void anImageWithoutAShellRunsInAPodThatSharesItsProcesses() {
        namespace.apply(bare("bare-1")).awaitMembers("bare", 1);
        namespace.apply(bare("bare-2")).awaitMembers("bare", 2);
        namespace.await("the first one runs", () -> processes("bare-1").contains("/bin/pause as-leader"));
        assertThat(processes("bare-2")).doesNotContain("/bin/pause as-leader");

        annotate("bare-1", "drain=true");

        namespace.await("the second one runs", () -> processes("bare-2").contains("/bin/pause as-leader"));
        assertThat(processes("bare-1")).doesNotContain("/bin/pause as-leader").contains("sleep 3600");
        assertThat(status("bare-1")).allMatch(container -> container.getRestartCount() == 0);

        // as for an image with this STOPSIGNAL
        namespace.signal("bare-1", APP, "SIGUSR1");
        namespace.await(
                "the standby has ended", () -> app("bare-1").getLastState().getTerminated() != null);
        assertThat(app("bare-1").getLastState().getTerminated().getExitCode()).isEqualTo(128 + 10);
        namespace.kubectl("delete", "pod", "bare-1", "bare-2", "--wait=false");
    }

    private static String bare(String name) {
        return """
                apiVersion: v1
                kind: Pod
                metadata:
                  name: %s
                  labels: {groupmembership.io/group: bare}
                  annotations: {groupmembership.io/run: while-leader}
                spec:
                  shareProcessNamespace: true
                  containers:
                    - {name: app, image: "docker.io/local/pause:1", command: [/bin/pause], args: [as-leader], securityContext: %2$s}
                    - {name: other, image: APPLICATION_IMAGE, command: [sleep, "3600"], securityContext: %2$s}
                """.formatted(name, Manifests.RESTRICTED);
    }

    private List<String> processes(String pod) {
        return namespace
                .kubectl("exec", pod, "-c", "other", "--", "ps", "-o", "args")
                .lines()
                .map(String::strip)
                .toList();
    }

    @Test
    @Order(4)
    void aPodThatCannotStandByIsRefusedWithTheReason() {
        assertThatThrownBy(() -> namespace.apply(bare("refused").replace("command: [/bin/pause], ", "")))
                .hasMessageContaining("container 'app' needs a command");
        assertThatThrownBy(() -> namespace.apply(
                        bare("refused").replace("args: [as-leader]", "livenessProbe: {grpc: {port: 80}}")))
                .hasMessageContaining("must use httpGet, tcpSocket or exec");
    }

    @Test
    @Order(5)
    void theSampleRunsOnceAndARestartedOperatorMovesItsLabel() throws IOException {
        namespace.apply(Files.readString(Kubernetes.HOME.resolve("deploy/samples/while-leader.yaml"))
                .replace("image: busybox:1", "image: APPLICATION_IMAGE"));
        namespace.kubectl("rollout", "status", "deployment/worker", Namespace.TIMEOUT_OPTION);
        namespace.awaitMembers("jobs", 3);
        namespace.await(
                "the label leads to the log",
                () -> namespace
                        .kubectl("logs", "-l", "groupmembership.io/leader=jobs")
                        .contains("working with token"));
        String first = labelled("jobs").getFirst();

        operator.scale(0);
        namespace.kubectl(
                "exec",
                first,
                "-c",
                APP,
                "--",
                "wget",
                "-qO-",
                "--post-data=",
                "http://127.0.0.1:7117/v1/self?drained=true");
        namespace.await("another pod leads", () -> !List.of("", first).contains(leaderOf("jobs")));
        assertThat(labelled("jobs")).containsExactly(first);
        operator.restore();

        namespace.await("the label has moved", () -> labelled("jobs").equals(List.of(leaderOf("jobs"))));
        assertThat(namespace.view("demo", "jobs").path("members").valueStream().filter(WhileLeaderPodsIT::canLead))
                .as("the operator leaves a drain alone that is not its own")
                .hasSize(2);
    }

    private String leaderOf(String group) {
        return namespace.view("demo", group).path("leader").asText("");
    }

    private List<String> labelled(String group) {
        return namespace.pods("groupmembership.io/leader", group).stream()
                .map(pod -> pod.getMetadata().getName())
                .toList();
    }

    private void annotate(String pod, String change) {
        namespace.kubectl("annotate", "pod", pod, "groupmembership.io/" + change);
    }

    private String log(String pod) {
        return namespace.kubectl("logs", pod, "-c", APP);
    }

    private ContainerStatus app(String pod) {
        return status(pod).getFirst();
    }

    private List<ContainerStatus> status(String pod) {
        return namespace
                .client()
                .pods()
                .inNamespace(namespace.name())
                .withName(pod)
                .get()
                .getStatus()
                .getContainerStatuses();
    }
}
