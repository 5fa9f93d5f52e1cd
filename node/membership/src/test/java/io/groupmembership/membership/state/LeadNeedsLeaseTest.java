package io.groupmembership.membership.state;

import static io.groupmembership.membership.state.TestCluster.PAYMENTS;
import static io.groupmembership.membership.state.TestCluster.agent;
import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Amendment;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.MemberSpec;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** From format level 10 on, a member without a lease does not lead a group that has had a member with one. */
class LeadNeedsLeaseTest {

    private static final MemberSpec SERVER = TestCluster.plain("server", "10.0.0.7:80");

    private final TestCluster cluster = TestCluster.withNodes(3);

    private void raise(FormatLevel level) {
        cluster.apply(level.raisingCommand());
    }

    private static Optional<String> leader(MembershipState state) {
        return state.leader(PAYMENTS).map(Member::memberId);
    }

    @Test
    void theFirstMemberWithALeaseLeadsInTheViewOfItsJoin() {
        raise(FormatLevel.LEVEL_10);
        long before = cluster.in(PAYMENTS, SERVER);
        assertThat(leader(cluster.state())).hasValue("server");
        long view = cluster.view(PAYMENTS);

        long token = cluster.in(PAYMENTS, agent("a", 1));

        assertThat(leader(cluster.state())).hasValue("a");
        assertThat(token).isGreaterThan(before);
        assertThat(cluster.view(PAYMENTS)).isEqualTo(view + 1);
    }

    @Test
    void inOneBatchTheViewListsEachMemberOnce() {
        raise(FormatLevel.LEVEL_10);

        cluster.joins(PAYMENTS, SERVER, agent("a", 1));

        assertThat(cluster.state().history().all()).singleElement().satisfies(change -> {
            assertThat(change.leader()).hasValue("a");
            assertThat(change.amended()).isEmpty();
            assertThat(change.joined().getFirst().leadOrder()).isEqualTo(LeadEligibility.NEVER);
        });
    }

    @Test
    void theRuleOutlastsThatMemberARestartAndARestore() {
        raise(FormatLevel.LEVEL_10);
        cluster.in(PAYMENTS, agent("a", 1));
        cluster.apply(cluster.leaving(PAYMENTS, "a"));

        cluster.in(PAYMENTS, SERVER);
        for (Amendment change :
                List.of(new Amendment.Drained(true), new Amendment.Drained(false), new Amendment.Leads(true))) {
            cluster.apply(new Command.Amend(PAYMENTS, "server", OptionalLong.empty(), List.of(change)));
        }

        assertThat(leader(cluster.state())).isEmpty();
        MembershipState restored = BackupRestore.of(TestCluster.restore(cluster.snapshot()), new UUID(9, 9), 1, 0);
        assertThat(restored.groupStates()).singleElement().matches(GroupState::leadNeedsLease);
    }

    @Test
    void belowLevel10NothingChangesUntilTheLevelIsRaised() {
        raise(FormatLevel.LEVEL_9);
        cluster.in(PAYMENTS, SERVER);
        cluster.in(PAYMENTS, agent("a", 1));
        assertThat(leader(cluster.state())).hasValue("server");
        assertThat(cluster.state().level()).isEqualTo(FormatLevel.LEVEL_9);

        raise(FormatLevel.LEVEL_10);

        assertThat(leader(cluster.state())).hasValue("a");
    }
}
