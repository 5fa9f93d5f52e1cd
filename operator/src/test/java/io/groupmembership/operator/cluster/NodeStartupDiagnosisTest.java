package io.groupmembership.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.groupmembership.operator.cluster.plan.ObservationBuilder;
import io.groupmembership.operator.node.NodeHttpClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeStartupDiagnosisTest {
    /** By kind and name, oldest last. */
    private final Map<String, List<Event>> events = new HashMap<>();

    private final Map<String, Pod> pods = new HashMap<>();

    private static ObservationBuilder starting() {
        return ObservationBuilder.wanting(1).replicas(1).silent(0).unready(0);
    }

    private Optional<String> first(ObservationBuilder observed) {
        NodeStartupDiagnosis obstacles = new NodeStartupDiagnosis(new NodeStartupDiagnosis.Source() {
            @Override
            public List<Event> warnings(String namespace, String kind, String name) {
                return events.getOrDefault(kind + " " + name, List.of());
            }

            @Override
            public Optional<Node> machine(String name) {
                return Optional.of(machineThatIs(name.equals("lost") ? "Unknown" : "True"));
            }
        });
        try (NodeHttpClient http = NodeHttpClient.plain()) {
            return obstacles.first(new ClusterObserver.Snapshot(
                    observed.observation(), pods, Optional.empty(), List.of(), List.of(), http));
        }
    }

    @Test
    void aPodThatWasNeverMade() {
        warn("StatefulSet demo", "2026-01-01T00:00:00Z", "exceeded quota: older");
        warn("StatefulSet demo", "2026-01-01T00:01:00Z", "serviceaccount \"demo\" not found");

        assertThat(first(ObservationBuilder.wanting(1).replicas(1)))
                .contains("StatefulSet demo: serviceaccount \"demo\" not found");
    }

    @Test
    void aPodThatAQuotaRefuses() {
        String refusal = "pods \"demo-0\" is forbidden: failed quota: all: must specify limits.cpu for: node";
        warn("StatefulSet demo", "2026-01-01T00:00:00Z", refusal);

        assertThat(first(ObservationBuilder.wanting(1).replicas(1)))
                .contains("StatefulSet demo: " + refusal
                        + ": change spec.resources of the cluster, or the quota or limit range");
    }

    @Test
    void aClaimThatGetsNoVolume() {
        pods.put("demo-0", unschedulable("pod has unbound immediate PersistentVolumeClaims"));
        warn("PersistentVolumeClaim data-demo-0", "2026-01-01T00:00:00Z", "storageclass \"fats\" not found");

        assertThat(first(starting().unbound(0)))
                .contains("PersistentVolumeClaim data-demo-0: storageclass \"fats\" not found");
    }

    @Test
    void aPodThatNoMachineMayHave() {
        pods.put("demo-0", unschedulable("0/1 nodes are available: 1 Insufficient cpu."));

        assertThat(first(starting()))
                .contains("Pod demo-0: Unschedulable: 0/1 nodes are available: 1 Insufficient cpu."
                        + " Its requests are in spec.resources of the cluster.");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
        1 Insufficient cpu,                                  true,  true
        1 Too many pods,                                     true,  false
        1 node(s) didn't match Pod's node affinity/selector, false, false
        """)
    void theAdviceSuitsWhatAMachineLacks(String reason, boolean isAdvised, boolean namesResources) {
        pods.put("demo-0", unschedulable(reason + ". preemption: not eligible due to preemptionPolicy=Never."));

        assertThat(first(starting()).orElseThrow().contains("a PriorityClass that may preempt"))
                .isEqualTo(isAdvised);
        assertThat(first(starting()).orElseThrow().contains("spec.resources")).isEqualTo(namesResources);
    }

    @Test
    void aContainerThatWaits() {
        pods.put("demo-0", waiting("ImagePullBackOff", "Back-off pulling image \"nod:1\""));
        assertThat(first(starting())).contains("Pod demo-0: ImagePullBackOff: Back-off pulling image \"nod:1\"");

        pods.put("demo-0", waiting("ContainerCreating", null));
        assertThat(first(starting())).isEmpty();
        warn("Pod demo-0", "2026-01-01T00:00:00Z", "MountVolume.SetUp failed: secret \"mine\" not found");
        assertThat(first(starting())).contains("Pod demo-0: MountVolume.SetUp failed: secret \"mine\" not found");
    }

    @Test
    void aMachineThatIsLost() {
        ObservationBuilder observed = ObservationBuilder.wanting(3)
                .replicas(3)
                .foundedOn("0a")
                .configuration("1a", "0a", "1a", "2a")
                .running("1a", "2a")
                .silent(0)
                .unready(0);
        pods.put("demo-0", on("lost"));

        assertThat(first(observed))
                .contains("machine lost of demo-0 is not responding: if it is lost for good, delete the PVC"
                        + " data-demo-0"
                        + " and the pod demo-0 (kubectl delete --force)");
        assertThat(first(starting())).contains("machine lost of demo-0 is not responding");
    }

    @Test
    void nobodyIsToldToDeleteTheVolumeOfANodeThatAnswers() {
        pods.put("demo-0", on("lost"));

        assertThat(first(ObservationBuilder.wanting(3)
                        .replicas(3)
                        .foundedOn("0a")
                        .configuration("1a", "0a", "1a", "2a")
                        .running("0a", "1a", "2a")
                        .unready(0)))
                .isEmpty();
    }

    private void warn(String object, String at, String message) {
        Event event =
                new EventBuilder().withLastTimestamp(at).withMessage(message).build();
        events.merge(object, List.of(event), (before, last) -> List.of(last.getFirst(), before.getFirst()));
    }

    private static Node machineThatIs(String ready) {
        return new NodeBuilder()
                .withNewStatus()
                .addNewCondition()
                .withType("Ready")
                .withStatus(ready)
                .endCondition()
                .endStatus()
                .build();
    }

    private static Pod on(@Nullable String machine) {
        return new PodBuilder()
                .withNewMetadata()
                .withName("demo-0")
                .endMetadata()
                .withNewSpec()
                .withNodeName(machine)
                .endSpec()
                .withNewStatus()
                .endStatus()
                .build();
    }

    private static Pod unschedulable(String message) {
        return new PodBuilder(on(null))
                .editStatus()
                .addNewCondition()
                .withType("PodScheduled")
                .withReason("Unschedulable")
                .withMessage(message)
                .endCondition()
                .endStatus()
                .build();
    }

    private static Pod waiting(String reason, @Nullable String message) {
        return new PodBuilder(on("machine"))
                .editStatus()
                .addNewContainerStatus()
                .withNewState()
                .withNewWaiting(message, reason)
                .endState()
                .endContainerStatus()
                .endStatus()
                .build();
    }
}
