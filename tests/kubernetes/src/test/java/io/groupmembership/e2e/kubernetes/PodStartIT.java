package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * A labelled pod starts while Kubernetes reports late, while the GM nodes refuse it, or while its sidecar is slow or
 * broken. The fixture fails each test if a healthy sidecar restarts.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class PodStartIT {
    private static final String SIDECAR = "groupmembership";
    private static final String STALE_ADDRESS = "10.42.255.254";

    /** Refuses the status of a pod with the label held, because no such Service exists. It lets the stale address pass. */
    private static final String STATUS_HOLD = """
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingWebhookConfiguration
            metadata: {name: hold-pod-status}
            webhooks:
              - name: hold.example.com
                admissionReviewVersions: [v1]
                sideEffects: None
                clientConfig: {service: {namespace: start-team, name: missing}}
                objectSelector: {matchLabels: {held: "yes"}}
                rules: [{apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods/status]}]
                matchConditions:
                  - {name: is-news, expression: "!has(object.status.podIP) || object.status.podIP != '%s'"}
            """.formatted(STALE_ADDRESS);

    private static final String NO_WAIT = "groupmembership.io/wait-for-sidecar: 'false'";
    private static final String PAUSE_FILE = "/run/containerd/io.containerd.grpc.v1.cri/sandboxes/*/shm/paused";

    private final Kubernetes kubernetes = Kubernetes.get();
    private final Namespace platform = new Namespace("start-platform");
    private final Namespace team = new Namespace("start-team");
    private Workstation workstation;

    @BeforeAll
    void aSharedCluster(@TempDir Path directory) throws IOException {
        workstation = Workstation.of(kubernetes, directory);
        team.apply(STATUS_HOLD);
        allowTeam("yes");
        platform.apply(Manifests.cluster(
                "shared", 1, "allowedNamespaces: {from: Selector, selector: {matchLabels: {start-test: 'yes'}}}"));
        platform.awaitReady("shared", 1);
    }

    @AfterEach
    void deletePods() {
        team.kubectl("label", "pods", "--all", "held-");
        team.kubectl("delete", "pods", "--all");
    }

    @AfterAll
    void close() {
        kubernetes.kubectl("delete", "validatingwebhookconfiguration", "hold-pod-status");
        team.close();
        platform.close();
    }

    @Test
    void aSidecarWaitsWhileItsAddressIsMissingOrStale() {
        Pod pod = injected("late", "sleep infinity");
        pod.getMetadata().getLabels().put("held", "yes");
        create(pod);
        String early = "waiting to join: Kubernetes does not list";
        awaitSidecarLog("late", early, 1);
        assertThat(team.kubectl("get", "pod/late", "-o", "jsonpath={.status.podIP}"))
                .isEmpty();

        String stale = "{\"status\":{\"podIP\":\"%1$s\",\"podIPs\":[{\"ip\":\"%1$s\"}]}}".formatted(STALE_ADDRESS);
        team.kubectl("patch", "pod/late", "--subresource=status", "--type=merge", "-p", stale);
        // the first of these two lines may be about a request from before
        awaitSidecarLog("late", early, countInSidecarLog("late", early) + 2);
        assertThat(sidecarLog("late")).doesNotContain("admitted", "refuse");

        team.kubectl("label", "pod/late", "held-");
        team.awaitMembers("late", 1);
    }

    @Test
    void aPodOfANamespaceThatIsNoLongerAllowedStaysReadyAndJoinsOnceItIsAllowedAgain() {
        create(injected("barred", "until rm /dev/shm/exit 2>/dev/null; do sleep 0.2; done"));
        team.awaitMembers("barred", 1);
        allowTeam("no");
        try {
            // the GM nodes remember for some seconds that a namespace is allowed, but not across a restart
            platform.kubectl("delete", "pod/shared-0");
            platform.kubectl("wait", "--for=create", "pod/shared-0", Namespace.TIMEOUT_OPTION);
            platform.kubectl("wait", "--for=condition=Ready", "pod/shared-0", Namespace.TIMEOUT_OPTION);
            team.kubectl("exec", "barred", "-c", "app", "--", "touch", "/dev/shm/exit");
            awaitSidecarLog("barred", "the nodes refuse the join", 1);

            awaitReady("barred");
            team.awaitCondition("barred", "Ready", "^False NamespaceNotAllowed");
            assertThatThrownBy(() -> workstation.gm("check", "kubernetes"))
                    .hasMessageContaining("group start-team/barred: Refused (NamespaceNotAllowed)");
        } finally {
            allowTeam("yes");
        }
        team.awaitMembers("barred", 1);
        team.await(
                "the Group is healthy",
                () -> team.group("barred").at("/status/state").asText().equals("Healthy"));
    }

    @Test
    void aPodWhoseTokenIsInvalidStaysReadyAndItsGroupTellsWhy() {
        create(injected("orphan", "until rm /dev/shm/exit 2>/dev/null; do sleep 0.2; done"));
        team.awaitMembers("orphan", 1);
        // Kubernetes creates the account again, but the pod's token names the old one
        team.kubectl("delete", "serviceaccount/default");
        platform.await(
                "the GM node has noticed",
                () -> platform.kubectl("logs", "shared-0").contains("token is invalid"));
        team.kubectl("exec", "orphan", "-c", "app", "--", "touch", "/dev/shm/exit");

        team.await(
                "the Group has the reason",
                () -> team.group("orphan").at("/status/reason").asText().equals("JoinRefused"));
        assertThatThrownBy(() -> workstation.gm("check", "kubernetes"))
                .satisfies(failure -> System.out.println(failure.getMessage()))
                .hasMessageContainingAll("start-team/orphan: Down (JoinRefused)", "token is invalid");
        awaitReady("orphan");
    }

    @Test
    void theApplicationWaitsForASlowSidecar() {
        createWithPausedJava(injected("patient", "wget -qO- 127.0.0.1:7117/healthz; sleep infinity"));

        Awaitility.await("the application does not start")
                .during(Duration.ofSeconds(10))
                .until(() -> !team.kubectl(
                                "get",
                                "events",
                                "--field-selector=involvedObject.name=patient,involvedObject.fieldPath=spec.containers{app}",
                                "-o",
                                "name")
                        .contains("event"));
        kubernetes.onServer("sh", "-c", "rm " + PAUSE_FILE);

        team.awaitMembers("patient", 1);
        assertThat(team.kubectl("logs", "patient", "-c", "app")).isEqualTo("ok\n");
    }

    @Test
    void anApplicationThatDoesNotWaitStartsAtOnceAndItsFirstRequestWaits() {
        createWithPausedJava(injected("eager", "echo runs; wget -qO- 127.0.0.1:7117/healthz; sleep infinity", NO_WAIT));
        awaitReady("eager");
        Awaitility.await("the request waits")
                .during(Duration.ofSeconds(3))
                .until(() -> team.kubectl("logs", "eager", "-c", "app").equals("runs\n"));

        kubernetes.onServer("sh", "-c", "rm " + PAUSE_FILE);

        team.awaitMembers("eager", 1);
        assertThat(team.kubectl("logs", "eager", "-c", "app")).isEqualTo("runs\nok\n");
        assertThat(team.kubectl(
                        "get", "events", "--field-selector=involvedObject.name=eager,reason=Unhealthy", "-o", "name"))
                .doesNotContain("event");
    }

    @Test
    void suchAPodIsDeletedWithoutWaitingForJava() {
        Pod pod = injected("hasty", "trap 'exit 0' TERM; sleep infinity & wait", NO_WAIT);
        pod.getSpec().setTerminationGracePeriodSeconds(3_600L);
        createWithPausedJava(pod);
        awaitReady("hasty");

        team.kubectl("delete", "pod/hasty", "--wait=false");

        team.await(
                "the pod is gone",
                () -> !team.kubectl("get", "pods", "-o", "name").contains("hasty"));
    }

    private void createWithPausedJava(Pod pod) {
        // Java waits for as long as this file exists, which it creates itself
        setVariable(
                pod,
                "JAVA_TOOL_OPTIONS",
                "-XX:+UnlockDiagnosticVMOptions -XX:+PauseAtStartup -XX:PauseAtStartupFile=/dev/shm/paused");
        create(pod);
        team.await(
                "Java has paused",
                () -> !kubernetes
                        .onServer("sh", "-c", "ls " + PAUSE_FILE + " || true")
                        .isBlank());
    }

    @Test
    void aSidecarThatCannotStartShowsAsAnError() {
        team.containers("broken", SIDECAR).mayExit(2, "the test gives it an invalid option");
        Pod pod = injected("broken", "sleep infinity");
        setVariable(pod, "GM_HEARTBEAT", "smoke-signals");
        create(pod);

        team.await(
                "the pod shows an error",
                () -> team.kubectl("get", "pod/broken").matches("(?s).*(\\w*Error|CrashLoopBackOff).*"));
        awaitSidecarLog("broken", "GM_HEARTBEAT: must be udp, tcp or http", 1);
        team.await(
                "the Group shows it",
                () -> team.group("broken").at("/status/reason").asText().equals("Crashing"));
    }

    /** Returns a pod with its sidecar, which is not created yet. Its group has the same name. */
    private Pod injected(String name, String script) {
        return injected(name, script, "");
    }

    private Pod injected(String name, String script, String annotations) {
        String manifest = """
                apiVersion: v1
                kind: Pod
                metadata: {name: %1$s, labels: {groupmembership.io/group: %1$s}, annotations: {%4$s}}
                spec:
                  terminationGracePeriodSeconds: 3
                  containers: [{name: app, image: "%2$s", command: [sh, -c, "%3$s"]}]
                """.formatted(name, kubernetes.applicationImage(), script, annotations);
        return team.client()
                .pods()
                .inNamespace(team.name())
                .resource(team.client().getKubernetesSerialization().unmarshal(manifest, Pod.class))
                .dryRun()
                .create();
    }

    private static void setVariable(Pod pod, String name, String value) {
        var variables = pod.getSpec().getInitContainers().getFirst().getEnv();
        variables.removeIf(variable -> variable.getName().equals(name));
        variables.add(new EnvVar(name, value, null));
    }

    private void create(Pod pod) {
        team.client().resource(pod).create();
    }

    private void allowTeam(String answer) {
        kubernetes.kubectl("label", "--overwrite", "namespace", team.name(), "start-test=" + answer);
    }

    private void awaitReady(String pod) {
        team.await(
                pod + " is ready",
                () -> Readiness.isPodReady(team.client()
                        .pods()
                        .inNamespace(team.name())
                        .withName(pod)
                        .get()));
    }

    private void awaitSidecarLog(String pod, String text, long times) {
        team.await("the sidecar of " + pod + " has logged " + text, () -> countInSidecarLog(pod, text) >= times);
    }

    private long countInSidecarLog(String pod, String text) {
        return sidecarLog(pod).lines().filter(line -> line.contains(text)).count();
    }

    private String sidecarLog(String pod) {
        try {
            return team.kubectl("logs", pod, "-c", SIDECAR);
        } catch (IllegalStateException e) {
            // it has not started yet
            return "";
        }
    }
}
