package io.groupmembership.membership.state;

import static io.groupmembership.membership.state.TestCluster.ORDERS;
import static io.groupmembership.membership.state.TestCluster.PAYMENTS;
import static io.groupmembership.membership.state.TestCluster.agent;
import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.Result.Refusal;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class DeleteGroupTest {
    private static final Command DELETE = new Command.DeleteGroup(PAYMENTS);

    private final TestCluster cluster = TestCluster.withNodes(1);
    private final long first = cluster.in(PAYMENTS, agent("a", 1));

    private void emptyAndDelete() {
        cluster.apply(cluster.leaving(PAYMENTS, "a"));
        assertThat(cluster.apply(DELETE)).isEqualTo(new Result.Done());
    }

    @Test
    void onlyAnExistingGroupWithoutMembersIsDeleted() {
        assertThat(cluster.apply(DELETE)).isEqualTo(new Result.Refused(Refusal.GROUP_NOT_EMPTY, 1));
        assertThat(cluster.apply(new Command.DeleteGroup(ORDERS)))
                .isEqualTo(new Result.Refused(Refusal.UNKNOWN_GROUP, 0));
        assertThat(cluster.forgotten).isEmpty();
    }

    @Test
    void theGroupAndItsPolicyAreGone() {
        cluster.apply(TestCluster.maxMembers(PAYMENTS, 5));

        emptyAndDelete();

        assertThat(cluster.state().groups()).isEmpty();
        assertThat(cluster.state().policy(PAYMENTS)).isEqualTo(GroupPolicy.DEFAULT);
        assertThat(cluster.forgotten).containsExactly(PAYMENTS);
    }

    @Test
    void viewsAndTokensGoOnAfterARestart() {
        emptyAndDelete();
        cluster.restart();

        assertThat(cluster.in(PAYMENTS, agent("a", 2))).isGreaterThan(first);
        assertThat(cluster.view(PAYMENTS)).isEqualTo(3);
    }

    @Test
    void viewsGoOnAfterARestore() {
        emptyAndDelete();
        TestCluster restored = new TestCluster(BackupRestore.of(cluster.state(), new UUID(9, 9), 1, 0));

        assertThat(restored.in(PAYMENTS, agent("a", 2))).isGreaterThan(first);
        assertThat(restored.view(PAYMENTS)).isGreaterThan(2);
    }

    @Test
    void aLateJoinOfAFormerMemberDoesNotBringTheGroupBack() {
        emptyAndDelete();

        assertThat(cluster.join(PAYMENTS, agent("a", 1)))
                .isEqualTo(new Result.Refused(Refusal.MEMBERSHIP_ENDED, first));
        assertThat(cluster.state().groups()).isEmpty();
    }
}
