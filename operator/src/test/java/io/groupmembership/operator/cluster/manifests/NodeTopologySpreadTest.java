package io.groupmembership.operator.cluster.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.GroupMembershipClusterSpec;
import io.groupmembership.operator.cluster.plan.NodeObservation;
import io.groupmembership.operator.cluster.plan.ObservationBuilder;
import io.groupmembership.operator.settings.DefaultImage;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NodeTopologySpreadTest {
    private static final String UNSCHEDULABLE = NodeObservation.UNSCHEDULABLE;

    private final NodeManifests manifests = new NodeManifests(
            GroupMembershipCluster.of("default", "demo", GroupMembershipClusterSpec.EMPTY),
            new DefaultImage("node:1"),
            false);

    private Optional<StatefulSet> statefulSet(boolean relaxed) {
        return Optional.of(manifests.statefulSet(3, relaxed, Optional.empty()));
    }

    private static ObservationBuilder running() {
        return ObservationBuilder.wanting(3)
                .replicas(3)
                .foundedOn("0a")
                .configuration("0a", "0a", "1a", "2a")
                .running("0a", "1a", "2a");
    }

    @Test
    void noMachineMayHaveTwoNodesWhileAnotherOneHasNone() {
        List<TopologySpreadConstraint> constraints =
                manifests.statefulSet(3).getSpec().getTemplate().getSpec().getTopologySpreadConstraints();

        assertThat(constraints)
                .filteredOn(constraint -> constraint.getWhenUnsatisfiable().equals("DoNotSchedule"))
                .singleElement()
                .satisfies(constraint -> {
                    assertThat(constraint.getTopologyKey()).isEqualTo("kubernetes.io/hostname");
                    assertThat(constraint.getMaxSkew()).isEqualTo(1);
                    assertThat(constraint.getNodeTaintsPolicy()).isEqualTo("Honor");
                });
    }

    @Test
    void theSpreadIsNotRelaxedForNewPods() {
        assertThat(NodeTopologySpread.isRelaxed(
                        Optional.empty(), ObservationBuilder.wanting(3).observation()))
                .isFalse();
        assertThat(NodeTopologySpread.isRelaxed(
                        statefulSet(false),
                        running().stuck(UNSCHEDULABLE, 2).unbound(2).observation()))
                .isFalse();
    }

    @Test
    void aPodWhoseVolumeIsOnASharedMachineMayGoThere() {
        ObservationBuilder refused = running().stuck(UNSCHEDULABLE, 2);
        assertThat(NodeTopologySpread.isRelaxed(statefulSet(false), refused.observation()))
                .isTrue();

        // until it is there, whatever is seen of it in between
        assertThat(NodeTopologySpread.isRelaxed(
                        statefulSet(true), running().gone(2).observation()))
                .isTrue();
        assertThat(NodeTopologySpread.isRelaxed(statefulSet(true), running().observation()))
                .isFalse();
    }
}
