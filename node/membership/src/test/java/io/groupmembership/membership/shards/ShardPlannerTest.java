package io.groupmembership.membership.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command.ShardMove;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.ShardMap;
import io.groupmembership.membership.ShardSummary;
import io.groupmembership.membership.ShardSummary.Taker;
import io.groupmembership.membership.availability.ScriptedProber;
import io.groupmembership.membership.state.TestCluster;
import io.groupmembership.protocol.api.ShardFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ShardPlannerTest {
    private static final long SECOND = 1_000_000_000L;

    /** Member 1 is full, with one shard recalled for member 2. Three shards are free. */
    private final ShardMap map = new ShardMap(
            new ShardSummary(6, 6, 3, 1, List.of(taker(1, 3, 3), taker(2, 100, 0)), 0, 0),
            new long[] {1, 1, 1, 0, 0, 0},
            new long[] {0, 0, 2, 0, 0, 0});

    private final ShardPlanner planner = new ShardPlanner(new ScriptedProber().transfereeCheck());

    private static Taker taker(long incarnation, int capacity, int held) {
        return new Taker(
                new Member(TestCluster.agent("m" + incarnation, incarnation), incarnation, 1, 0, null), capacity, held);
    }

    /** Member n avoids the shards in the nth list. */
    private List<ShardMove> plan(long[] owners, List<List<Integer>> avoided) {
        List<Taker> takers = new ArrayList<>();
        for (List<Integer> shards : avoided) {
            long own = takers.size() + 1L;
            int held = (int) LongStream.of(owners).filter(owner -> owner == own).count();
            List<ShardFailure> failures = shards.stream()
                    .map(shard -> new ShardFailure(shard, 1, true))
                    .toList();
            List<ShardFailure> failing =
                    failures.stream().filter(one -> owners[one.shard()] == own).toList();
            takers.add(new Taker(taker(own, 100, held).member(), 100, held, failures, failing));
        }
        ShardSummary summary = new ShardSummary(owners.length, owners.length, owners.length, 0, takers, 0, 0);
        return planner.plan(new ShardMap(summary, owners, new long[owners.length]), 0);
    }

    @Test
    void anAvoidedShardGoesToTheEmptiestTakerThatDoesNotAvoidIt() {
        assertThat(plan(new long[] {1, 1, 1, 2, 2, 3, 3, 3}, List.of(List.of(0), List.of(0), List.of())))
                .containsExactly(new ShardMove(3, List.of(0)));
    }

    @Test
    void nothingMovesIfAllFailsEverywhereButFreeShardsAreSpread() {
        assertThat(plan(new long[] {1, 2}, List.of(List.of(0), List.of(1)))).isEmpty();
        assertThat(plan(new long[] {0, 0}, List.of(List.of(0, 1), List.of(0, 1))))
                .hasSize(2);
    }

    @Test
    void aBrokenMemberGetsNeitherItsShareNorAFreeShard() {
        assertThat(plan(new long[] {2, 2, 2, 2}, List.of(List.of(3), List.of())))
                .isEmpty();
        assertThat(plan(new long[] {0, 2, 2, 2}, List.of(List.of(3), List.of())))
                .containsExactly(new ShardMove(2, List.of(0)));
    }

    @Test
    void mendedMembersShareWhatBrokenOnesAvoid() {
        assertThat(plan(new long[] {2, 2, 2, 2}, List.of(List.of(0, 1, 2, 3), List.of(), List.of())))
                .containsExactly(new ShardMove(3, List.of(3)));
    }

    @Test
    void theBalanceReturnsNoShardToAMemberThatAvoidsIt() {
        assertThat(plan(new long[] {1, 1, 2, 2, 2, 2}, List.of(List.of(5), List.of())))
                .containsExactly(new ShardMove(1, List.of(4)));
    }

    @Test
    void aFreeShardDoesNotWaitForRoomThatAReleaseWillMake() {
        assertThat(planner.plan(map, 0)).containsExactly(new ShardMove(2, List.of(3, 4, 5)));
    }

    @Test
    void aPlanWithoutEffectIsRepeatedOnlyAfterASecond() {
        List<ShardMove> first = planner.plan(map, 0);

        assertThat(planner.plan(map, SECOND - 1)).isEmpty();
        assertThat(planner.isDue(SECOND)).isTrue();
        assertThat(planner.plan(map, SECOND)).isEqualTo(first);
    }
}
