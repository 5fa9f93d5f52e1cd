package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.crds.ApiGroup;
import io.groupmembership.testing.Needs;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** One cluster on hand-made claims meets a quota, an outage and another quota. The tests run in order. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class MishapsIT {
    private final SystemDeployment operator = SystemDeployment.operator();
    private final Namespace namespace = new Namespace("mishaps");

    @AfterAll
    void close() {
        operator.restore();
        namespace.close();
    }

    @Test
    @Order(1)
    void fiveNodesThatDoNotFitAreCorrectedToThree() {
        for (int ordinal = 0; ordinal < 3; ordinal++) {
            namespace.apply("""
                    apiVersion: v1
                    kind: PersistentVolumeClaim
                    metadata: {name: data-demo-%d}
                    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
                    """.formatted(ordinal));
        }
        namespace.kubectl("create", "quota", "pods", "--hard=pods=3");
        namespace.apply(Manifests.cluster("demo", 5, "storage: {whenScaled: Delete}"));
        namespace.awaitClusterCondition("demo", "Formed", "3 of 5 nodes have joined");

        namespace.kubectl("scale", "gmc/demo", "--replicas=3");

        namespace.awaitReady("demo", 3);
        namespace.kubectl("delete", "quota", "pods");
    }

    @Test
    @Order(2)
    void silentNodesOnHandMadeClaimsAreNotTakenForLost() {
        List<String> silent = List.of("demo-1", "demo-2");
        silent.forEach(pod -> namespace.signal(pod, "node", "SIGSTOP"));

        assertThat(namespace.awaitClusterCondition("demo", "QuorumLost", "^True"))
                .doesNotContain("MajorityLost");
        namespace.kubectl("annotate", "gmc/demo", ApiGroup.RECOVER_FROM_ANNOTATION + "=demo-0");

        namespace.awaitClusterCondition("demo", "Refused", "RecoveryRefused: .*demo-1, demo-2 may still exist");
        silent.forEach(pod -> namespace.signal(pod, "node", "SIGCONT"));
        namespace.awaitReady("demo", 3);
        assertThat(namespace.cluster("demo").getStatus().recoveryEpoch()).isZero();
    }

    @Test
    @Order(3)
    void aRefusedServiceStopsNeitherGroupsNorScaling() {
        namespace.apply(Manifests.groupWithService("web", "demo")).apply(Manifests.deployment("web", "web", 1));
        namespace.await(
                "the leader gets traffic",
                () -> namespace.endpoints("web-leader").size() == 1);
        Set<String> before = namespace.endpoints("web-leader");
        namespace.kubectl("create", "quota", "no-lb", "--hard=services.loadbalancers=0");
        namespace.kubectl("patch", "gmc/demo", "--type=merge", "-p", "{\"spec\": {\"serviceType\": \"LoadBalancer\"}}");
        namespace.awaitClusterCondition("demo", "Refused", "^True KubernetesRefused: .*quota");

        operator.scale(0);
        operator.restore();
        namespace.kubectl("delete", "pod", "-l", "app=web");
        namespace.containers("demo-[12]", "node").mayExit(5, "a node exits after its removal");
        namespace.kubectl("scale", "gmc/demo", "--replicas=1");

        namespace.await("the new leader gets the traffic", () -> {
            Set<String> now = namespace.endpoints("web-leader");
            return now.size() == 1 && !now.equals(before);
        });
        namespace.await(
                "one node is left",
                () -> namespace.pods("groupmembership.io/cluster", "demo").size() == 1);
        namespace.awaitClusterCondition("demo", "Ready", "^False KubernetesRefused");
        assertThat(namespace.kubectl("get", "pvc", "-o", "name")).contains("data-demo-1", "data-demo-2");
    }

    @Test
    @Order(4)
    void aClusterOfOneNodeStillRolls() {
        namespace.kubectl(
                "patch",
                "gmc/demo",
                "--type=merge",
                "-p",
                "{\"spec\": {\"serviceType\": null, \"podLabels\": {\"a\": \"b\"}}}");

        namespace.awaitReady("demo", 1);

        assertThat(namespace.pods("a", "b")).hasSize(1);
    }
}
