package io.groupmembership.node.raft.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Batch;
import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LogEntry;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.StateSize;
import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.raft.replica.ClusterFullException;
import io.groupmembership.node.raft.replica.OverloadedException;
import io.groupmembership.node.raft.replica.StateHolder;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.api.RaftState.Limit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StateBudgetTest {
    private static final long MIB = 1 << 20;
    private static final GroupKey GROUP = new GroupKey("default", "payments");
    private static final byte[] VALUE = new byte[64 << 10];

    private final StateHolder holder = new StateHolder(new MembershipState(UUID.randomUUID()));
    private StateBudget budget = start(new StateSize(4 * MIB, 100 * MIB));
    private long index;
    private long nowNanos;

    @Test
    void keysStopAtNineTenthsAndJoinsAtTheBudget() {
        assertThat(fill(StateBudgetTest::put))
                .isInstanceOf(ClusterFullException.class)
                .hasMessageContaining("3 of the 4 MiB that the heap of node-1 has room for");
        assertThat(budget.size().memoryBytes()).isBetween(35 * MIB / 10, 36 * MIB / 10);

        assertThat(fill(StateBudgetTest::join)).isInstanceOf(ClusterFullException.class);
        assertThat(budget.size().memoryBytes()).isBetween(399 * MIB / 100, 4 * MIB);
    }

    @Test
    void whatAddsNothingPassesInAFullCluster() {
        var _ = fill(StateBudgetTest::put);
        var _ = fill(StateBudgetTest::join);
        budget.setCapacity("node-2", new StateSize(MIB, MIB));

        assertThat(List.of(
                        put(0),
                        join(0),
                        new Command.Amend(
                                GROUP, "m0", OptionalLong.empty(), List.of(new Command.Amendment.Drained(true))),
                        new Command.Leave(GROUP, "m0", OptionalLong.empty()),
                        new Command.KvDelete("default/0", new KvCondition.Always())))
                .allSatisfy(command -> assertThat(submit(command)).isEmpty());
    }

    @Test
    void aDeletionMakesRoomAtOnce() {
        var _ = fill(StateBudgetTest::put);

        var _ = submit(new Command.KvDelete("default/0", new KvCondition.Always()));

        assertThat(submit(put(-1))).isEmpty();
        assertThat(submit(put(-2))).isPresent();
    }

    @Test
    void theSmallestNodeCountsUntilItLeavesTheCluster() {
        budget.setCapacity("node-2", new StateSize(100 * MIB, MIB));
        budget.setNodes(Set.of("node-1", "node-2", "node-3"));

        assertThat(fill(StateBudgetTest::put)).hasMessageContaining("the volume of node-2");
        budget.measureLimits();
        assertThat(budget.limits()).contains(new Limit(Limit.DISK, budget.size().diskBytes(), MIB));

        budget.setNodes(Set.of("node-1", "node-3"));
        assertThat(submit(put(-1))).isEmpty();
    }

    @Test
    void whatOtherNodesHaveAddedCounts() {
        assertThat(submit(put(-1))).isEmpty();
        IntStream.range(0, 60).forEach(key -> apply(put(key)));
        nowNanos += 50_000_000;

        assertThat(submit(put(-2))).isPresent();
    }

    @Test
    void requestsThatThisNodeHasNotAppliedYetCount() {
        List<CommandRequest> batch =
                IntStream.range(0, 30).mapToObj(key -> request(put(key))).toList();
        CompletableFuture<Void> settled = new CompletableFuture<>();

        assertThat(budget.admit(batch, settled)).allMatch(Optional::isEmpty);
        assertThat(budget.admit(batch, settled)).filteredOn(Optional::isEmpty).hasSize(20);

        // as if both batches had failed
        settled.complete(null);
        assertThat(budget.admit(batch, settled)).allMatch(Optional::isEmpty);
    }

    @Test
    void aNodeThatIsFarBehindAddsNothing() {
        budget = start(new StateSize(1_000 * MIB, 1_000 * MIB));
        var _ = budget.admit(
                IntStream.range(0, 500).mapToObj(key -> request(put(key))).toList(), new CompletableFuture<>());

        assertThat(submit(put(-1))).containsInstanceOf(OverloadedException.class);
    }

    @Test
    void aClusterThatStartsAboveItsBudgetCanReplaceItsMembersButNotGrow() {
        IntStream.range(1_000, 5_000).forEach(member -> apply(join(member)));
        budget.recordBaseline();
        assertThat(submit(join(9_000))).isPresent();

        var _ = submit(new Command.Leave(GROUP, "m1000", OptionalLong.empty()));

        assertThat(submit(join(9_000))).isEmpty();
        assertThat(submit(join(9_001))).isPresent();
    }

    @Test
    void membersCanBeReplacedAfterAFullClusterHasLostNodes() {
        budget.setNodes(Set.of("node-1", "node-2", "node-3", "node-4", "node-5"));
        var _ = fill(StateBudgetTest::join);
        budget.setNodes(Set.of("node-1", "node-2", "node-3"));

        var _ = submit(new Command.Leave(GROUP, "m0", OptionalLong.empty()));

        assertThat(submit(join(0))).isEmpty();
    }

    @Test
    void aNewNodeNeedsRoomForTheStateOrAsMuchAsTheOthers() {
        IntStream.range(0, 30).forEach(key -> apply(put(key)));
        assertThat(budget.refusalOf("node-4", new StateSize(3 * MIB, 3 * MIB))).isEmpty();
        assertThat(budget.refusalOf("node-4", new StateSize(MIB, 3 * MIB)))
                .hasValue(
                        "the heap of node-4 has room for 1 MiB of state, but the cluster has 2 MiB: give it a larger heap");
        assertThat(budget.refusalOf("node-4", new StateSize(3 * MIB, MIB)))
                .get()
                .asString()
                .contains("volume");

        IntStream.range(0, 100).forEach(key -> apply(put(key)));
        assertThat(budget.refusalOf("node-4", budget.ownCapacity())).isEmpty();
    }

    @Test
    void theBudgetGrowsWithTheResources() {
        assertThat(NodeCapacity.of(384 * MIB, 960 * MIB)).isEqualTo(new StateSize(192 * MIB, 160 * MIB));
        assertThat(NodeCapacity.of(1_024 * MIB, 1_920 * MIB)).isEqualTo(new StateSize(512 * MIB, 320 * MIB));
        assertThat(NodeCapacity.of(4_096 * MIB, 1).memoryBytes()).isEqualTo(3_200 * MIB);
    }

    private StateBudget start(StateSize capacity) {
        return new StateBudget("node-1", capacity, holder, () -> nowNanos);
    }

    /** Returns the first refusal. */
    private RuntimeException fill(IntFunction<Command> command) {
        return IntStream.range(0, 10_000)
                .mapToObj(number -> submit(command.apply(number)))
                .flatMap(Optional::stream)
                .findFirst()
                .orElseThrow();
    }

    private Optional<RuntimeException> submit(Command command) {
        Optional<RuntimeException> refusal = budget.admit(
                        List.of(request(command)), CompletableFuture.completedFuture(null))
                .getFirst();
        if (refusal.isEmpty()) {
            apply(command);
        }
        return refusal;
    }

    private void apply(Command command) {
        index++;
        var _ = holder.apply(new LogEntry("node-1", 0, new Batch(1, index, index, List.of(request(command)))), index);
    }

    private static CommandRequest request(Command command) {
        return new CommandRequest(Optional.empty(), command);
    }

    private static Command put(int key) {
        return new Command.KvPut("default/" + key, VALUE, new KvCondition.Always());
    }

    private static Command join(int member) {
        MemberSpec spec = MemberSpec.of(
                "m" + member, "127.0.0.1:9", HeartbeatMode.TCP, "127.0.0.1:9", Optional.empty(), Map.of());
        return new Command.Join(GROUP, List.of(new Command.Joiner(spec, OptionalLong.empty())));
    }
}
