package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.groupmembership.crds.RevisionStatus;
import io.groupmembership.testing.Needs;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Without any annotation, a rollout neither empties a group's Service nor replaces a good release with a broken one. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class DefaultsIT {
    private static final String WHILE_LEADER = "groupmembership.io/run: while-leader";

    private final Namespace namespace = new Namespace("defaults");

    @BeforeAll
    void aCluster() {
        namespace.apply(Manifests.cluster("demo", 1)).awaitReady("demo", 1);
    }

    @AfterAll
    void close() {
        namespace.close();
    }

    /** Helm creates custom resources last. */
    @Test
    void aRolloutWaitsForTheJoinEvenIfTheGroupWasCreatedAfterItsPods() {
        namespace.apply(Manifests.deployment("web", "web", 1)).awaitMembers("web", 1);
        namespace.apply(
                Manifests.groupWithService("web", "demo").replace("service: web", "maxMembers: 1, service: web"));
        Set<String> first = names("web");
        namespace.await(
                "the Service has the pod",
                () -> namespace.endpoints("web-members").equals(first));

        namespace.kubectl("rollout", "restart", "deployment/web");
        namespace.await(
                "the new pod's application runs, but the group is full",
                () -> namespace.pods("app", "web").stream()
                                .flatMap(pod -> pod.getStatus().getContainerStatuses().stream())
                                .filter(app -> Boolean.TRUE.equals(app.getReady()))
                                .count()
                        == 2);
        assertStays(() -> namespace.endpoints("web-members").equals(first));

        namespace.kubectl("patch", "gmg/web", "--type=merge", "-p", "{\"spec\": {\"maxMembers\": 2}}");
        awaitRollout("web");
        namespace.await(
                "the Service has the new pod",
                () -> !names("web").containsAll(first)
                        && namespace.endpoints("web-members").equals(names("web")));
    }

    @Test
    void aClusterCanMakeAllItsPodsWaitForTheirJoin() {
        assertThat(readinessProbeOfANewPod()).isEmpty();

        namespace.kubectl(
                "patch", "gmc/demo", "--type=merge", "-p", "{\"spec\": {\"sidecar\": {\"readyOnceJoined\": true}}}");
        try {
            namespace.await(
                    "new pods get the probe", () -> readinessProbeOfANewPod().equals("/readyz?wait=member"));
        } finally {
            namespace.kubectl(
                    "patch",
                    "gmc/demo",
                    "--type=merge",
                    "-p",
                    "{\"spec\": {\"sidecar\": {\"readyOnceJoined\": null}}}");
        }
    }

    private String readinessProbeOfANewPod() {
        return namespace.kubectl(
                "run",
                "new",
                "--image=none",
                "--labels=groupmembership.io/group=new",
                "--dry-run=server",
                "-o",
                "jsonpath={.spec.initContainers[0].readinessProbe.httpGet.path}");
    }

    @Test
    void aBrokenReleaseWithoutAProbeDoesNotReplaceAGoodOne() {
        String good = annotated("worker", WHILE_LEADER);
        namespace.apply(good);
        awaitRollout("worker");
        Set<String> first = names("worker");

        namespace.apply(good.replace("trap 'exit 0' TERM; sleep infinity & wait", "sleep 2; exit 3"));

        namespace.await(
                "the trial has failed",
                () -> namespace
                        .group("worker")
                        .at("/status/revisions")
                        .toString()
                        .contains("exited with code 3"));
        namespace.await("the good release leads again", () -> first.contains(leader("worker")));
        assertThat(names("worker")).containsAll(first);
        namespace.kubectl("delete", "deployment/worker");
    }

    /** A ReplicaSet keeps its pods if its template changes. So its first pod is as the webhook of 0.6.0 made it. */
    @Test
    void aNewStandbyDoesNotInterruptALeaderThatHadNoTrial() {
        namespace.apply(annotated("old", WHILE_LEADER + ", groupmembership.io/trial: 'false'")
                .replace("kind: Deployment", "kind: ReplicaSet"));
        namespace.await("its pod leads", () -> !leader("old").isEmpty());
        long token = token("old");

        namespace.apply(annotated("old", WHILE_LEADER)
                .replace("kind: Deployment", "kind: ReplicaSet")
                .replace("replicas: 1", "replicas: 2"));

        namespace.await(
                "both pods are ready",
                () -> namespace.pods("app", "old").stream()
                                .filter(Readiness::isPodReady)
                                .count()
                        == 2);
        assertThat(namespace.group("old").at("/status/revisions/0/phase").asText())
                .isEqualTo(RevisionStatus.PASSED);
        assertThat(token("old")).isPositive().isEqualTo(token);
    }

    private static String annotated(String name, String annotations) {
        return Manifests.deployment(name, name, 1)
                .replace("group: " + name + "}}", "group: " + name + "}, annotations: {" + annotations + "}}");
    }

    private void awaitRollout(String name) {
        namespace.kubectl("rollout", "status", "deployment/" + name, Namespace.TIMEOUT_OPTION);
    }

    private static void assertStays(Callable<Boolean> condition) {
        Awaitility.await()
                .during(Duration.ofSeconds(15))
                .pollInterval(Duration.ofSeconds(1))
                .until(condition);
    }

    private Set<String> names(String workload) {
        return namespace.pods("app", workload).stream()
                .map(pod -> pod.getMetadata().getName())
                .collect(Collectors.toSet());
    }

    private String leader(String group) {
        return namespace.view("demo", group).path("leader").asText("");
    }

    private long token(String group) {
        JsonNode view = namespace.view("demo", group);
        return view.path("members")
                .valueStream()
                .filter(member -> member.path("memberId").equals(view.path("leader")))
                .mapToLong(member -> member.path("leadOrder")
                        .asLong(member.path("incarnation").asLong()))
                .sum();
    }
}
