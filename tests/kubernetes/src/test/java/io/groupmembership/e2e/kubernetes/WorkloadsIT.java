package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Probes, trials, policies and the host's network, in the shapes that other people's workloads have. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class WorkloadsIT {
    private static final String SERVES = "exec httpd -f -p 8080 -h /bin";
    private static final String READY = "readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1}";

    private final Kubernetes kubernetes = Kubernetes.get();
    private final SystemDeployment operator = SystemDeployment.operator();
    private final Namespace namespace = new Namespace("workloads");

    @BeforeAll
    void aCluster() {
        namespace.apply(Manifests.cluster("demo", 1)).awaitReady("demo", 1);
    }

    @AfterEach
    void clear() {
        operator.restore();
        namespace.kubectl("delete", "deployments,statefulsets,networkpolicies", "-l", "test", "--wait=false");
    }

    @AfterAll
    void close() {
        namespace.close();
    }

    /** In the group of its name, with a short trial. */
    private static String workload(String kind, String name, int replicas, String script, String probes) {
        return """
        apiVersion: apps/v1
        kind: %1$s
        metadata: {name: %2$s, labels: {test: "true"}}
        spec:
          replicas: %3$d
          selector: {matchLabels: {app: %2$s}}
          template:
            metadata:
              labels: {app: %2$s, groupmembership.io/group: %2$s}
              annotations: {groupmembership.io/run: while-leader, groupmembership.io/trial-time: 3s}
            spec:
              terminationGracePeriodSeconds: 8
              containers: [{name: app, image: APPLICATION_IMAGE, command: [sh, -c, '%4$s'], %5$s}]
        """.formatted(kind, name, replicas, script, probes);
    }

    private static String annotated(String workload, String annotation) {
        return workload.replace("annotations: {", "annotations: {groupmembership.io/" + annotation + ", ");
    }

    private void rollOut(String resource, String manifest) {
        namespace.apply(manifest).kubectl("rollout", "status", resource, Namespace.TIMEOUT_OPTION);
    }

    private String serving(String group) {
        return namespace.kubectl(
                "get", "pods", "-l", "groupmembership.io/serving=" + group, "-o", "jsonpath={.items[*].metadata.name}");
    }

    private String awaitServingOtherThan(String group, String former) {
        AtomicReference<String> found = new AtomicReference<>();
        namespace.await(
                "another pod serves", () -> !List.of("", former).contains(found.updateAndGet(_ -> serving(group))));
        return Objects.requireNonNull(found.get());
    }

    private int restarts(String pod) {
        return Integer.parseInt(
                namespace.kubectl("get", "pod", pod, "-o", "jsonpath={.status.containerStatuses[0].restartCount}"));
    }

    @Test
    void aSlowStartCountsFromEachRunAndAFailureThenRestartsTheContainer() {
        rollOut(
                "deployment/slow",
                workload(
                        "Deployment",
                        "slow",
                        2,
                        "sleep 8; touch /dev/shm/started /dev/shm/live; " + SERVES,
                        "startupProbe: {exec: {command: [test, -f, /dev/shm/started]}, periodSeconds: 1, failureThreshold: 40},"
                                + " livenessProbe: {exec: {command: [test, -f, /dev/shm/live]}, periodSeconds: 1}, "
                                + READY));
        String first = awaitServingOtherThan("slow", "");
        assertThat(restarts(first)).isZero();

        namespace.kubectl("exec", first, "-c", "app", "--", "rm", "/dev/shm/live", "/dev/shm/started");

        assertThat(restarts(awaitServingOtherThan("slow", first))).isZero();
        namespace.await("the first one has been restarted", () -> restarts(first) == 1);
        assertThat(namespace.kubectl("events", "--for", "pod/" + first)).contains("the probe's command exited with 1");
    }

    @Test
    void theOnlyReplicaOutlastsAReleaseThatCrashesLateAndWaitsForTheOperator() {
        rollOut(
                "deployment/one",
                workload(
                        "Deployment",
                        "one",
                        1,
                        "trap \"sleep 4; echo flushed; exit\" TERM; httpd -f -p 8080 & wait",
                        READY));
        String old = awaitServingOtherThan("one", "");
        namespace.apply(
                "{apiVersion: v1, kind: Service, metadata: {name: one}, spec: {selector: {app: one}, ports: [{port: 8080}]}}");
        operator.scale(0);

        namespace.apply(annotated(
                workload("Deployment", "one", 1, "httpd -p 8080; sleep 2; exit 5", READY), "priority: \"9\""));
        namespace.await(
                "the new pod has joined",
                () -> namespace.pods("app", "one").stream()
                                .filter(pod -> namespace
                                        .kubectl(
                                                "get",
                                                "pod",
                                                pod.getMetadata().getName(),
                                                "-o",
                                                "jsonpath={.status.phase}")
                                        .equals("Running"))
                                .count()
                        == 2);
        assertThat(namespace.kubectl("logs", old, "-c", "app")).doesNotContain("stopping");
        operator.restore();

        namespace.awaitEvent("one", "TrialFailed: .* exited with code 5 .* the previous revision leads again");
        namespace.await("the old pod serves again", () -> serving("one").equals(old));
        assertThat(namespace.kubectl("logs", old, "-c", "app"))
                .as("it has had its grace period")
                .contains("flushed");
        namespace.await(
                "the Service is named",
                () -> namespace
                        .kubectl("events", "--for", "service/one")
                        .contains("groupmembership.io/leader-of: one"));

        rollOut("deployment/one", workload("Deployment", "one", 1, SERVES, READY));
        awaitServingOtherThan("one", old);
    }

    @Test
    void aStatefulSetStopsAtAReleaseThatNeverListensAndGoesOnWithAGoodOne() {
        rollOut("statefulset/set", workload("StatefulSet", "set", 2, SERVES, READY));

        namespace.apply(annotated(workload("StatefulSet", "set", 2, "exec sleep 900", READY), "trial-limit: 8s"));

        namespace.awaitEvent("set", "TrialFailed: set-1 .*trial-limit of 8s");
        namespace.await("the old pod serves again", () -> serving("set").equals("set-0"));
        namespace.apply(workload("StatefulSet", "set", 2, "true; " + SERVES, READY));
        namespace.kubectl("delete", "pod", "set-1");
        namespace.kubectl("rollout", "status", "statefulset/set", Namespace.TIMEOUT_OPTION);
        assertThat(awaitServingOtherThan("set", "set-0")).isEqualTo("set-1");
    }

    @Test
    void aSecondWorkloadOfTheGroupRollsOutAndSoDoesOneThatIsRecreated() {
        rollOut("deployment/pair", workload("Deployment", "pair", 1, SERVES, READY));
        String second = workload("Deployment", "second", 2, SERVES, READY)
                .replace("group: second", "group: pair")
                .replace("  replicas:", "  strategy: {type: Recreate}\n  replicas:");

        rollOut("deployment/second", second);
        rollOut("deployment/second", second.replace("exec httpd", "true; exec httpd"));

        assertThat(awaitServingOtherThan("pair", "")).startsWith("second-");
        assertThat(namespace.events().filter(event -> event.startsWith("pair ") && event.contains(" Trial")))
                .hasSize(6)
                .noneMatch(event -> event.contains("TrialFailed"));
    }

    @Test
    void aReleaseThatFailsOnlyItsLivenessProbeIsStoppedAlsoAtACpuLimit() {
        String live =
                "livenessProbe: {tcpSocket: {port: 8080}, periodSeconds: 5}, resources: {limits: {cpu: 200m, memory: 64Mi}}";
        rollOut("deployment/live", workload("Deployment", "live", 2, SERVES, live));

        namespace.apply(workload("Deployment", "live", 2, "exec sleep 900", live));

        namespace.awaitEvent("live", "TrialFailed: .* exited with code 143 .* the previous revision leads again");
        assertThat(namespace.events().filter(event -> event.startsWith("live ")))
                .as("no pod had to join twice")
                .noneMatch(event -> event.contains(" Replaced: "));
    }

    /** The test's network enforces no policies, so the packets are dropped by hand. */
    @Test
    void thePolicyThatBlocksHeartbeatsIsNamedWithItsRemedy(@TempDir Path directory) throws IOException {
        namespace.apply(Manifests.deployment("closed", "closed", 1)).awaitMembers("closed", 1);
        namespace.apply(
                "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: only-web, labels: {test: 'true'}},"
                        + " spec: {podSelector: {matchLabels: {app: closed}}, ingress: [{ports: [{port: 8080}]}]}}");
        namespace
                .containers("closed-.*", "groupmembership")
                .mayFailLiveness("the test cuts this pod off, also from its kubelet");
        namespace.cutOff(
                namespace.pods("app", "closed").getFirst().getMetadata().getName(), "app", true);

        namespace.awaitCondition(
                "closed", "NetworkBlocked", "True NetworkPolicy: NetworkPolicy only-web may block the heartbeats");
        Workstation workstation = Workstation.of(kubernetes, directory);
        String report = String.valueOf(
                catchThrowable(() -> workstation.gm("check", "kubernetes")).getMessage());
        System.out.println(report);
        namespace.apply(report.replaceFirst("(?s).*echo '(.*?)' \\| kubectl apply.*", "$1"));

        namespace.await(
                "the condition is gone",
                () -> !namespace.group("closed").toString().contains("NetworkBlocked"));
        namespace.kubectl("delete", "deployment", "closed", "--wait=false");
    }

    @Test
    void podsOnTheHostsNetworkJoinWithPortsOfTheirOwn() {
        for (int port : List.of(7217, 7317)) {
            namespace.apply("""
        apiVersion: v1
        kind: Pod
        metadata:
          name: host-%d
          labels: {groupmembership.io/group: hosts}
          annotations: {groupmembership.io/host-ports: "%d,%d", groupmembership.io/readiness: member}
        spec: {hostNetwork: true, terminationGracePeriodSeconds: 1, containers: [{name: app, image: APPLICATION_IMAGE, command: [sleep, "900"]}]}
        """.formatted(port, port, port + 1));
        }

        namespace.kubectl("wait", "--for=condition=Ready", "pod/host-7217", "pod/host-7317", Namespace.TIMEOUT_OPTION);

        assertThat(namespace.kubectl(
                        "exec", "host-7317", "-c", "app", "--", "wget", "-qO-", "http://127.0.0.1:7317/v1/self"))
                .contains("\"state\":\"member\"", "host-7317");
    }
}
