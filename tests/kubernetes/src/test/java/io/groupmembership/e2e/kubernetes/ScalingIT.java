package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.e2e.client.VerifiedJoinLoad;
import io.groupmembership.testing.Needs;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/** A cluster grows and shrinks by joint consensus while clients join without a pause. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExtendWith(StartedResources.class)
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class ScalingIT {
    /**
     * With {@link #REST} between two joins of a client: ten joins a second. All of them are monitored until the end, and
     * the nodes share their processors with all that Kubernetes does.
     */
    private static final int CLIENTS = 4;

    private static final Duration REST = Duration.ofMillis(400);

    /**
     * A forced deletion would remove the pod while its process still runs. That process would lose its token, and still
     * lock the volume of the next pod.
     */
    private static final String SHORTEST_GRACE = "--grace-period=1";

    private final SystemDeployment operator = SystemDeployment.operator();
    private final Namespace namespace = new Namespace("scaling");
    private ClusterNodes nodes;

    @BeforeAll
    void aClusterOfOne() {
        namespace.apply(Manifests.cluster(
                "demo",
                1,
                "heartbeat: {intervalMillis: 60000, misses: 5}",
                ClusterNodes.probeNetworksSpec(namespace),
                "storage: {whenScaled: Delete}"));
        namespace.awaitReady("demo", 1);
        nodes = namespace.nodes("demo");
    }

    @AfterAll
    void close() {
        operator.restore();
        namespace.close();
    }

    @Test
    @Order(1)
    void fromOneToThreeToFiveAndBackNoJoinThatWasAcknowledgedIsLost() throws Exception {
        VerifiedJoinLoad stream = joins("calm");
        stream.awaitMore(50);
        scale(3);
        namespace.assertRaftConfiguration("demo", 3);
        stream.awaitMore(50);
        upAndDown(stream);
        end("1 -> 3 -> 5 -> 3", stream);
    }

    @Test
    @Order(2)
    void theOperatorIsKilledAtEachStep() throws Exception {
        operatorsMayBeKilledEarly();
        try (OperatorStepHook steps = new OperatorStepHook(namespace, "demo", (_, _) -> killOperator())) {
            VerifiedJoinLoad stream = joins("no-operator");
            upAndDown(stream);
            end("3 -> 5 -> 3, the operator killed after " + steps.words(), stream);
            assertThat(steps.words()).hasSizeGreaterThanOrEqualTo(4);
        }
    }

    @Test
    @Order(3)
    void aNodeIsKilledAtEachStep() throws Exception {
        VerifiedJoinLoad stream = joins("no-node");
        try (OperatorStepHook steps =
                new OperatorStepHook(namespace, "demo", (_, count) -> deletePod("demo-" + count % 3))) {
            upAndDown(stream);
            end("3 -> 5 -> 3, a node killed after " + steps.words(), stream);
            assertThat(steps.words()).hasSizeGreaterThanOrEqualTo(4);
        }
    }

    @Test
    @Order(4)
    void retainedVolumesAreReusedAlthoughTheOperatorAndTheReturningNodeAreKilledAtEachStep() throws Exception {
        namespace.kubectl(
                "patch", "gmc/demo", "--type=merge", "-p", "{\"spec\":{\"storage\":{\"whenScaled\":\"Retain\"}}}");
        scale(5);
        namespace.containers("demo-[1-4]", "node").mayExit(5, "a node exits after its removal, and after its reset");
        operatorsMayBeKilledEarly();
        VerifiedJoinLoad stream = joins("retained");
        for (int smaller : List.of(1, 3)) {
            List<String> before = peerIds();
            scale(smaller, 5);
            stream.awaitMore(50);
            try (OperatorStepHook steps =
                    new OperatorStepHook(namespace, "demo", (message, _) -> killOperatorAndNodeOf(message))) {
                scale(5);
                System.out.println(smaller + " -> 5, killed after " + steps.words());
                assertThat(steps.words()).contains("Reset");
            }
            namespace.assertRaftConfiguration("demo", 5);
            assertThat(peerIds()).filteredOn(before::contains).hasSize(smaller);
            stream.awaitMore(50);
        }
        end("5 -> 1 -> 5 -> 3 -> 5", stream);
    }

    private List<String> peerIds() {
        return namespace.get("demo", "/v1/raft").required("peers").findValuesAsText("peerId");
    }

    private void killOperatorAndNodeOf(String message) {
        killOperator();
        Pattern.compile("demo-\\d").matcher(message).results().findFirst().ifPresent(node -> deletePod(node.group()));
    }

    private void deletePod(String name) {
        namespace.kubectl("delete", "pod", name, "--ignore-not-found", SHORTEST_GRACE, "--wait=false");
    }

    /** Each node answers for the members that it monitors. */
    private VerifiedJoinLoad joins(String group) throws Exception {
        return new VerifiedJoinLoad(new Group(nodes, namespace.name(), group).withPolicy(Group.SLOW_HEARTBEATS))
                .clients(CLIENTS, REST)
                .answeredAt(nodes.address())
                .start();
    }

    private void upAndDown(VerifiedJoinLoad stream) {
        namespace.containers("demo-[34]", "node").mayExit(5, "a node exits after its removal");
        scale(5);
        namespace.assertRaftConfiguration("demo", 5);
        stream.awaitMore(50);
        scale(3);
        namespace.assertRaftConfiguration("demo", 3);
        stream.awaitMore(50);
    }

    private static void end(String what, VerifiedJoinLoad stream) throws InterruptedException {
        stream.stop();
        System.out.println(what + ": " + stream);
        stream.assertAllThereOnce(0);
    }

    private void scale(int replicas) {
        scale(replicas, replicas);
    }

    private void scale(int replicas, int volumes) {
        namespace.kubectl("scale", "gmc/demo", "--replicas=" + replicas);
        namespace.awaitReady("demo", replicas);
        namespace.await(
                "only " + replicas + " pods and " + volumes + " volumes are left",
                () -> namespace.pods("groupmembership.io/cluster", "demo").size() == replicas && claims() == volumes);
    }

    private int claims() {
        return namespace
                .client()
                .persistentVolumeClaims()
                .inNamespace(namespace.name())
                .list()
                .getItems()
                .size();
    }

    private void operatorsMayBeKilledEarly() {
        operator.containers().mayExit(1, "a JVM that gets SIGTERM while it initializes can exit with 1");
    }

    private static void killOperator() {
        Kubernetes.get()
                .kubectl(
                        "-n",
                        "groupmembership-system",
                        "delete",
                        "pods",
                        "-l",
                        "app.kubernetes.io/name=groupmembership-operator",
                        SHORTEST_GRACE,
                        "--wait=false");
    }
}
