package io.groupmembership.operator.cluster.manifests;

import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraintBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.groupmembership.operator.cluster.plan.ClusterObservation;
import io.groupmembership.operator.cluster.plan.ClusterObservation.VolumeState;
import java.util.List;
import java.util.Optional;

/**
 * How nodes are spread if the spec says nothing: across zones as evenly as possible, and never two on one machine while
 * another machine has none.
 *
 * <p>The second rule is strict, because Kubernetes ignores preferences if a machine lacks a label that they use, and
 * many machines have no zone. But a pod whose volume exists on only one machine would wait forever if the rule excluded
 * that machine. The rule is then only a preference until all pods have been scheduled.
 */
public final class NodeTopologySpread {
    private static final String ZONE = "topology.kubernetes.io/zone";
    private static final String MACHINE = "kubernetes.io/hostname";
    private static final String STRICT = "DoNotSchedule";
    private static final String PREFERRED = "ScheduleAnyway";

    private NodeTopologySpread() {}

    static List<TopologySpreadConstraint> defaultConstraints(boolean relaxed) {
        return List.of(
                new TopologySpreadConstraintBuilder()
                        .withMaxSkew(1)
                        .withTopologyKey(ZONE)
                        .withWhenUnsatisfiable(PREFERRED)
                        .build(),
                new TopologySpreadConstraintBuilder()
                        .withMaxSkew(1)
                        .withTopologyKey(MACHINE)
                        .withWhenUnsatisfiable(relaxed ? PREFERRED : STRICT)
                        // ignore machines that accept no nodes, such as those of the control plane
                        .withNodeTaintsPolicy("Honor")
                        .build());
    }

    /** Whether a pod may share a machine now, in order to run where its volume is. */
    public static boolean isRelaxed(Optional<StatefulSet> statefulSet, ClusterObservation observed) {
        boolean refused = observed.nodes().stream()
                .anyMatch(node -> node.isUnschedulable()
                        && observed.volumes(VolumeState.HAS_DATA).contains(node.ordinal()));
        boolean allPlaced = observed.nodes().size()
                        >= observed.statefulSetReplicas().orElse(0)
                && observed.nodes().stream().allMatch(node -> node.machine().isPresent());
        return refused
                || (!allPlaced
                        && statefulSet.filter(NodeTopologySpread::isRelaxed).isPresent());
    }

    private static boolean isRelaxed(StatefulSet statefulSet) {
        return statefulSet.getSpec().getTemplate().getSpec().getTopologySpreadConstraints().stream()
                .anyMatch(constraint -> constraint.getTopologyKey().equals(MACHINE)
                        && constraint.getWhenUnsatisfiable().equals(PREFERRED));
    }
}
