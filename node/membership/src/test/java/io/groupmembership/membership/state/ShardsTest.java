package io.groupmembership.membership.state;

import static io.groupmembership.membership.state.TestCluster.ORDERS;
import static io.groupmembership.membership.state.TestCluster.PAYMENTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.Result.Refusal;
import io.groupmembership.membership.ShardMap;
import io.groupmembership.membership.ShardSummary;
import io.groupmembership.membership.StateSize;
import io.groupmembership.membership.availability.ScriptedProber;
import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.membership.shards.ShardPlanner;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.api.ShardFailure;
import io.groupmembership.protocol.api.ShardTable;
import io.groupmembership.protocol.lease.Grant;
import io.groupmembership.protocol.lease.ShardList;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The shards in the log, moved by the planner. */
class ShardsTest {
    private static final long SECOND = 1_000_000_000;

    private final TestCluster cluster = TestCluster.withNodes(3);
    private final ShardPlanner planner = new ShardPlanner(new ScriptedProber().transfereeCheck());
    private final Deque<String> takers = new ArrayDeque<>();
    private long nowNanos;
    private int joins;
    private int moves;

    private ShardMap map() {
        return cluster.state().shards(PAYMENTS).orElseThrow();
    }

    private ShardTable table() {
        return map().describe(0);
    }

    private String problem(long nowMillis) {
        return Optional.ofNullable(map().describe(nowMillis).problem())
                .orElseThrow()
                .reason();
    }

    private ShardList list(String id) {
        return cluster.state()
                .shardsOf(PAYMENTS, id, cluster.member(PAYMENTS, id).incarnation())
                .orElseThrow();
    }

    private Result report(String id, int capacity, List<Grant> released) {
        return cluster.apply(new Command.ReportShards(
                PAYMENTS, id, cluster.member(PAYMENTS, id).incarnation(), capacity, released));
    }

    private String join(int capacity) {
        String id = "m" + ++joins;
        cluster.in(PAYMENTS, TestCluster.agent(id, joins));
        report(id, capacity, List.of());
        takers.add(id);
        return id;
    }

    private void join() {
        join(Limits.SHARDS);
        rest(1);
    }

    private void leave() {
        cluster.apply(cluster.leaving(PAYMENTS, takers.remove()));
        rest(1);
    }

    private boolean plan() {
        List<Command.ShardMove> plan = planner.plan(map(), nowNanos);
        moves += plan.stream().mapToInt(move -> move.shards().size()).sum();
        cluster.apply(new Command.MoveShards(PAYMENTS, plan));
        return !plan.isEmpty();
    }

    /** Plans and releases until nothing moves, for this many seconds. */
    private void rest(int seconds) {
        for (int second = 0; second < seconds; second++, nowNanos += SECOND) {
            do {
                takers.forEach(id -> report(id, list(id).capacity(), list(id).recalled()));
            } while (plan());
        }
    }

    @Test
    void failuresSurviveTheLogAndASnapshotAndGoWithTheirMember() {
        cluster.apply(new Command.PutShards(PAYMENTS, 2));
        join();
        assertThat(list("m1").failures()).isEmpty();
        List<ShardFailure> failures = List.of(new ShardFailure(1, 255, false), new ShardFailure(9, 0, true));
        long incarnation = cluster.member(PAYMENTS, "m1").incarnation();
        StateSize before = new StateSizeEstimator(cluster.state(), 3).size();

        cluster.apply(new Command.ReportShards(PAYMENTS, "m1", incarnation, 2, List.of(), Optional.of(failures)));
        report("m1", 2, List.of());

        assertThat(TestCluster.restore(cluster.snapshot())
                        .shardsOf(PAYMENTS, "m1", incarnation)
                        .orElseThrow()
                        .failures())
                .isEqualTo(failures);
        assertThat(table().failing()).isEqualTo("1 shard keeps failing: shard 1 on m1 with exit code 255");
        assertThat(new StateSizeEstimator(cluster.state(), 3).size()).isNotEqualTo(before);
        leave();
        join();
        assertThat(table().failing()).isNull();
    }

    private void settled(int members, int shards) {
        cluster.apply(new Command.PutShards(PAYMENTS, shards));
        IntStream.range(0, members).forEach(_ -> join(Limits.SHARDS));
        rest(20);
        moves = 0;
    }

    private void assertBalanced() {
        assertThat(table().owned()).isEqualTo(table().count());
        assertThat(table().most() - table().least()).isLessThanOrEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "3, 2", "5, 256", "7, 1000"})
    void onlyTheShareOfAMemberThatJoinsOrLeavesMoves(int members, int shards) {
        settled(members, shards);
        long view = cluster.view(PAYMENTS);

        join();
        rest(20);
        assertBalanced();
        assertThat(moves).isEqualTo(shards / (members + 1));

        int share = list(takers.element()).kept().size();
        moves = 0;
        leave();
        rest(20);
        assertBalanced();
        assertThat(moves).isEqualTo(share);
        assertThat(cluster.view(PAYMENTS))
                .as("a change of shards is not a view")
                .isEqualTo(view + 2);
    }

    /** Of ten pods, in the order in which they join (+) and leave (-). */
    @ParameterizedTest
    @CsvSource({
        "one surge pod, +-+-+-+-+-+-+-+-+-+-, 1000",
        "the defaults of a Deployment, --+++++-----+++++---, 1400",
        "a StatefulSet, -+-+-+-+-+-+-+-+-+-+, 1250"
    })
    void aRollOutMovesAShardLittleMoreThanOnce(String kind, String order, int most) {
        settled(10, 1_000);

        order.chars().forEach(step -> {
            if (step == '+') {
                join();
            } else {
                leave();
            }
        });
        rest(20);

        assertBalanced();
        assertThat(moves).as(kind).isBetween(1_000, most);
        System.out.println(kind + ": " + moves / 1_000.0 + " moves for each shard");
    }

    @Test
    void aDrainedMemberKeepsItsShardsOnlyIfNobodyElseCanTakeThem() {
        settled(1, 4);
        cluster.apply(
                new Command.Amend(PAYMENTS, "m1", OptionalLong.empty(), List.of(new Command.Amendment.Drained(true))));
        rest(1);
        assertThat(list("m1").kept()).hasSize(4);

        join();

        assertThat(list("m2").kept()).hasSize(4);
    }

    @Test
    void theTableSaysWhyShardsHaveNoOwner() {
        cluster.apply(new Command.PutShards(PAYMENTS, 4));
        assertThat(problem(0)).isEqualTo("NoTakers");
        join(3);
        assertThat(problem(0)).isEqualTo("Assigning");
        rest(1);
        assertThat(problem(0)).isEqualTo("AtCapacity");
        cluster.apply(new Command.PutShards(PAYMENTS, 2));
        assertThat(problem(map().summary().movedAtMillis())).isEqualTo("Resizing");
        assertThat(problem(map().summary().movedAtMillis() + 60_000)).isEqualTo("Stuck");
        rest(1);
        assertThat(table().problem()).isNull();
        assertThat(table().count()).isEqualTo(2);
    }

    @Test
    void anOwnerMayWriteUntilItReleasesItsShard() {
        settled(1, 1);
        Grant grant = list("m1").kept().getFirst();
        Command write = new Command.IfOwner(
                PAYMENTS, grant, new Command.KvPut("default/k", new byte[1], new KvCondition.Always()));
        cluster.apply(new Command.PutShards(PAYMENTS, 2));
        assertThat(cluster.apply(write)).isInstanceOf(Result.Written.class);

        rest(1);

        assertThat(list("m1").kept().getFirst().token()).isGreaterThan(grant.token());
        assertThat(cluster.apply(write)).isEqualTo(new Result.Refused(Refusal.NOT_OWNER, 0));
    }

    @Test
    void aSnapshotKeepsEverythingAndABackupKeepsTheCount() {
        settled(2, 9);
        cluster.apply(new Command.MoveShards(
                PAYMENTS,
                List.of(new Command.ShardMove(cluster.member(PAYMENTS, "m2").incarnation(), List.of(0)))));
        ShardList before = list("m1");
        assertThat(before.recalled()).hasSize(1);

        cluster.restart();
        assertThat(list("m1")).isEqualTo(before);

        ShardSummary restored = BackupRestore.of(cluster.state(), new UUID(3, 4), 1, 0)
                .shardSummary(PAYMENTS)
                .orElseThrow();
        assertThat(List.of(restored.count(), restored.owned())).containsExactly(9, 0);
    }

    @Test
    void whatIsOverALimitOrHasNoLeaseIsRefused() {
        for (int group = 0; group < Limits.CLUSTER_SHARDS / Limits.SHARDS; group++) {
            cluster.apply(new Command.PutShards(new GroupKey("default", "g" + group), Limits.SHARDS));
        }
        assertThat(cluster.apply(new Command.PutShards(ORDERS, 1)))
                .isEqualTo(new Result.Refused(Refusal.TOO_MANY_SHARDS, Limits.CLUSTER_SHARDS));
        cluster.apply(new Command.PutShards(new GroupKey("default", "g0"), 0));
        assertThat(cluster.state().shardedGroups()).hasSize(15);

        cluster.in(PAYMENTS, TestCluster.plain("plain", "h:1"));
        assertThat(report("plain", 1, List.of())).isEqualTo(new Result.Refused(Refusal.NO_LEASE, 0));
    }
}
