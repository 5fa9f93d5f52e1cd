package io.groupmembership.operator.group.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.pod.PodCache;
import io.groupmembership.operator.pod.PodList;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class GroupCreationDelayTest {
    private static final GroupKey ORDERS = new GroupKey("shop", "orders");
    private static final Instant NOW = Instant.parse("2026-11-22T10:00:00Z");
    private static final UUID UID = new UUID(1, 2);
    private static final List<MirroredMember> POD = List.of(new MirroredMember("a", 1, Optional.of(UID), 7));

    private static GroupCreationDelay withPod(String metadata) {
        return new GroupCreationDelay(
                PodList.of("metadata: {namespace: shop, name: a, uid: " + UID + ", " + metadata + "}"));
    }

    @Test
    void aDeletedObjectDoesNotComeBackAtOnce() {
        GroupCreationDelay creation = withPod("labels: {}");
        assertThat(creation.earliest(ORDERS, POD, List.of(), NOW)).isEqualTo(NOW);

        creation.onDeleted(ORDERS, NOW);
        assertThat(creation.earliest(ORDERS, POD, List.of(), NOW))
                .isEqualTo(NOW.plus(GroupCreationDelay.AFTER_DELETION));
    }

    @Test
    void podsThatAreDeletedOrGoneGetNoObjectButAPlainProcessDoes() {
        GroupCreationDelay withoutPods = new GroupCreationDelay(PodList.of());

        assertThat(withPod("deletionTimestamp: '" + NOW + "'").earliest(ORDERS, POD, List.of(), NOW))
                .isAfter(NOW);
        assertThat(withoutPods.earliest(ORDERS, POD, List.of(), NOW)).isAfter(NOW);
        assertThat(withoutPods.earliest(ORDERS, List.of(new MirroredMember("vm", 1, Optional.empty())), List.of(), NOW))
                .isEqualTo(NOW);
    }

    @Test
    void aPodThatHasNotJoinedLeavesTimeForTheChartsOwnGroup() {
        PodCache pods =
                PodList.of("metadata: {namespace: shop, name: a, uid: " + UID + ", creationTimestamp: '" + NOW + "'}");

        assertThat(new GroupCreationDelay(pods)
                        .earliest(ORDERS, List.of(), pods.all().toList(), NOW))
                .isEqualTo(NOW.plus(GroupCreationDelay.AFTER_FIRST_POD));
    }

    @Test
    void aRestoredPodWaitsForTheRestoreOfItsGroup() {
        GroupCreationDelay creation = withPod("labels: {velero.io/restore-name: r}, creationTimestamp: '" + NOW + "'");

        assertThat(creation.earliest(ORDERS, POD, List.of(), NOW))
                .isEqualTo(NOW.plus(GroupCreationDelay.AFTER_RESTORE));
    }
}
