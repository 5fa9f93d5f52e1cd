package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.crds.Conditions;
import io.groupmembership.crds.GroupMembershipClusterStatus;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.e2e.client.VerifiedJoinLoad;
import io.groupmembership.testing.Needs;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Three machines with a node on each are drained one after the other, as an upgrade of them does it, and then one is lost
 * for good; meanwhile clients join. It prints figures: {@code ./gm test MachinePoolSoak}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExtendWith(StartedResources.class)
@Needs({"docker", "apt", "musl", "go-or-micromamba"})
class MachinePoolSoak {
    private static final int PODS = 6;
    private static final String GROUP = "payments";

    private List<Machine> machines = List.of();
    private Kubernetes kubernetes;
    private Namespace namespace;
    private ClusterNodes nodes;

    @BeforeAll
    void aNodeOnEachMachine() {
        var server = Kubernetes.newServer().withEnv("CONTROLLER_MANAGER_ARGS", "--node-monitor-grace-period=20s");
        machines = Machine.startBesides(server, "agent-1", "agent-2");
        kubernetes = Kubernetes.install(server, 2, machines.toArray(Machine[]::new));
        namespace = new Namespace(kubernetes, "pool");
        namespace.apply(Manifests.cluster(
                "demo", 3, "heartbeat: {intervalMillis: 5000, misses: 3}", ClusterNodes.probeNetworksSpec(namespace)));
        namespace.awaitReady("demo", 3);
        assertThat(namespace.pods("groupmembership.io/cluster", "demo"))
                .extracting(pod -> pod.getSpec().getNodeName())
                .doesNotHaveDuplicates();
        nodes = namespace.nodes("demo");
        namespace.apply(Manifests.deployment("shop", GROUP, PODS));
        namespace.awaitMembers(GROUP, PODS);
    }

    @Test
    @Order(1)
    void machinesAreDrainedOneAfterTheOther() throws Exception {
        Stream<String> names = Stream.concat(machines.stream().map(Machine::name), Stream.of(Machine.SERVER));
        for (String machine : names.toList()) {
            VerifiedJoinLoad stream = joins("drain-" + machine);
            stream.awaitMore(20);
            long begin = System.nanoTime();
            kubernetes.kubectl("drain", machine, "--ignore-daemonsets", "--delete-emptydir-data", "--timeout=300s");
            System.out.printf("%s drained after %.1f s%n", machine, (System.nanoTime() - begin) / 1e9);
            stream.awaitMore(20);
            kubernetes.kubectl("uncordon", machine);
            namespace.awaitReady("demo", 3);
            stream.awaitMore(20);
            stream.stop();
            System.out.println(machine + " drained and back: " + stream);
            stream.assertAllThereOnce(0);
            namespace.awaitMembers(GROUP, PODS);
        }

        JsonNode removals = nodes.apis()
                .getFirst()
                .get(new Group(nodes, namespace.name(), GROUP).path() + "/removals")
                .json();
        assertThat(StreamSupport.stream(removals.get("removals").spliterator(), false))
                .isNotEmpty()
                .allMatch(removal -> removal.get("reason").asText().equals("left"));
    }

    @Test
    @Order(2)
    void aClusterIsScaledWhileAMachineIsGoneAndSaysHowToReplaceItsNode() throws Exception {
        Machine lost = machines.getFirst();
        String node = namespace.pods("groupmembership.io/cluster", "demo").stream()
                .filter(pod -> pod.getSpec().getNodeName().equals(lost.name()))
                .findFirst()
                .orElseThrow()
                .getMetadata()
                .getName();
        VerifiedJoinLoad stream = joins("lost");
        stream.awaitMore(20);
        lost.kill();
        stream.awaitMore(20);
        namespace.await(
                "the status names what to delete",
                () -> readyMessage().contains(node) && readyMessage().contains("data-" + node));
        System.out.println("Ready: " + readyMessage());

        namespace.kubectl("scale", "gmc/demo", "--replicas=5");
        namespace.await(
                "it says what becomes of the change", () -> !conditions().isEmpty());
        System.out.println("scaled to 5: " + conditions());
        namespace.kubectl("delete", "pvc", "data-" + node, "--wait=false");
        namespace.kubectl("delete", "pod", node, "--force", "--grace-period=0");
        namespace.awaitReady("demo", 5);

        stream.stop();
        System.out.println("a machine lost, 3 -> 5: " + stream);
        stream.assertAllThereOnce(0);
    }

    private VerifiedJoinLoad joins(String group) throws Exception {
        return new VerifiedJoinLoad(new Group(nodes, namespace.name(), group).withPolicy(Group.SLOW_HEARTBEATS))
                .clients(4, Duration.ofMillis(200))
                .answeredAt(nodes.address())
                .start();
    }

    private String readyMessage() {
        return Conditions.find(namespace.cluster("demo").getStatus().conditions(), GroupMembershipClusterStatus.READY)
                .map(condition -> condition.getMessage())
                .orElse("");
    }

    private String conditions() {
        return namespace.kubectl(
                "get",
                "gmc/demo",
                "-o",
                "jsonpath={range .status.conditions[*]}{.type}={.status} {.message}{\"\\n\"}{end}");
    }
}
