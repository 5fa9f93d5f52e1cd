package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.events.v1.Event;
import io.groupmembership.testing.Needs;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** What a user does first: a cluster, a label on pods, and a look at who is in. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
@Tag("long")
class FirstStepsIT {
    private final Namespace namespace = new Namespace("first-steps");

    @BeforeAll
    void aClusterOfThreeWithFiveMembers() {
        namespace.apply(Manifests.cluster("demo", 3));
        namespace.awaitReady("demo", 3);
        // This is Kubernetes' default grace period.
        namespace.apply(Manifests.deployment("shop", "payments", 5)
                .replace("terminationGracePeriodSeconds: 10", "terminationGracePeriodSeconds: 30"));
        namespace.awaitMembers("payments", 5);
    }

    /** The Group's status lags, so it can show five members before a pod that the last test replaced has joined. */
    @BeforeEach
    void awaitFivePodsThatAreMembers() {
        namespace.await("the five pods are the members", () -> {
            Set<String> pods = names(namespace.pods("app", "shop"));
            return pods.size() == 5 && memberIds("payments").equals(pods);
        });
    }

    @AfterAll
    void close() {
        namespace.close();
    }

    @Test
    @Order(1)
    void theClusterTellsAUserHowItIs() {
        String table = namespace.kubectl("get", "gmc");
        assertThat(table.lines().findFirst().orElse("")).contains("DESIRED", "READY", "LEADER", "GROUPS", "MEMBERS");
        assertThat(table.lines().skip(1).findFirst().orElse("")).containsPattern("demo +3 +3 +demo-[012] ");
    }

    @Test
    @Order(1)
    void heartbeatsAreSealedWithASecretThatTheClusterHas() {
        assertThat(namespace.kubectl(
                        "get", "secret", "demo-heartbeat", "-o", "jsonpath={.metadata.ownerReferences[*].name}"))
                .contains("demo");
        assertThat(namespace.kubectl("logs", "demo-0")).isNotEmpty().doesNotContain("gm.secrets-file");
    }

    @Test
    @Order(2)
    void labelledPodsAreMembersOnceTheirApplicationRuns() {
        List<Pod> pods = namespace.pods("app", "shop");
        assertThat(memberIds("payments")).isEqualTo(names(pods));
        assertThat(pods).allSatisfy(pod -> {
            Container sidecar = pod.getSpec().getInitContainers().getFirst();
            assertThat(sidecar.getName()).isEqualTo("groupmembership");
            assertThat(sidecar.getRestartPolicy()).isEqualTo("Always");
        });
        JsonNode member = namespace.view("demo", "payments").get("members").get(0);
        assertThat(member.get("address").asText()).endsWith(":8080");
        assertThat(member.get("metadata").get("kubernetes.io/pod-uid").asText())
                .isIn(pods.stream().map(pod -> pod.getMetadata().getUid()).toList());
    }

    @Test
    @Order(3)
    void kubectlGetGroupsShowsWhoIsIn() {
        String table = namespace.kubectl("get", "groups.groupmembership.io");
        assertThat(table.lines().findFirst().orElse("")).contains("MEMBERS", "VIEW", "LEADER", "CHANGED", "AGE");
        assertThat(table).containsPattern("payments +5 ");
        assertThat(namespace.kubectl("get", "groups", "payments", "-o", "name"))
                .contains("group.groupmembership.io/payments");
    }

    @Test
    @Order(3)
    void kubectlMovesTheLead() {
        String successor = namespace
                .view("demo", "payments")
                .get("members")
                .get(3)
                .get("memberId")
                .asText();

        namespace.kubectl("annotate", "--overwrite", "group", "payments", "groupmembership.io/move-lead=" + successor);
        namespace.kubectl("wait", "group/payments", "--for=jsonpath={.status.leader}=" + successor, "--timeout=60s");
        namespace.await(
                "the annotation is gone",
                () -> !namespace
                        .kubectl("get", "group", "payments", "-o", "jsonpath={.metadata.annotations}")
                        .contains("move-lead"));

        namespace.kubectl("annotate", "group", "payments", "groupmembership.io/move-lead=nobody");
        namespace.await(
                "an event says why the lead stays",
                () -> notes("payments").stream().anyMatch(note -> note.contains("does not move to nobody: the group")));
    }

    @Test
    @Order(4)
    void aPodWithoutTheLabelIsLeftAsItIs() {
        namespace.apply(Manifests.plainPod("plain"));
        namespace.await("the plain pod runs", () -> isRunning("plain"));
        Pod pod = namespace
                .client()
                .pods()
                .inNamespace(namespace.name())
                .withName("plain")
                .get();
        assertThat(pod.getSpec().getInitContainers()).isEmpty();
        assertThat(pod.getSpec().getContainers()).hasSize(1);

        namespace.kubectl("label", "pod", "plain", "groupmembership.io/group=payments");
        namespace.await(
                "an event says that it has no port to be checked at",
                () -> namespace.kubectl("describe", "pod", "plain").contains("NotInjected"));
    }

    @Test
    @Order(5)
    void podsThatComeAndGoJoinAndLeave() {
        namespace.kubectl("scale", "deployment/shop", "--replicas=8");
        namespace.awaitMembers("payments", 8);
        Set<String> before = memberIds("payments");
        namespace.kubectl("scale", "deployment/shop", "--replicas=5");
        namespace.awaitMembers("payments", 5);

        before.removeAll(memberIds("payments"));
        assertThat(before)
                .hasSize(3)
                .allSatisfy(gone -> assertThat(
                                removal("payments", gone).get("reason").asText())
                        .isEqualTo("left"));
    }

    @Test
    @Order(6)
    void aSidecarThatIsKilledComesBackAsAnotherIncarnation() {
        Pod pod = namespace.pods("app", "shop").getFirst();
        String name = pod.getMetadata().getName();
        long before = member("payments", name).orElseThrow().get("incarnation").asLong();

        namespace.kill(name, "groupmembership");

        awaitLaterIncarnation(name, before);
    }

    @Test
    @Order(6)
    void anApplicationThatCrashesIsRemovedOnItsKubeletsReport() {
        Pod pod = namespace.pods("app", "shop").getLast();
        String name = pod.getMetadata().getName();
        namespace.await("the pod has run for a while", () -> isOlderThan(name, Duration.ofSeconds(15)));
        long before = member("payments", name).orElseThrow().get("incarnation").asLong();

        namespace.kill(name, "app");

        namespace.await(
                "its end is on record",
                () -> removal("payments", name).path("incarnation").asLong() == before);
        JsonNode removal = removal("payments", name);
        // if the application runs again before anybody has looked, its lease is waited for
        assertThat(removal.path("reason").asText()).isIn("crashed", "evicted");
        if (removal.path("reason").asText().equals("crashed")) {
            JsonNode probe = removal.get("probes").get(0);
            assertThat(probe.get("path").asText()).isEqualTo("kubelet");
            assertThat(probe.get("result").asText()).contains("app ended", "137");
        }
        namespace.await(
                "an event of the group says why",
                () -> notes("payments").stream()
                        .anyMatch(note -> note.contains(name + " (incarnation " + before + ")")
                                && (note.contains("its containers had ended") || note.contains("was restarted"))));
        awaitLaterIncarnation(name, before);
    }

    @Test
    @Order(7)
    void aRollOutReplacesEveryMemberAndNoneHasCrashed() {
        Set<String> before = memberIds("payments");
        namespace.kubectl("rollout", "restart", "deployment/shop");
        namespace.kubectl("rollout", "status", "deployment/shop", Namespace.TIMEOUT_OPTION);
        // a pod may be ready a moment before it is a member, and the last of the old ones is out by then or soon after
        namespace.await("five new members", () -> {
            Set<String> after = memberIds("payments");
            return after.size() == 5 && Collections.disjoint(after, before);
        });

        assertThat(before)
                .map(gone -> removal("payments", gone))
                .allSatisfy(
                        removal -> assertThat(removal.get("reason").asText()).isEqualTo("left"));
    }

    @Test
    @Order(7)
    void aPodThatIsDeletedIsOutWithAndWithoutGrace() {
        String graceful = namespace.pods("app", "shop").getFirst().getMetadata().getName();
        String forced = namespace.pods("app", "shop").getLast().getMetadata().getName();
        namespace.kubectl("delete", "pod", graceful);
        namespace.kubectl("delete", "pod", forced, "--grace-period=0", "--force");

        namespace.await(
                "both are out",
                () -> !memberIds("payments").contains(graceful)
                        && !memberIds("payments").contains(forced));
        awaitFivePodsThatAreMembers();
        assertThat(removal("payments", graceful).get("reason").asText()).isEqualTo("left");
        // its application may outlive the goodbye, so that only revokes it
        assertThat(removal("payments", forced).get("reason").asText()).isIn("left", "crashed", "evicted");
    }

    @Test
    @Order(7)
    void aDeletedPodLeavesWithoutAGoodbyeOnceItHasEnded() {
        // The lease must not expire before the kubelet has ended the pod.
        namespace.apply(Manifests.groupWithMisses("patient", "demo", 10));
        String policy = "/v1/namespaces/" + namespace.name() + "/groups/patient/policy";
        namespace.await(
                "the policy is in force",
                () -> namespace.get("demo", policy).path("misses").asInt() == 10);
        namespace.apply(Manifests.deployment("patient", "patient", 1)).awaitMembers("patient", 1);
        String pod = memberIds("patient").iterator().next();
        namespace.signal(pod, "groupmembership", "SIGSTOP");

        namespace.kubectl("delete", "pod", pod, "--grace-period=4");

        namespace.await("it is out", () -> !memberIds("patient").contains(pod));
        JsonNode removal = removal("patient", pod);
        assertThat(removal.get("reason").asText()).isEqualTo("left");
        assertThat(removal.get("probes").get(0).get("result").asText()).contains("the pod was deleted");
    }

    @Test
    @Order(8)
    void aJobWithASidecarCompletes() {
        String untilMember =
                "until wget -qO- 127.0.0.1:7117/v1/self?wait=member | grep -q 'state.:.member'; do sleep 1; done";
        namespace.apply(Manifests.job("report", "reports").replace("sleep 5", untilMember));
        namespace.kubectl("wait", "--for=condition=complete", "job/report", Namespace.TIMEOUT_OPTION);

        namespace.await("the job's pod has left", () -> memberIds("reports").isEmpty());
        String pod = namespace.pods("app", "report").getFirst().getMetadata().getName();
        assertThat(removal("reports", pod).get("reason").asText()).isEqualTo("left");
    }

    @Test
    @Order(9)
    void aClusterThatIsDeletedAndAppliedAgainHasItsMembersBack() {
        Set<String> before = memberIds("payments");

        namespace.kubectl("delete", "gmc", "demo");
        namespace.apply(Manifests.cluster("demo", 3));

        namespace.awaitReady("demo", 3);
        // The stored view lists these pods even if their sidecars don't reach the new nodes, which have another CA.
        namespace.apply(Manifests.deployment("newcomer", "payments", 1));
        for (String pod : before) {
            namespace.await(
                    pod + " sees the new member",
                    () -> namespace
                            .kubectl(
                                    "exec",
                                    pod,
                                    "-c",
                                    "app",
                                    "--",
                                    "sh",
                                    "-c",
                                    "wget -qO- 127.0.0.1:7117/v1/view || true")
                            .contains("newcomer"));
        }
        namespace.kubectl("delete", "deployment", "newcomer");
        namespace.await("the same pods are members", () -> memberIds("payments").equals(before));
        assertThat(namespace.pods("app", "shop"))
                .allSatisfy(pod -> assertThat(pod.getStatus().getContainerStatuses())
                        .extracting(ContainerStatus::getRestartCount)
                        .containsOnly(0));
    }

    /** What the events of a group say. */
    private List<String> notes(String group) {
        return namespace.client().events().v1().events().inNamespace(namespace.name()).list().getItems().stream()
                .filter(event -> event.getRegarding().getKind().equals("Group")
                        && event.getRegarding().getName().equals(group))
                .map(Event::getNote)
                .toList();
    }

    private boolean isRunning(String pod) {
        Pod now = namespace
                .client()
                .pods()
                .inNamespace(namespace.name())
                .withName(pod)
                .get();
        return now != null && "Running".equals(now.getStatus().getPhase());
    }

    private boolean isOlderThan(String pod, Duration age) {
        String started = namespace
                .client()
                .pods()
                .inNamespace(namespace.name())
                .withName(pod)
                .get()
                .getStatus()
                .getContainerStatuses()
                .getFirst()
                .getState()
                .getRunning()
                .getStartedAt();
        return Instant.parse(started).plus(age).isBefore(Instant.now());
    }

    private Set<String> memberIds(String group) {
        return StreamSupport.stream(
                        namespace.view("demo", group).path("members").spliterator(), false)
                .map(member -> member.get("memberId").asText())
                .collect(Collectors.toSet());
    }

    private Optional<JsonNode> member(String group, String memberId) {
        return StreamSupport.stream(
                        namespace.view("demo", group).path("members").spliterator(), false)
                .filter(member -> member.get("memberId").asText().equals(memberId))
                .findFirst();
    }

    private void awaitLaterIncarnation(String memberId, long before) {
        namespace.await(
                "the sidecar is in again",
                () -> member("payments", memberId)
                        .map(member -> member.get("incarnation").asLong() > before)
                        .orElse(false));
    }

    private JsonNode removal(String group, String memberId) {
        return namespace.get(
                "demo", "/v1/namespaces/" + namespace.name() + "/groups/" + group + "/removals/" + memberId);
    }

    private static Set<String> names(List<Pod> pods) {
        return pods.stream().map(pod -> pod.getMetadata().getName()).collect(Collectors.toSet());
    }
}
