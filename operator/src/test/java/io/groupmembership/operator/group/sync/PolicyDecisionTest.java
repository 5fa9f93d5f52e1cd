package io.groupmembership.operator.group.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.crds.GroupMembershipClusterSpec;
import io.groupmembership.crds.GroupSpec;
import io.groupmembership.crds.Heartbeat;
import io.groupmembership.operator.ClusterSpecBuilder;
import io.groupmembership.operator.GroupSpecs;
import io.groupmembership.protocol.api.Policy;
import org.junit.jupiter.api.Test;

final class PolicyDecisionTest {
    private static final GroupMembershipClusterSpec PLAIN = GroupMembershipClusterSpec.EMPTY;
    private static final GroupMembershipClusterSpec FAST =
            new ClusterSpecBuilder().heartbeat(new Heartbeat(1_000L, 4)).build();

    @Test
    void aGroupWithoutSettingsUsesItsClustersHeartbeat() {
        assertThat(PolicyDecision.wanted(GroupSpec.EMPTY, PLAIN))
                .isEqualTo(new Policy(5_000L, 3, 100_000, null, null, null, null));
        assertThat(PolicyDecision.wanted(GroupSpec.EMPTY, FAST))
                .isEqualTo(new Policy(1_000L, 4, 100_000, null, null, null, null));
    }

    @Test
    void theGroupsSettingsOverrideTheClustersFieldByField() {
        GroupSpec spec =
                GroupSpecs.withMaxMembers(GroupSpecs.withHeartbeat(GroupSpec.EMPTY, new Heartbeat(null, 7)), 12);

        assertThat(PolicyDecision.wanted(spec, FAST)).isEqualTo(new Policy(1_000L, 7, 12, null, null, null, null));
    }

    @Test
    void onlyADifferenceIsPut() {
        Policy wanted = new Policy(1_000L, 4, 100_000, null, null, null, null);

        assertThat(PolicyDecision.of(wanted, new Policy(1_000L, 4, 100_000, null, null, null, null)))
                .isEqualTo(new PolicyDecision.InForce());
        assertThat(PolicyDecision.of(wanted, new Policy(1_000L, 4, 99, null, null, null, null)))
                .isEqualTo(new PolicyDecision.Put(wanted));
    }

    @Test
    void anOutlastTimeLeavesTheHeartbeatToTheNodes() {
        Policy wanted = PolicyDecision.wanted(new GroupSpec(null, null, null, null, null, null, true, 100), FAST);

        assertThat(wanted).isEqualTo(new Policy(null, null, 100_000, null, null, true, 100_000L));
        assertThat(PolicyDecision.of(wanted, new Policy(15_000L, 10, 100_000, null, null, true, 100_000L)))
                .isEqualTo(new PolicyDecision.InForce());
        assertThat(PolicyDecision.of(wanted, new Policy(15_000L, 10, 100_000, null, null, true, null)))
                .isEqualTo(new PolicyDecision.Put(wanted));
        assertThat(PolicyDecision.of(wanted, new Policy(15_000L, 10, 100_000, null, null, null, 100_000L)))
                .isEqualTo(new PolicyDecision.Put(wanted));
    }
}
