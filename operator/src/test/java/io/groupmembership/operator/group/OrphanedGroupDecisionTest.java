package io.groupmembership.operator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.crds.ClusterRef;
import io.groupmembership.crds.Conditions;
import io.groupmembership.crds.CurrentGroup;
import io.groupmembership.crds.Group;
import io.groupmembership.crds.GroupSpec;
import io.groupmembership.crds.GroupStatus;
import io.groupmembership.operator.GroupSpecs;
import io.groupmembership.operator.group.cache.GroupObject;
import io.groupmembership.operator.kubernetes.ClusterKey;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class OrphanedGroupDecisionTest {
    private static final ClusterKey GONE = new ClusterKey("platform", "gone");
    private static final Instant NOW = Instant.parse("2026-11-22T10:00:00Z");

    private static Group group(boolean autoCreated, long generation, GroupSpec spec) {
        Group group = Group.of("shop", "orders", spec);
        group.setMetadata(new ObjectMetaBuilder(group.getMetadata())
                .withGeneration(generation)
                .withAnnotations(autoCreated ? Map.of(ApiGroup.AUTO_CREATED_ANNOTATION, "true") : Map.of())
                .build());
        return group;
    }

    private static final GroupSpec OF_GONE =
            GroupSpec.EMPTY.withClusterRef(new ClusterRef(GONE.name(), GONE.namespace()));

    private static OrphanedGroupDecision decide(Group group, Set<ClusterKey> existing) {
        return OrphanedGroupDecision.of(GroupObject.of(group), 0, existing, NOW);
    }

    @Test
    void aGroupWhoseClusterIsThereIsLeftAlone() {
        assertThat(decide(group(true, 1, OF_GONE), Set.of(GONE))).isEqualTo(new OrphanedGroupDecision.Nothing());
        assertThat(decide(group(true, 1, GroupSpec.EMPTY), Set.of())).isEqualTo(new OrphanedGroupDecision.Nothing());
    }

    @Test
    void aGeneratedOrphanIsDeleted() {
        assertThat(decide(group(true, 1, OF_GONE), Set.of())).isInstanceOf(OrphanedGroupDecision.Delete.class);
    }

    @Test
    void aHandWrittenOrphanGetsClusterNotFoundOnce() {
        for (Group group : new Group[] {
            group(true, 2, GroupSpecs.withServices(OF_GONE, "orders", "leader")), group(false, 1, OF_GONE)
        }) {
            OrphanedGroupDecision decision = decide(group, Set.of(new ClusterKey("platform", "other")));

            assertThat(decision).isInstanceOf(OrphanedGroupDecision.WriteStatus.class);
            GroupStatus status = ((OrphanedGroupDecision.WriteStatus) decision).status();
            assertThat(Conditions.holds(status.conditions(), GroupStatus.READY)).isFalse();
            assertThat(Conditions.find(status.conditions(), GroupStatus.SYNCED)
                            .orElseThrow()
                            .getReason())
                    .isEqualTo("ClusterNotFound");
            assertThat(status.conditions())
                    .hasSize(group.getSpec().service() == null ? 2 : 4)
                    .allMatch(condition -> condition.getStatus().equals("False"));
            group.setStatus(status);
            assertThat(OrphanedGroupDecision.of(GroupObject.of(group), 0, Set.of(), NOW.plusSeconds(9)))
                    .isEqualTo(new OrphanedGroupDecision.Nothing());
        }
    }

    @Test
    void aGeneratedGroupThatNoClusterHasClaimedGoesInTime() {
        Group restored = group(true, 1, GroupSpec.EMPTY);
        restored.getMetadata().setCreationTimestamp(NOW.minusSeconds(599).toString());
        assertThat(decide(restored, Set.of())).isEqualTo(new OrphanedGroupDecision.Nothing());

        restored.getMetadata().setCreationTimestamp(NOW.minusSeconds(601).toString());
        assertThat(decide(restored, Set.of())).isInstanceOf(OrphanedGroupDecision.Delete.class);
    }

    @Test
    void anOrphanClaimsNoMembersAndAGeneratedOneStaysWhileItHasPods() {
        Group group = group(true, 1, GroupSpec.EMPTY);
        group.setStatus(GroupStatus.builder()
                .cluster(GONE.toString())
                .members(2)
                .leader("a")
                .memberIds(List.of("a", "b"))
                .current(new CurrentGroup(2, "a", "12/12", "a,b", List.of(), null, List.of(), null, null, null))
                .build());

        GroupStatus status = ((OrphanedGroupDecision.WriteStatus)
                        OrphanedGroupDecision.of(GroupObject.of(group), 2, Set.of(), NOW))
                .status();

        assertThat(status.state() + " " + status.pods()).isEqualTo("NoCluster 0/2");
        assertThat(status).extracting("reason", "since").containsExactly("ClusterNotFound", NOW);
        assertThat(status.message()).startsWith("GroupMembershipCluster platform/gone does not exist");
        assertThat(Arrays.asList(status.members(), status.leader(), status.current()))
                .containsOnlyNulls();
        group.setStatus(status);
        assertThat(OrphanedGroupDecision.of(GroupObject.of(group), 2, Set.of(), NOW))
                .isEqualTo(new OrphanedGroupDecision.Nothing());
        assertThat(decide(group, Set.of())).isInstanceOf(OrphanedGroupDecision.Delete.class);
        OrphanedGroupDecision back = OrphanedGroupDecision.of(GroupObject.of(group), 2, Set.of(GONE), NOW);
        assertThat(((OrphanedGroupDecision.WriteStatus) back).status().state()).isNull();
    }

    @Test
    void theClaimOfADeletedClusterEnds() {
        Group claimed = group(false, 1, GroupSpec.EMPTY);
        claimed.setStatus(GroupStatus.builder().cluster(GONE.toString()).build());

        assertThat(((OrphanedGroupDecision.WriteStatus) decide(claimed, Set.of()))
                        .status()
                        .cluster())
                .isNull();
    }
}
