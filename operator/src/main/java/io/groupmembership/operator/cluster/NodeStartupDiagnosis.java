package io.groupmembership.operator.cluster;

import io.fabric8.kubernetes.api.model.ContainerStateWaiting;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.groupmembership.operator.cluster.plan.ClusterNames;
import io.groupmembership.operator.cluster.plan.ClusterObservation;
import io.groupmembership.operator.cluster.plan.ClusterObservation.VolumeState;
import io.groupmembership.operator.cluster.plan.NodeObservation;
import io.groupmembership.protocol.api.RaftState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds out why a node does not start: the object that blocks it, and what Kubernetes reports about it. */
final class NodeStartupDiagnosis {
    /** Queries the API server, only for nodes that are not ready. */
    interface Source {
        List<Event> warnings(String namespace, String kind, String name);

        Optional<Node> machine(String name);
    }

    private final Source source;

    NodeStartupDiagnosis(Source source) {
        this.source = source;
    }

    static NodeStartupDiagnosis of(KubernetesClient kubernetes) {
        return new NodeStartupDiagnosis(new Source() {
            @Override
            public List<Event> warnings(String namespace, String kind, String name) {
                return kubernetes
                        .v1()
                        .events()
                        .inNamespace(namespace)
                        .withField("type", "Warning")
                        .withField("involvedObject.kind", kind)
                        .withField("involvedObject.name", name)
                        .list()
                        .getItems();
            }

            @Override
            public Optional<Node> machine(String name) {
                return Optional.ofNullable(kubernetes.nodes().withName(name).get());
            }
        });
    }

    /** Returns the explanation for the first node that has one. Silent nodes come first, because the others may only miss them. */
    Optional<String> first(ClusterObserver.Snapshot snapshot) {
        return IntStream.range(0, snapshot.observation().statefulSetReplicas().orElse(0))
                .boxed()
                .sorted(Comparator.comparing(ordinal -> snapshot.observation()
                        .node(snapshot.observation().names().nodeId(ordinal))
                        .flatMap(NodeObservation::state)
                        .isPresent()))
                .flatMap(ordinal -> of(snapshot, ordinal).stream())
                .findFirst();
    }

    private Optional<String> of(ClusterObserver.Snapshot snapshot, int ordinal) {
        ClusterObservation observed = snapshot.observation();
        ClusterNames names = observed.names();
        String nodeId = names.nodeId(ordinal);
        Pod pod = snapshot.pods().get(nodeId);
        if (pod == null) {
            return warning(names, "StatefulSet", names.statefulSet()).map(NodeStartupDiagnosis::withAdvice);
        }
        if (observed.node(nodeId).filter(NodeObservation::ready).isPresent()) {
            return Optional.empty();
        }
        Optional<RaftState> state = observed.node(nodeId).flatMap(NodeObservation::state);
        if (state.isPresent()) {
            // a node that answers has lost neither its machine nor its volume
            return Optional.ofNullable(state.get().stall())
                    .map(RaftState.Stall::reason)
                    .or(() -> state.map(RaftState::warnings)
                            .flatMap(all -> all.stream().findFirst()))
                    .map(problem -> nodeId + ": " + problem);
        }
        return Optional.of(ordinal)
                .filter(observed.volumes(VolumeState.UNBOUND)::contains)
                .flatMap(_ -> warning(names, "PersistentVolumeClaim", names.pvc(ordinal)))
                .or(() -> lostMachine(observed, pod, ordinal))
                .or(() -> unscheduled(pod)
                        .map(condition -> describe(pod, condition.getReason(), condition.getMessage()))
                        .map(NodeStartupDiagnosis::withSchedulingAdvice))
                .or(() -> waiting(pod))
                .or(() -> waitingStates(pod).findAny().flatMap(_ -> warning(names, "Pod", nodeId)));
    }

    private Optional<String> warning(ClusterNames names, String kind, String name) {
        return source.warnings(names.namespace(), kind, name).stream()
                .max(Comparator.comparing(NodeStartupDiagnosis::time))
                .map(event -> kind + " " + name + ": " + event.getMessage());
    }

    /** Adds what to change if a quota or limit range is the reason: the refusal itself does not say. */
    private static String withAdvice(String refusal) {
        boolean ofResources =
                refusal.contains("is forbidden") && (refusal.contains("cpu") || refusal.contains("memory"));
        return ofResources ? refusal + ": change spec.resources of the cluster, or the quota or limit range" : refusal;
    }

    private static String withSchedulingAdvice(String problem) {
        boolean lacksResources = problem.contains("Insufficient ");
        String advised = lacksResources ? problem + " Its requests are in spec.resources of the cluster." : problem;
        return (lacksResources || problem.contains("Too many pods")) && problem.contains("preemptionPolicy=Never")
                ? advised + " Add a machine, or give the nodes a PriorityClass that may preempt"
                        + " (docs/install-operator.md, Priority)"
                : advised;
    }

    /** The time of the last occurrence; each reporter uses a different field. */
    private static String time(Event event) {
        return Stream.of(
                        Optional.ofNullable(event.getSeries())
                                .map(series -> series.getLastObservedTime().getTime()),
                        Optional.ofNullable(event.getLastTimestamp()),
                        Optional.ofNullable(event.getEventTime()).map(time -> time.getTime()))
                .flatMap(Optional::stream)
                .findFirst()
                .orElse("");
    }

    /**
     * Reports a machine that does not respond. Deleting the PVC and the pod loses the volume, so that is suggested only
     * if the other nodes are a majority.
     */
    private Optional<String> lostMachine(ClusterObservation observed, Pod pod, int ordinal) {
        String machine = pod.getSpec().getNodeName();
        if (machine == null || isUp(machine)) {
            return Optional.empty();
        }
        String nodeId = observed.names().nodeId(ordinal);
        String what = "machine " + machine + " of " + nodeId + " is not responding";
        return Optional.of(
                observed.hasMajority()
                        ? what + ": if it is lost for good, delete the PVC "
                                + observed.names().pvc(ordinal) + " and the pod " + nodeId + " (kubectl delete --force)"
                        : what);
    }

    private boolean isUp(String machine) {
        return source.machine(machine).stream()
                .flatMap(node -> node.getStatus().getConditions().stream())
                .filter(condition -> condition.getType().equals("Ready"))
                .map(NodeCondition::getStatus)
                .anyMatch("True"::equals);
    }

    /** Returns the condition in which the scheduler reports that no machine can run the pod. */
    static Optional<PodCondition> unscheduled(Pod pod) {
        return pod.getStatus().getConditions().stream()
                .filter(condition -> NodeObservation.UNSCHEDULABLE.equals(condition.getReason()))
                .findFirst();
    }

    /**
     * Returns the message of a waiting container. ContainerCreating has no message, but events of the pod explain it.
     */
    private static Optional<String> waiting(Pod pod) {
        return waitingStates(pod)
                .filter(waiting -> waiting.getMessage() != null)
                .map(waiting -> describe(pod, waiting.getReason(), waiting.getMessage()))
                .findFirst();
    }

    /** The reasons of containers that do not run. */
    static Stream<ContainerStateWaiting> waitingStates(Pod pod) {
        return Stream.ofNullable(pod.getStatus().getContainerStatuses())
                .flatMap(List::stream)
                .filter(container -> container.getState() != null)
                .flatMap(container -> Stream.ofNullable(container.getState().getWaiting()));
    }

    private static String describe(Pod pod, String reason, String message) {
        return "Pod " + pod.getMetadata().getName() + ": " + reason + ": " + message;
    }
}
