package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.groupmembership.testing.Needs;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** A short {@code spec.heartbeat} of a Group is all it takes, on three nodes with the default settings. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class SeatsPodsIT {
    private static final String SIDECAR = "groupmembership";

    private final Namespace namespace = new Namespace("seats");

    @BeforeAll
    void aCluster() {
        namespace.apply(Manifests.cluster("demo", 3));
        namespace.awaitReady("demo", 3);
    }

    @AfterAll
    void close() {
        namespace.close();
    }

    private List<Pod> twoPods(String group, int intervalMillis, int misses) {
        namespace.apply("""
                apiVersion: groupmembership.io/v1alpha1
                kind: Group
                metadata: {name: %s}
                spec: {clusterRef: {name: demo}, heartbeat: {intervalMillis: %d, misses: %d}}
                """.formatted(group, intervalMillis, misses));
        namespace.await(
                "the group has three seats",
                () -> namespace
                                .get("demo", "/v1/namespaces/seats/groups/" + group + "/policy")
                                .path("seats")
                                .asInt()
                        == 3);
        String ports = "ports: [{containerPort: 8080}]";
        namespace.apply(Manifests.deployment(group, group, 2)
                .replace(ports, ports + "\n          resources: {requests: {cpu: 1m}, limits: {cpu: 100m}}"));
        namespace.awaitMembers(group, 2);
        return namespace.pods("groupmembership.io/group", group);
    }

    private String leader(String group) {
        return namespace.view("demo", group).path("leader").asText();
    }

    @Test
    void aFrozenLeaderIsReplacedAndSidecarsGetMoreCpu() {
        assertThat(twoPods("quick", 100, 4))
                .extracting(pod -> pod.getSpec().getInitContainers().getFirst().getResources())
                .extracting(resources -> resources.getRequests().get("cpu") + " to "
                        + resources.getLimits().get("cpu"))
                .containsOnly("50m to 500m");
        // A member that has been admitted, but has had no lease yet, would not be fenced.
        namespace.await(
                "the leader has its lease",
                () -> namespace.kubectl("logs", leader("quick"), "-c", SIDECAR).contains("leading"));
        String frozen = leader("quick");

        namespace.signal(frozen, SIDECAR, "SIGSTOP");
        namespace.await(
                "the other pod leads", () -> !List.of("", "null", frozen).contains(leader("quick")));
        namespace.signal(frozen, SIDECAR, "SIGCONT");

        namespace.await(
                "it knows",
                () -> namespace.kubectl("logs", frozen, "-c", SIDECAR).contains("fenced"));
        namespace.kubectl("delete", "deployment/quick", "--wait=false");
    }

    /** The lease is too short for one seat, and long enough for two busy cores. */
    @Test
    void aRollOutOfTheNodesFencesNobody() {
        List<Pod> pods = twoPods("steady", 600, 6);

        namespace.kubectl(
                "patch",
                "gmc/demo",
                "--type=merge",
                "-p",
                "{\"spec\":{\"env\":[{\"name\":\"ROLL\",\"value\":\"1\"}]}}");
        namespace.kubectl(
                "wait",
                "gmc/demo",
                "--for=jsonpath={.status.conditions[?(@.type==\"Ready\")].reason}=SeatsMoving",
                Namespace.TIMEOUT_OPTION);
        namespace.awaitReady("demo", 3);

        for (Pod pod : pods) {
            assertThat(namespace.kubectl("logs", pod.getMetadata().getName(), "-c", SIDECAR))
                    .doesNotContain("fenced");
        }
    }
}
