package io.groupmembership.operator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.pod.PodDirectory;
import io.groupmembership.operator.pod.PodList;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class GroupCreationTest {
    private static final GroupKey ORDERS = new GroupKey("shop", "orders");
    private static final Instant NOW = Instant.parse("2026-11-22T10:00:00Z");
    private static final UUID UID = new UUID(1, 2);
    private static final List<MirroredMember> POD = List.of(new MirroredMember("a", 1, Optional.of(UID), 7));

    private static GroupCreation withPod(String metadata) {
        return new GroupCreation(
                PodList.of("metadata: {namespace: shop, name: a, uid: " + UID + ", " + metadata + "}"));
    }

    @Test
    void aDeletedObjectDoesNotComeBackAtOnce() {
        GroupCreation creation = withPod("labels: {}");
        assertThat(creation.earliest(ORDERS, POD, List.of(), NOW)).isEqualTo(NOW);

        creation.deleted(ORDERS, NOW);
        assertThat(creation.earliest(ORDERS, POD, List.of(), NOW)).isEqualTo(NOW.plus(GroupCreation.AFTER_DELETION));
    }

    @Test
    void podsThatAreDeletedOrGoneGetNoObjectButAPlainProcessDoes() {
        GroupCreation withoutPods = new GroupCreation(PodList.of());

        assertThat(withPod("deletionTimestamp: '" + NOW + "'").earliest(ORDERS, POD, List.of(), NOW))
                .isAfter(NOW);
        assertThat(withoutPods.earliest(ORDERS, POD, List.of(), NOW)).isAfter(NOW);
        assertThat(withoutPods.earliest(ORDERS, List.of(new MirroredMember("vm", 1, Optional.empty())), List.of(), NOW))
                .isEqualTo(NOW);
    }

    @Test
    void aPodThatHasNotJoinedLeavesTimeForTheChartsOwnGroup() {
        PodDirectory pods =
                PodList.of("metadata: {namespace: shop, name: a, uid: " + UID + ", creationTimestamp: '" + NOW + "'}");

        assertThat(new GroupCreation(pods)
                        .earliest(ORDERS, List.of(), pods.all().toList(), NOW))
                .isEqualTo(NOW.plus(GroupCreation.AFTER_FIRST_POD));
    }

    @Test
    void aRestoredPodWaitsForTheRestoreOfItsGroup() {
        GroupCreation creation = withPod("labels: {velero.io/restore-name: r}, creationTimestamp: '" + NOW + "'");

        assertThat(creation.earliest(ORDERS, POD, List.of(), NOW)).isEqualTo(NOW.plus(GroupCreation.AFTER_RESTORE));
    }
}
