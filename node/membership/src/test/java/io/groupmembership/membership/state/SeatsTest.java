package io.groupmembership.membership.state;

import static io.groupmembership.membership.state.TestCluster.ORDERS;
import static io.groupmembership.membership.state.TestCluster.PAYMENTS;
import static io.groupmembership.membership.state.TestCluster.agent;
import static io.groupmembership.membership.state.TestCluster.current;
import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.GroupPolicy.Seats;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.Member.Revocation;
import io.groupmembership.membership.Member.Seat;
import io.groupmembership.membership.Result;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SeatsTest {
    private static final GroupPolicy SHORT = new GroupPolicy(100, 4, 1_000, Seats.THREE);
    private static final GroupPolicy MEDIUM = new GroupPolicy(1_000, 5, 10_000, Seats.THREE_IF_ROOM);

    private final TestCluster cluster = TestCluster.withNodes(3);

    private Member member() {
        return cluster.member(PAYMENTS, "a");
    }

    private void joinWithSeats() {
        cluster.apply(new Command.PutPolicy(PAYMENTS, SHORT));
        cluster.in(PAYMENTS, current("a", 1));
    }

    private void condemn(long incarnation) {
        cluster.apply(new Command.RevokeSuspected(List.of(new Command.SuspectedMember(PAYMENTS, "a", incarnation))));
    }

    @Test
    void eachNodeGetsOneSeatAndASnapshotKeepsThem() {
        joinWithSeats();
        Member before = member();

        cluster.restart();

        assertThat(before.seats()).containsExactlyInAnyOrder(new Seat(0, 1), new Seat(1, 1), new Seat(2, 1));
        assertThat(member()).isEqualTo(before);
        assertThat(cluster.state().policy(PAYMENTS)).isEqualTo(SHORT);
    }

    @Test
    void aCurrentAgentAloneDoesNotRaiseTheLevel() {
        cluster.in(PAYMENTS, current("a", 1));

        assertThat(cluster.state().level()).isEqualTo(FormatLevel.LEVEL_1);
        assertThat(member().hasSeats()).isFalse();
    }

    @Test
    void onlyTheSeatOfANodeThatDiesReturnsOrRestartsGetsANewEpoch() {
        joinWithSeats();

        cluster.apply(cluster.nodeDown(3));
        assertThat(member().seats()).contains(new Seat(0, 1), new Seat(1, 1)).noneMatch(seat -> seat.slot() == 2);

        cluster.apply(TestCluster.tick(TestCluster.beat(3, 0, cluster.state().appliedIndex())));
        assertThat(member().seats()).containsExactlyInAnyOrder(new Seat(0, 1), new Seat(1, 1), new Seat(2, 3));

        cluster.apply(TestCluster.tick(TestCluster.beat(1, 7, cluster.state().appliedIndex())));
        assertThat(member().seats()).containsExactlyInAnyOrder(new Seat(0, 4), new Seat(1, 1), new Seat(2, 3));
    }

    @Test
    void aGrowingClusterSpreadsTheSeats() {
        TestCluster growing = TestCluster.withNodes(0);
        growing.apply(new Command.PutPolicy(PAYMENTS, SHORT));
        growing.in(PAYMENTS, current("a", 1));

        IntStream.rangeClosed(1, 5).forEach(node -> growing.apply(TestCluster.nodeUp(node)));

        assertThat(growing.member(PAYMENTS, "a").seats()).extracting(Seat::slot).containsExactlyInAnyOrder(0, 1, 2);
    }

    @Test
    void aPolicyChangesTheSeatsOfAllButRevokedMembersAndOlderAgents() {
        cluster.joins(PAYMENTS, current("a", 1), current("revoked", 2), agent("old", 3));
        cluster.apply(TestCluster.revoke(PAYMENTS, "revoked"));

        cluster.apply(new Command.PutPolicy(PAYMENTS, SHORT));

        assertThat(member().seats()).hasSize(3).allMatch(seat -> seat.epoch() == 2);
        assertThat(cluster.member(PAYMENTS, "revoked").hasSeats()).isFalse();
        assertThat(cluster.member(PAYMENTS, "old").hasSeats()).isFalse();

        cluster.apply(new Command.PutPolicy(PAYMENTS, GroupPolicy.DEFAULT));

        assertThat(member().hasSeats()).isFalse();
        assertThat(member().assignmentEpoch()).isEqualTo(3);
    }

    @Test
    void condemningNamesTheIncarnationAndKeepsASuccessor() {
        joinWithSeats();
        long incarnation = member().incarnation();

        condemn(incarnation + 1);
        assertThat(member().revocation()).isNull();
        condemn(incarnation);
        assertThat(member().revocation()).isEqualTo(new Revocation(LeaveReason.CRASHED, Optional.empty()));

        cluster.replace(PAYMENTS, current("a", 2), incarnation);
        condemn(incarnation);
        assertThat(member().revocation()).isEqualTo(new Revocation(LeaveReason.CRASHED, Optional.of(current("a", 2))));
    }

    @Test
    void theLimitCountsAllGroupsSurvivesARestartAndIsFreedByLeaving() {
        joinWithSeats();
        cluster.apply(new Command.PutPolicy(ORDERS, SHORT));
        IntStream.range(0, 199).forEach(i -> cluster.in(ORDERS, current("o" + i, i)));
        cluster.restart();

        assertThat(cluster.join(PAYMENTS, current("b", 2))).isEqualTo(PolicyRule.TOO_MANY_HEARTBEATS);
        assertThat(cluster.replaced(PAYMENTS, current("a", 3)).intervalMillis()).isEqualTo(100);

        cluster.apply(cluster.leaving(ORDERS, "o0"));
        assertThat(cluster.join(PAYMENTS, current("b", 2))).isInstanceOf(Result.Joined.class);
    }

    @Test
    void membersThatAlsoWorkWithOneSeatLeaveAReserveAlsoAfterARestart() {
        cluster.apply(FormatLevel.LEVEL_8.raisingCommand());
        cluster.restart();
        fillWithMembersThatAlsoWorkWithOneSeat();
        assertThat(cluster.member(ORDERS, "o1499").hasSeats()).isTrue();
        assertThat(cluster.member(ORDERS, "o1500").hasSeats()).isFalse();
        assertThat(cluster.apply(new Command.PutPolicy(ORDERS, MEDIUM))).isEqualTo(PolicyRule.TOO_MANY_HEARTBEATS);

        IntStream.range(0, 50).forEach(i -> cluster.in(PAYMENTS, current("m" + i, i)));

        assertThat(cluster.member(PAYMENTS, "m49").hasSeats()).isTrue();
        assertThat(cluster.join(PAYMENTS, current("b", 2))).isEqualTo(PolicyRule.TOO_MANY_HEARTBEATS);
    }

    @Test
    void thereIsNoReserveAtALevelThatOlderNodesKnow() {
        cluster.apply(FormatLevel.LEVEL_7.raisingCommand());

        fillWithMembersThatAlsoWorkWithOneSeat();

        assertThat(cluster.member(ORDERS, "o1999").hasSeats()).isTrue();
    }

    private void fillWithMembersThatAlsoWorkWithOneSeat() {
        cluster.apply(new Command.PutPolicy(PAYMENTS, SHORT));
        cluster.apply(new Command.PutPolicy(ORDERS, MEDIUM));
        IntStream.range(0, 2_000).forEach(i -> cluster.in(ORDERS, current("o" + i, i)));
    }

    @Test
    void aSuccessorIsNotAdmittedIfItsSeatsAreGoneByThen() {
        joinWithSeats();
        long old = cluster.in(PAYMENTS, agent("old", 1));
        cluster.replace(PAYMENTS, current("old", 2), old);
        IntStream.range(0, 199).forEach(i -> cluster.in(PAYMENTS, current("m" + i, i)));

        cluster.apply(cluster.ended(PAYMENTS, "old"));

        assertThat(cluster.ids(PAYMENTS)).doesNotContain("old");
    }

    @Test
    void aSeatMovesOnlyInItsEpochToALiveNodeWithoutOneAndNotAfterARevocation() {
        joinWithSeats();
        IntStream.rangeClosed(4, 6).forEach(node -> cluster.apply(TestCluster.nodeUp(node)));
        cluster.apply(cluster.nodeDown(6));
        Member before = member();

        moveSeat(2, 2, "node-4");
        moveSeat(2, 1, "node-6");
        moveSeat(0, 1, "node-4");
        moveSeat(2, 1, cluster.state().nodeIdOf(before.seat(1).slot()));
        assertThat(member()).isEqualTo(before);

        moveSeat(2, 1, "node-4");
        cluster.restart();
        assertThat(member().seats()).containsExactly(before.seat(1), new Seat(3, 2), before.seat(3));

        condemn(before.incarnation());
        moveSeat(3, 1, "node-5");
        assertThat(member().seat(3)).isEqualTo(before.seat(3));
    }

    @Test
    void aCommandWithoutMovesOnlyRaisesTheLevel() {
        joinWithSeats();
        Member before = member();

        assertThat(cluster.apply(new Command.MoveSeats(List.of()))).isEqualTo(new Result.Done());
        cluster.restart();

        assertThat(cluster.state().level()).isEqualTo(FormatLevel.LEVEL_8);
        assertThat(member()).isEqualTo(before);
    }

    private void moveSeat(int seat, int epoch, String to) {
        cluster.apply(new Command.MoveSeats(
                List.of(new Command.SeatMove(PAYMENTS, "a", member().incarnation(), seat, epoch, to))));
    }
}
