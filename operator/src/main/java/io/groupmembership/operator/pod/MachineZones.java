package io.groupmembership.operator.pod;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.groupmembership.operator.informer.SlimInformer;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The zone of each machine. Kubernetes before 1.35 does not copy it to the labels of pods. */
final class MachineZones implements AutoCloseable {
    static final String LABEL = "topology.kubernetes.io/zone";

    private final SlimInformer<Node, Machine> machines;

    MachineZones(KubernetesClient kubernetes) {
        this.machines = new SlimInformer<>(kubernetes.nodes(), Machine::of, Node::new);
    }

    private record Machine(String name, String resourceVersion, String zone) implements SlimInformer.Info {
        static Machine of(Node node) {
            Map<String, String> labels = node.getMetadata().getLabels();
            return new Machine(
                    node.getMetadata().getName(),
                    node.getMetadata().getResourceVersion(),
                    labels == null ? "" : labels.getOrDefault(LABEL, "").intern());
        }

        @Override
        public String namespace() {
            return "";
        }
    }

    /** Starts to follow the machines; the stage completes once all existing ones are known. */
    CompletionStage<Void> start() {
        return machines.start();
    }

    /** Returns the machine's zone; empty if it has none or is unknown. */
    String of(String machine) {
        return machines.get("", machine).map(Machine::zone).orElse("");
    }

    @Override
    public void close() {
        machines.close();
    }
}
