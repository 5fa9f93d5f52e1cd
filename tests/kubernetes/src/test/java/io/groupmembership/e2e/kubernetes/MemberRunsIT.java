package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.groupmembership.testing.Needs;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** A pod is a member while its application runs, and whoever leads runs. What takes time goes on side by side. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class MemberRunsIT {
    private static final String GROUP = "payments";

    private final SystemDeployment operator = SystemDeployment.operator();
    private final Namespace namespace = new Namespace("member-runs");

    /** First those that do not run, so that each of them would lead if it were a member. */
    @BeforeAll
    void podsThatDoNotRunAndThenPodsThatDo() {
        namespace.apply(Manifests.cluster("demo", 1));
        namespace.awaitReady("demo", 1);
        namespace
                .apply(Manifests.deployment("pulls", GROUP, 1)
                        .replace("image: APPLICATION_IMAGE", "image: localhost/nothing:1"))
                .apply(Manifests.deployment("crashes", GROUP, 1)
                        .replace("trap 'exit 0' TERM; sleep infinity & wait", "exit 1"))
                .apply(Manifests.deployment(
                        "initializes",
                        GROUP,
                        1,
                        "initContainers: [{name: migrate, image: APPLICATION_IMAGE, imagePullPolicy: IfNotPresent,"
                                + " command: [sleep, '3600']}]"));
        namespace.await(
                "the sidecars of all three run",
                () -> Stream.of("pulls", "crashes", "initializes")
                        .allMatch(app -> namespace.pods("app", app).stream()
                                .anyMatch(pod -> sidecarRuns(pod.getMetadata().getName()))));
        namespace.apply(Manifests.deployment("shop", GROUP, 2));
        namespace.awaitMembers(GROUP, 2);
    }

    @AfterAll
    void close() {
        operator.restore();
        namespace.close();
    }

    @Test
    @Order(1)
    void onlyPodsWhoseApplicationRunsAreMembers() {
        // one that crashes runs for a moment, again and again
        namespace.await("only those that run are in", () -> members().equals(shops()));
        assertThat(view().path("leader").asText()).startsWith("shop-");
        assertThat(removed())
                .as("who was ever in")
                .noneMatch(pod -> pod.startsWith("pulls-") || pod.startsWith("initializes-"));
        String waiting = namespace.pods("app", "pulls").getFirst().getMetadata().getName();
        // its first reason may be that Kubernetes has not reported its address yet
        namespace.await("the sidecar says why", () -> sidecarLog(waiting).contains("container app does not run"));
    }

    @Test
    @Order(2)
    void aCopyForDebuggingIsNotAMember() {
        String pod = shops().getFirst();
        namespace.kubectl("debug", pod, "--copy-to=copy", "--container=app", "--", "sleep", "600");
        namespace.await("the copy's sidecar runs", () -> sidecarRuns("copy"));
        namespace.await("the copy is told why", () -> sidecarLog("copy").contains("does not have the label"));

        assertThat(shops()).hasSize(2);
        assertThat(members()).doesNotContain("copy");
        namespace.kubectl("delete", "pod", "copy", "--wait=false");
    }

    @Test
    @Order(3)
    void aSidecarThatIsEndedAloneTakesNobodyOut() {
        String pod = shops().getLast();
        long before = incarnation(pod).orElseThrow();

        namespace.signal(pod, "groupmembership", "SIGTERM");

        // its lease lasts for ten seconds at least, whenever it was confirmed
        Awaitility.await("it stays in")
                .during(Duration.ofSeconds(5))
                .atMost(Duration.ofSeconds(9))
                .until(() -> incarnation(pod).equals(Optional.of(before)));
        namespace.await(
                "the next agent has joined",
                () -> incarnation(pod).filter(now -> now > before).isPresent());
    }

    @Test
    @Order(4)
    void onlyAReadyPodLeadsIfItAsksForThatAndADrainedOneHandsTheLeadOn() {
        namespace.apply(Manifests.deployment("ledger", "ledger", 2)
                .replace("metadata: {labels:", "metadata: {annotations: {groupmembership.io/lead: ready}, labels:")
                .replace(
                        "ports: [{containerPort: 8080}]",
                        "readinessProbe: {periodSeconds: 1, exec: {command: [test, -e, /dev/shm/ready]}}"));
        namespace.awaitMembers("ledger", 2);
        assertThat(leaderOf("ledger")).as("nobody is ready").isEmpty();
        List<String> pods = memberIds(namespace.view("demo", "ledger").path("members"));
        String last = pods.getLast();

        namespace.kubectl("exec", last, "-c", "app", "--", "touch", "/dev/shm/ready");
        namespace.await("the ready one leads", () -> leaderOf("ledger").equals(last));
        namespace.kubectl("exec", pods.getFirst(), "-c", "app", "--", "touch", "/dev/shm/ready");
        namespace.await(
                "both are ready", () -> namespace.pods("app", "ledger").stream().allMatch(Readiness::isPodReady));
        assertThat(leaderOf("ledger")).as("it goes on").isEqualTo(last);

        namespace.kubectl("annotate", "pod", last, "groupmembership.io/drain=true");
        namespace.await("the other one leads", () -> leaderOf("ledger").equals(pods.getFirst()));
        assertThat(memberIds(namespace.view("demo", "ledger").path("members"))).isEqualTo(pods);
    }

    private String leaderOf(String group) {
        return namespace.view("demo", group).path("leader").asText();
    }

    @Test
    @Order(5)
    void anApplicationThatWasStartedAgainWhileTheOperatorWasAwayIsAnotherMember() {
        String pod = shops().getFirst();
        long before = incarnation(pod).orElseThrow();
        operator.scale(0);
        namespace.kill(pod, "app");
        namespace.await("the application runs again", () -> restarts(pod) == 1);
        assertThat(incarnation(pod)).as("nobody has seen the end").contains(before);

        operator.restore();

        namespace.await(
                "the next run has an incarnation of its own",
                () -> incarnation(pod).filter(now -> now > before).isPresent());
        assertThat(removal(pod).path("reason").asText()).isIn("evicted", "crashed");
    }

    @Test
    @Order(6)
    void aProcessOfKubectlExecDoesNotEndTheMembership() {
        String pod = shops().getLast();
        long before = incarnation(pod).orElseThrow();
        assertThat(askSidecar(pod, "wait=member")).contains("\"incarnation\":" + before);

        // as an older Lease does: it sends the start of its own process
        String answer = askSidecar(pod, "started=$(tr -d . </proc/uptime | cut -d ' ' -f 1)0000000");

        assertThat(answer).contains("\"state\":\"joining\"");
        Awaitility.await("it keeps its incarnation")
                .during(Duration.ofSeconds(2))
                .until(() -> askSidecar(pod, "wait=member&timeout=0").contains("\"incarnation\":" + before));
    }

    @Test
    @Order(7)
    void aPodWhoseHookUsesUpTheGracePeriodStaysUntilItsApplicationHasEnded() {
        namespace.apply(Manifests.deployment("hooked", "hooked", 1)
                .replace("terminationGracePeriodSeconds: 10", "terminationGracePeriodSeconds: 3")
                .replace("trap 'exit 0' TERM", "trap '' TERM")
                .replace("ports: [{containerPort: 8080}]", "lifecycle: {preStop: {exec: {command: [sleep, '30']}}}"));
        namespace.awaitMembers("hooked", 1);
        String pod = leaderOf("hooked");
        assertThat(askSidecar(pod, "wait=leader")).contains("\"leader\":true");

        namespace.kubectl("delete", "deployment", "hooked", "--wait=false");

        namespace.awaitMembers("hooked", 0);
        JsonNode removal =
                namespace.get("demo", "/v1/namespaces/" + namespace.name() + "/groups/hooked/removals/" + pod);
        assertThat(removal.path("reason").asText().equals("evicted")
                        || removal.path("probes").toString().contains("has ended"))
                .as("the lease or the kubelet has ended it, not the sidecar's goodbye: %s", removal)
                .isTrue();
    }

    private String askSidecar(String pod, String query) {
        return namespace.kubectl(
                "exec", pod, "-c", "app", "--", "sh", "-c", "wget -qO- \"http://127.0.0.1:7117/v1/self?" + query + '"');
    }

    private boolean sidecarRuns(String pod) {
        return status(pod).getInitContainerStatuses().stream()
                .anyMatch(status ->
                        status.getName().equals("groupmembership") && Boolean.TRUE.equals(status.getStarted()));
    }

    private String sidecarLog(String pod) {
        return namespace.kubectl("logs", pod, "-c", "groupmembership");
    }

    private int restarts(String pod) {
        ContainerStatus app = status(pod).getContainerStatuses().getFirst();
        return app.getState().getRunning() == null ? 0 : app.getRestartCount();
    }

    private PodStatus status(String pod) {
        return namespace
                .client()
                .pods()
                .inNamespace(namespace.name())
                .withName(pod)
                .get()
                .getStatus();
    }

    private JsonNode view() {
        return namespace.view("demo", GROUP);
    }

    private JsonNode removal(String pod) {
        return namespace.get("demo", "/v1/namespaces/" + namespace.name() + "/groups/" + GROUP + "/removals/" + pod);
    }

    private List<String> members() {
        return memberIds(view().path("members"));
    }

    private List<String> shops() {
        return members().stream().filter(member -> member.startsWith("shop-")).toList();
    }

    private List<String> removed() {
        return memberIds(namespace.get("demo", "/v1/removals").path("removals"));
    }

    private static List<String> memberIds(JsonNode members) {
        return StreamSupport.stream(members.spliterator(), false)
                .map(member -> member.path("memberId").asText())
                .toList();
    }

    private Optional<Long> incarnation(String pod) {
        return StreamSupport.stream(view().path("members").spliterator(), false)
                .filter(member -> member.path("memberId").asText().equals(pod))
                .map(member -> member.path("incarnation").asLong())
                .findFirst();
    }
}
