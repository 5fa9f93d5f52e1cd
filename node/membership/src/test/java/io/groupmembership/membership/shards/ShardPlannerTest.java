package io.groupmembership.membership.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command.Move;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.ShardMap;
import io.groupmembership.membership.ShardSummary;
import io.groupmembership.membership.ShardSummary.Taker;
import io.groupmembership.membership.state.TestCluster;
import io.groupmembership.protocol.api.ShardFailure;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShardPlannerTest {
    private static final long SECOND = 1_000_000_000L;

    /** Member 1 is full, with one shard recalled for member 2. Three shards are free. */
    private final ShardMap map = new ShardMap(
            new ShardSummary(6, 6, 3, 1, List.of(taker(1, 3, 3), taker(2, 100, 0)), 0, 0),
            new long[] {1, 1, 1, 0, 0, 0},
            new long[] {0, 0, 2, 0, 0, 0});

    private final ShardPlanner planner = new ShardPlanner();

    private static Taker taker(long incarnation, int capacity, int held) {
        return new Taker(
                new Member(TestCluster.agent("m" + incarnation, incarnation), incarnation, 1, 0, null), capacity, held);
    }

    private static Taker avoiding(long incarnation, int held, int... shards) {
        List<ShardFailure> failures = IntStream.of(shards)
                .mapToObj(shard -> new ShardFailure(shard, 1, true))
                .toList();
        return new Taker(taker(incarnation, 100, held).member(), 100, held, failures, List.of());
    }

    private List<Move> plan(long[] owners, Taker... takers) {
        ShardSummary summary = new ShardSummary(owners.length, owners.length, owners.length, 0, List.of(takers), 0, 0);
        return planner.plan(new ShardMap(summary, owners, new long[owners.length]), 0);
    }

    @Test
    void anAvoidedShardGoesToTheEmptiestTakerThatDoesNotAvoidIt() {
        assertThat(plan(new long[] {1, 1, 3, 3}, avoiding(1, 2, 0), avoiding(2, 0, 0), avoiding(3, 2)))
                .contains(new Move(3, List.of(0)));
    }

    @Test
    void aShardThatAllAvoidStaysOrGetsAnyOwner() {
        assertThat(plan(new long[] {1, 2}, avoiding(1, 1, 0), avoiding(2, 1, 0)))
                .isEmpty();
        assertThat(plan(new long[] {0}, avoiding(1, 0, 0))).containsExactly(new Move(1, List.of(0)));
    }

    @Test
    void aBrokenMemberGetsNoMoreThanItsShareAndNoneTwice() {
        long[] owners = {2, 2, 2, 2};

        assertThat(plan(owners, avoiding(1, 0, 2, 3), avoiding(2, 4))).containsExactly(new Move(1, List.of(1)));
        assertThat(plan(owners, avoiding(1, 0, 1, 2, 3), avoiding(2, 4))).isEmpty();
    }

    @Test
    void aFreeShardDoesNotWaitForRoomThatAReleaseWillMake() {
        assertThat(planner.plan(map, 0)).containsExactly(new Move(2, List.of(3, 4, 5)));
    }

    @Test
    void aPlanWithoutEffectIsRepeatedOnlyAfterASecond() {
        List<Move> first = planner.plan(map, 0);

        assertThat(planner.plan(map, SECOND - 1)).isEmpty();
        assertThat(planner.isDue(SECOND)).isTrue();
        assertThat(planner.plan(map, SECOND)).isEqualTo(first);
    }
}
