package io.groupmembership.membership.state;

import static io.groupmembership.membership.state.TestCluster.PAYMENTS;
import static io.groupmembership.membership.state.TestCluster.agent;
import static io.groupmembership.membership.state.TestCluster.plain;
import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Amendment;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.Result;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A drain outlasts the membership if the agent says so, or if it is kept. */
class LastingDrainTest {
    private final TestCluster cluster = TestCluster.withNodes(3);

    private static Command.Amend amend(String memberId, Amendment... amendments) {
        return new Command.Amend(PAYMENTS, memberId, OptionalLong.empty(), List.of(amendments));
    }

    private static Command.Amend keep(String memberId) {
        return amend(memberId, new Amendment.KeepsDrain(), new Amendment.Drained(true));
    }

    private boolean joinsDrained(MemberSpec spec) {
        cluster.in(PAYMENTS, spec);
        Member member = cluster.member(PAYMENTS, spec.memberId());
        assertThat(cluster.changes.getLast().joined().getFirst().eligibility()).isEqualTo(member.eligibility());
        assertThat(member.isCandidate()).isNotEqualTo(member.eligibility().drained());
        cluster.apply(cluster.leaving(PAYMENTS, spec.memberId()));
        return member.eligibility().drained();
    }

    @Test
    void aKeptDrainHoldsForEveryLaterMemberUntilItIsUndone() {
        cluster.in(PAYMENTS, agent("b", 1));

        assertThat(cluster.apply(keep("a")))
                .isInstanceOfSatisfying(
                        Result.Amended.class,
                        absent -> assertThat(absent.incarnation()).isZero());
        cluster.restart();

        assertThat(joinsDrained(agent("a", 2))).isTrue();
        assertThat(joinsDrained(agent("a", 3).standingBy())).isTrue();
        assertThat(joinsDrained(plain("a", "10.0.0.1:80"))).isTrue();
        assertThat(joinsDrained(agent("ab", 4))).isFalse();
        assertThat(cluster.state().keptDrains(PAYMENTS, 10)).containsExactly("a");
        assertThat(cluster.state().keyCount()).isZero();

        assertThat(cluster.apply(amend("a", new Amendment.Drained(false)))).isInstanceOf(Result.Amended.class);

        assertThat(joinsDrained(agent("a", 5))).isFalse();
        assertThat(cluster.apply(amend("a", new Amendment.Drained(false)))).isInstanceOf(Result.Refused.class);
    }

    @Test
    void aRequestThatNamesAnIncarnationUndoesNothing() {
        long a = cluster.in(PAYMENTS, agent("a", 1));
        cluster.apply(keep("a"));

        cluster.apply(new Command.Amend(PAYMENTS, "a", OptionalLong.of(a + 1), List.of(new Amendment.Drained(false))));
        Result own = cluster.apply(
                new Command.Amend(PAYMENTS, "a", OptionalLong.of(a), List.of(new Amendment.Drained(false))));

        assertThat(((Result.Amended) own).leading().drained()).isTrue();

        assertThat(cluster.state().keptDrains(PAYMENTS, 10)).containsExactly("a");
    }

    @Test
    void aDrainIsNotKeptForAGroupThatDoesNotExist() {
        assertThat(cluster.state().resultIfUnchanged(new CommandRequest(Optional.empty(), keep("a"))))
                .contains(cluster.apply(keep("a")))
                .contains(new Result.Refused(Result.Refusal.UNKNOWN_GROUP, 0));
    }

    @Test
    void aKeptDrainSurvivesARestoreAndGoesWithItsGroupOrNamespace() {
        for (Command delete :
                List.of(new Command.DeleteGroup(PAYMENTS), new Command.DeleteNamespace("default", false))) {
            assertThat(joinsDrained(plain("a", "10.0.0.1:80"))).isFalse();
            cluster.apply(keep("a"));
            MembershipState backup = TestCluster.restore(cluster.snapshot());
            assertThat(BackupRestore.of(backup, new UUID(3, 4), 1, 0).keptDrains(PAYMENTS, 10))
                    .containsExactly("a");

            cluster.apply(delete);

            assertThat(cluster.state().keptDrains(PAYMENTS, 10)).isEmpty();
            assertThat(cluster.state().tables().namespaces().has("default")).isFalse();
        }
    }

    @Test
    void anAgentLearnsOfADrainThatItHasMissedAndJoinsDrained() {
        MemberSpec first = agent("a", 1);
        long a = cluster.in(PAYMENTS, first);
        cluster.apply(amend("a", new Amendment.Drained(true)));
        cluster.apply(TestCluster.remove(TestCluster.target(PAYMENTS, cluster.member(PAYMENTS, "a"))));
        cluster.in(PAYMENTS, agent("b", 1));

        assertThat(cluster.state()
                        .ownState(PAYMENTS, "a", a, first.instance().orElseThrow())
                        .wasDrained())
                .isTrue();
        assertThat(joinsDrained(agent("a", 2).joiningDrained())).isTrue();
        assertThat(joinsDrained(agent("a", 3))).isFalse();
    }
}
