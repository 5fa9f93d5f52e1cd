package io.groupmembership.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.fabric8.kubernetes.api.model.Condition;
import io.groupmembership.crds.Conditions;
import io.groupmembership.crds.GroupMembershipClusterStatus;
import io.groupmembership.crds.NodeStatus;
import io.groupmembership.crds.Survivor;
import io.groupmembership.operator.cluster.plan.ClusterStep;
import io.groupmembership.operator.cluster.plan.ObservationBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClusterStatusFactoryTest {
    private static ObservationBuilder running() {
        return ObservationBuilder.wanting(3)
                .replicas(3)
                .foundedOn("0a")
                .configuration("0a", "0a", "1a", "2a")
                .running("0a", "1a", "2a");
    }

    @Test
    void nodesThatShareAMachineAreNamed() {
        assertThat(condition(running(), GroupMembershipClusterStatus.SHARED_MACHINE)
                        .getStatus())
                .isEqualTo("False");

        Condition shared = condition(running().on("agent1", 0, 2), GroupMembershipClusterStatus.SHARED_MACHINE);

        assertThat(shared.getStatus()).isEqualTo("True");
        assertThat(shared.getMessage()).isEqualTo("demo-0, demo-2 run on agent1: they fail together");
    }

    @Test
    void aClusterIsNotReadyUntilItsObjectsAreThoseOfTheSpec() {
        assertThat(condition(running(), GroupMembershipClusterStatus.READY).getStatus())
                .isEqualTo("True");
        assertThat(condition(running().withChangedSpec(), GroupMembershipClusterStatus.READY)
                        .getStatus())
                .isEqualTo("False");
    }

    @Test
    void refusedTokensAreReportedWithTheAccountThatNewPodsNeed() {
        Condition ready = condition(withRefusedTokens(), GroupMembershipClusterStatus.READY);

        assertThat(ready.getReason()).isEqualTo("TokenRefused");
        assertThat(ready.getMessage()).contains("the ServiceAccount demo-node exists", "delete these pods");
    }

    /** Without its account, a deleted pod does not come back, and the next deletion would end the majority. */
    @Test
    void nobodyIsToldToDeleteAPodWhileAnotherIsMissing() {
        Condition ready = condition(withRefusedTokens().gone(2), GroupMembershipClusterStatus.READY);

        assertThat(ready.getReason()).isEqualTo("TokenRefused");
        assertThat(ready.getMessage()).contains("2 of 3 nodes are ready").doesNotContain("delete");
    }

    private static ObservationBuilder withRefusedTokens() {
        return running()
                .warning("the Kubernetes API server refuses this node's own token, so no pod can join through it")
                .running("0a", "1a", "2a");
    }

    @Test
    void aClusterWithoutPodsHasLostItsQuorumUnlessItIsNew() {
        ObservationBuilder stopped = ObservationBuilder.wanting(3).replicas(0).foundedOn("0a");

        assertThat(condition(stopped, GroupMembershipClusterStatus.QUORUM_LOST).getStatus())
                .isEqualTo("True");
        assertThat(condition(stopped.forming(), GroupMembershipClusterStatus.QUORUM_LOST)
                        .getStatus())
                .isEqualTo("False");
    }

    @Test
    void aConditionThatWasNotCheckedIsUnknown() {
        GroupMembershipClusterStatus failed = ClusterStatusFactory.unobserved(
                status(running()), Conditions.Status.UNKNOWN, new ClusterStep.Wait("LookFailed", ""), 1, Instant.EPOCH);

        assertThat(failed.conditions())
                .filteredOn(condition -> !condition.getStatus().equals("Unknown"))
                .extracting(Condition::getType)
                .containsExactly("Formed");
    }

    @Test
    void aNodeThatDoesNotAnswerKeepsItsVote() {
        ObservationBuilder observed = running().silent(0).silent(3);

        assertThat(status(observed).nodes())
                .extracting(NodeStatus::nodeId, NodeStatus::inConfiguration)
                .containsExactly(
                        tuple("demo-0", true), tuple("demo-1", true), tuple("demo-2", true), tuple("demo-3", false));
    }

    @Test
    void survivorsAreListedWhileThereIsNoMajority() {
        assertThat(survivors(running())).isEmpty();

        ObservationBuilder lost = ObservationBuilder.wanting(3)
                .replicas(3)
                .foundedOn("0a")
                .configuration("", "0a", "1b", "2c")
                .running("0a")
                .unformed("1x");

        assertThat(survivors(lost.unformed("2x"))).containsExactly(new Survivor(1, 7, 2, 14, 5, null));
        assertThat(survivors(lost.running("2c")))
                .hasSize(2)
                .allSatisfy(survivor -> assertThat(survivor.refusal()).contains("may still exist"));
    }

    private static List<Survivor> survivors(ObservationBuilder observed) {
        return status(observed).nodes().stream()
                .flatMap(node -> Stream.ofNullable(node.survivor()))
                .toList();
    }

    private static Condition condition(ObservationBuilder observed, String type) {
        return Conditions.find(status(observed).conditions(), type).orElseThrow();
    }

    private static GroupMembershipClusterStatus status(ObservationBuilder observed) {
        return ClusterStatusFactory.of(
                GroupMembershipClusterStatus.EMPTY,
                observed.observation(),
                observed.next(),
                List.of("node:1"),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                1,
                Instant.EPOCH);
    }
}
