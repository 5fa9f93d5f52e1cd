package io.groupmembership.membership.state;

import static io.groupmembership.membership.state.TestCluster.PAYMENTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Disconnection;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.availability.FailoverCoordinator;
import io.groupmembership.membership.availability.ScriptedProber;
import io.groupmembership.membership.availability.UnavailableMembers;
import io.groupmembership.membership.lead.LeadPlanner;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.membership.shards.ShardPlanner;
import io.groupmembership.protocol.LeadPriority;
import io.groupmembership.protocol.api.ShardFailure;
import io.groupmembership.protocol.heartbeat.Availability;
import io.groupmembership.protocol.heartbeat.RunningWork;
import io.groupmembership.protocol.lease.Grant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Work goes only to members that can take it. The members are a, b and c, and a leads. */
class AvailabilityTest implements FailoverCoordinator.Log {

    private static final long SECOND = 1_000_000_000;

    private final TestCluster cluster = TestCluster.withNodes(3);
    private final ScriptedProber prober = new ScriptedProber();
    private final FailoverCoordinator succession = new FailoverCoordinator(this, prober);
    private final ShardPlanner shards = new ShardPlanner(prober.transfereeCheck());
    private final LeadPlanner lead = new LeadPlanner(prober.transfereeCheck());
    private final List<Long> replaceable = new ArrayList<>();
    private long nowNanos;

    @BeforeEach
    void join() {
        cluster.apply(FormatLevel.LATEST.raisingCommand());
        List.of("a", "b", "c").forEach(id -> cluster.in(PAYMENTS, TestCluster.current(id, 1)));
        prober.isHolding = true;
    }

    @Test
    void aHandoverPassesOverADeadStandbyWhichGetsANewTokenWithoutAsking() {
        prober.answers.put("b", Availability.SILENT);
        succession.beforeHandover(PAYMENTS, true, () -> {});
        prober.deliver();
        assertThat(standbys()).containsExactly("c");

        FailoverCoordinator.newTokenCommands(cluster.changes.getLast()).forEach(cluster::apply);
        assertThat(standbys()).containsExactly("c", "b");
    }

    @Test
    void theStandbyWithTheHighestPriorityFollowsADeadOneEvenIfItAnswersLast() {
        cluster.in(PAYMENTS, TestCluster.current("d", 1));
        amend("d", new Command.Amendment.Described(Map.of(LeadPriority.KEY, "5")));
        prober.answers.put("b", Availability.SILENT);
        succession.beforeHandover(PAYMENTS, true, () -> {});
        prober.deliver();

        assertThat(standbys()).containsExactly("d");
    }

    @Test
    void deadStandbysWithALongLeaseLoseTheirTokensUnlessTheyCouldNotAskAgain() {
        cluster.apply(new Command.PutPolicy(PAYMENTS, GroupPolicy.outlasting(100_000, 10)));
        prober.reported.addAll(List.of("b", "c"));
        succession.beforeHandover(PAYMENTS, false, () -> {});
        assertThat(standbys()).containsExactly("b", "c");

        succession.beforeHandover(PAYMENTS, true, () -> {});
        amend("c", new Command.Amendment.Leads(true));
        assertThat(standbys()).containsExactly("c");
    }

    @Test
    void anAgentThatMayNeverAskForANewTokenKeepsItsPlace() {
        cluster.in(PAYMENTS, TestCluster.agent("old", 1));
        cluster.in(PAYMENTS, TestCluster.current("d", 1));
        prober.reported.addAll(List.of("b", "c", "old"));
        succession.beforeHandover(PAYMENTS, true, () -> {});
        prober.deliver();

        assertThat(standbys()).contains("old");
    }

    @Test
    void aSilentStandbyKeepsItsPlaceUnlessTheGroupOutlastsOutages() {
        prober.reported.add("b");
        succession.onSilent(List.of(question("b")));
        prober.deliver();
        assertThat(standbys()).containsExactly("b", "c");

        cluster.apply(new Command.PutPolicy(PAYMENTS, GroupPolicy.outlasting(100_000, 10)));
        succession.onSilent(List.of(question("b")));
        prober.deliver();
        assertThat(standbys()).containsExactly("c");
    }

    @Test
    void aStalledLeaderIsReplaceableOnlyIfAStandbyIsAvailable() {
        prober.answers.putAll(Map.of("b", Availability.WAITS_FOR_LEAD, "c", Availability.STOPPING));
        says("a", Availability.WAITS_FOR_LEAD);
        assertThat(replaceable).isEmpty();

        prober.answers.remove("c");
        says("a", Availability.WAITS_FOR_LEAD);
        assertThat(replaceable).containsExactly(incarnation("a"));
        assertThat(standbys()).containsExactly("c");
    }

    @Test
    void oneAvailableStandbyIsFoundBehindManyThatAreNot() {
        IntStream.range(0, 100).forEach(number -> cluster.in(PAYMENTS, TestCluster.current("m" + number, 1)));
        standbys().forEach(id -> prober.answers.put(id, Availability.WAITS_FOR_LEAD));
        prober.answers.remove("m90");
        IntStream.range(0, 13).forEach(_ -> says("a", Availability.WAITS_FOR_LEAD));

        assertThat(standbys()).startsWith("m90");
    }

    @Test
    void aMemberThatWorksOrHoldsNothingThatItWantsIsNeverReplaceable() {
        says("a", Availability.DISCONNECTED);
        says("a", Availability.WAITS_FOR_SHARDS);
        says("c", Availability.WAITS_FOR_LEAD);

        assertThat(replaceable).isEmpty();
    }

    @Test
    void aStalledOwnerIsReplaceableOnlyIfAnotherMemberHasRoom() {
        takeShards(2);
        says("b", Availability.WAITS_FOR_SHARDS);
        assertThat(replaceable).isEmpty();

        takeShards(3);
        says("b", Availability.WAITS_FOR_SHARDS);
        assertThat(replaceable).containsExactly(incarnation("b"));
    }

    @Test
    void anOwnerThatRunsSomeShardsIsReplaceableOnlyIfTheOthersHaveRoomForAll() {
        takeShards(3);
        prober.answers.put("c", Availability.RESPONSIVE);
        prober.reported.add("a");
        Disconnection runsOne =
                new Disconnection(Availability.DISCONNECTED, new RunningWork(RunningWork.Lead.UNUSED, 1));
        says("b", runsOne);
        assertThat(replaceable).isEmpty();

        prober.reported.clear();
        says("b", runsOne);
        assertThat(replaceable).containsExactly(incarnation("b"));
    }

    @Test
    void roomForOneOwnersShardsGoesToOnlyOneOfTwoWhicheverMonitorAsks() {
        takeShards(6);
        cluster.apply(new Command.ReportShards(PAYMENTS, "c", incarnation("c"), 4, List.of()));
        prober.answers.put("c", Availability.RESPONSIVE);
        prober.reported.addAll(List.of("a", "b"));
        Disconnection runsOne =
                new Disconnection(Availability.DISCONNECTED, new RunningWork(RunningWork.Lead.UNUSED, 1));

        says("b", runsOne);
        says("a", runsOne);

        assertThat(replaceable).containsExactly(incarnation("a"));
    }

    /** The owner b has stopped a shard that was recalled for balance, and the newcomer d has room. */
    @ParameterizedTest
    @CsvSource({
        "RESPONSIVE, RESPONSIVE, true",
        "SILENT, STOPPING, true",
        "RESPONSIVE, DISCONNECTED, false",
        "WAITS_FOR_SHARDS, RESPONSIVE, false",
        "AVAILABLE, RESPONSIVE, false",
        "RESPONSIVE, CONNECTING, false"
    })
    void anOwnerIsReplaceableForBalanceUnlessMostOwnersAreDisconnected(
            Availability ofA, Availability ofC, boolean isReplaceable) {
        recallForNewcomer();
        prober.answers.putAll(Map.of("a", ofA, "c", ofC));

        says("b", runs(1));

        assertThat(replaceable).hasSize(isReplaceable ? 1 : 0);
    }

    @Test
    void theOnlyOwnerIsReplaceableForBalance() {
        List.of("a", "c").forEach(id -> cluster.apply(cluster.leaving(PAYMENTS, id)));
        cluster.apply(new Command.PutShards(PAYMENTS, 6));
        cluster.apply(new Command.ReportShards(PAYMENTS, "b", incarnation("b"), 6, List.of()));
        planFor(3);
        recallFromBForD();

        says("b", runs(5));

        assertThat(replaceable).containsExactly(incarnation("b"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"unheard grant", "drain", "lower capacity", "failing shard", "new count", "idle lead"})
    void anyOtherCauseMakesAnOwnerReplaceableAlthoughMostAreDisconnected(String cause) {
        int shard = recallForNewcomer();
        Disconnection said = runs(1);
        switch (cause) {
            case "unheard grant" -> said = runs(0);
            case "drain" -> amend("b", new Command.Amendment.Drained(true));
            case "lower capacity" ->
                cluster.apply(new Command.ReportShards(PAYMENTS, "b", incarnation("b"), 1, List.of()));
            case "failing shard" ->
                cluster.apply(new Command.ReportShards(
                        PAYMENTS,
                        "b",
                        incarnation("b"),
                        6,
                        List.of(),
                        Optional.of(List.of(new ShardFailure(shard, 1, true)))));
            case "new count" -> cluster.apply(new Command.PutShards(PAYMENTS, 8));
            default -> {
                amend("a", new Command.Amendment.GivesUp(incarnation("a")));
                said = new Disconnection(Availability.DISCONNECTED, new RunningWork(RunningWork.Lead.AWAITED, 1));
            }
        }

        says("b", said);

        assertThat(replaceable).containsExactly(incarnation("b"));
    }

    /** The owners that joined first are not typical of the group. */
    @ParameterizedTest
    @CsvSource({"AVAILABLE, RESPONSIVE, false", "RESPONSIVE, AVAILABLE, true"})
    void aSampleDecidesAmongManyOwners(Availability ofMost, Availability ofFirstFifth, boolean isReplaceable) {
        cluster.apply(new Command.PutShards(PAYMENTS, 602));
        cluster.apply(new Command.ReportShards(PAYMENTS, "b", incarnation("b"), 2, List.of()));
        for (int number = 0; number < 300; number++) {
            String id = "m" + number;
            long incarnation = cluster.in(PAYMENTS, TestCluster.current(id, 1));
            cluster.apply(new Command.ReportShards(PAYMENTS, id, incarnation, 2, List.of()));
            prober.answers.put(id, number < 60 ? ofFirstFifth : ofMost);
        }
        planFor(3);
        recallFromBForD();

        says("b", runs(1));

        assertThat(replaceable).hasSize(isReplaceable ? 1 : 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rebalancingPausesWhileAReportedOwnerHoldsARecalledShard(boolean isDrained) {
        cluster.apply(new Command.PutShards(PAYMENTS, 60));
        cluster.apply(new Command.ReportShards(PAYMENTS, "a", incarnation("a"), 60, List.of()));
        cluster.apply(new Command.ReportShards(PAYMENTS, "b", incarnation("b"), 1, List.of()));
        planFor(3);
        recallFromBForD();
        amend("b", new Command.Amendment.Drained(isDrained));
        prober.reported.add("b");
        planFor(20);
        assertThat(cluster.state().shardSummary(PAYMENTS).orElseThrow().recalled())
                .isEqualTo(1);

        prober.reported.clear();
        planFor(3);
        assertThat(cluster.state().shardSummary(PAYMENTS).orElseThrow().recalled())
                .isEqualTo(6);
    }

    @Test
    void aShardThatIsSlowToStopKeepsNoOtherShardIdle() {
        takeShards(6);
        amend("a", new Command.Amendment.Drained(true));
        planFor(1);
        List<Grant> recalled = cluster.state()
                .shardsOf(PAYMENTS, "a", incarnation("a"))
                .orElseThrow()
                .recalled();
        assertThat(recalled).hasSize(2);
        cluster.apply(new Command.ReportShards(PAYMENTS, "a", incarnation("a"), 0, recalled.subList(0, 1)));
        cluster.apply(cluster.leaving(PAYMENTS, "b"));
        planFor(1);

        assertThat(cluster.state()
                        .shardsOf(PAYMENTS, "c", incarnation("c"))
                        .orElseThrow()
                        .kept())
                .hasSize(5);
        assertThat(transferees()).containsExactly(incarnation("c"));
    }

    @Test
    void aDrainMovesNoShardToAnUnavailableMemberAndTakesNoneFromIt() {
        takeShards(6);
        prober.answers.put("b", Availability.DISCONNECTED);
        amend("a", new Command.Amendment.Drained(true));
        planFor(3);

        assertThat(transferees()).containsExactly(incarnation("c"), incarnation("c"));
    }

    @Test
    void aShardGetsAnotherHeirIfItsHeirDiesWhileTheOwnerStops() {
        takeShards(6);
        amend("a", new Command.Amendment.Drained(true));
        planFor(3);
        assertThat(transferees()).contains(incarnation("b"));

        prober.answers.put("b", Availability.SILENT);
        planFor(2);
        assertThat(transferees()).containsOnly(incarnation("c"));
    }

    @Test
    void aMemberThatOnlyThisNodeCannotReachGetsItsShareLater() {
        prober.answers.put("b", Availability.SILENT);
        takeShards(6);
        assertThat(transferees()).isEmpty();

        planFor(20);
        assertThat(transferees()).containsOnly(incarnation("b"));
    }

    @Test
    void aPreferredMemberPreemptsOnlyOnceItAnswers() {
        cluster.apply(new Command.PutPolicy(PAYMENTS, GroupPolicy.DEFAULT.preempting(true)));
        amend("b", new Command.Amendment.Described(Map.of(LeadPriority.KEY, "10")));
        planFor(28);
        prober.answers.put("b", Availability.SILENT);
        planFor(60);
        prober.reported.add("b");
        planFor(100);
        assertThat(cluster.member(PAYMENTS, "a").eligibility().yields()).isFalse();

        prober.answers.clear();
        prober.reported.clear();
        planFor(33);
        assertThat(cluster.member(PAYMENTS, "a").eligibility().yields()).isTrue();
    }

    @Test
    void aMemberWithThreeSeatsIsReportedWhileTwoOfThemAsk() {
        cluster.apply(new Command.PutPolicy(PAYMENTS, new GroupPolicy(1_000, 3, 10, GroupPolicy.Seats.THREE)));
        UnavailableMembers reported = new UnavailableMembers();
        reported.onProbeRequests(new PeerMessage.ProbeRequests("node-1", List.of(question("a"))), cluster.state(), 0);
        assertThat(reported.contains(incarnation("a"), 0)).isFalse();

        reported.onProbeRequests(
                new PeerMessage.ProbeRequests("node-2", List.of(question("a"))), cluster.state(), SECOND);
        assertThat(reported.contains(incarnation("a"), SECOND)).isTrue();
        assertThat(reported.contains(incarnation("a"), 3 * SECOND)).isFalse();
    }

    private void takeShards(int capacity) {
        cluster.apply(new Command.PutShards(PAYMENTS, 6));
        List.of("a", "b", "c")
                .forEach(id ->
                        cluster.apply(new Command.ReportShards(PAYMENTS, id, incarnation(id), capacity, List.of())));
        planFor(3);
    }

    private int recallForNewcomer() {
        takeShards(6);
        return recallFromBForD();
    }

    /** Lets the responsive member d join, recalls one of b's shards for it, and returns that shard. */
    private int recallFromBForD() {
        long newcomer = cluster.in(PAYMENTS, TestCluster.current("d", 1));
        cluster.apply(new Command.ReportShards(PAYMENTS, "d", newcomer, 60, List.of()));
        prober.answers.put("d", Availability.RESPONSIVE);
        int shard = cluster.state()
                .shardsOf(PAYMENTS, "b", incarnation("b"))
                .orElseThrow()
                .kept()
                .getFirst()
                .shard();
        cluster.apply(new Command.MoveShards(PAYMENTS, List.of(new Command.ShardMove(newcomer, List.of(shard)))));
        return shard;
    }

    private static Disconnection runs(int shards) {
        return new Disconnection(Availability.DISCONNECTED, new RunningWork(RunningWork.Lead.UNUSED, shards));
    }

    private void planFor(int seconds) {
        for (int step = 0; step < 4 * seconds; step++) {
            nowNanos += SECOND / 4;
            cluster.state()
                    .shards(PAYMENTS)
                    .ifPresent(map -> cluster.apply(new Command.MoveShards(PAYMENTS, shards.plan(map, nowNanos))));
            lead.plan(
                            cluster.state().view(PAYMENTS).orElseThrow(),
                            cluster.state().terms(PAYMENTS),
                            nowNanos)
                    .ifPresent(cluster::apply);
            prober.deliver();
        }
    }

    private List<Long> transferees() {
        return IntStream.range(0, 6)
                .mapToObj(cluster.state().shards(PAYMENTS).orElseThrow()::transferee)
                .filter(transferee -> transferee != 0)
                .toList();
    }

    private void says(String memberId, Availability availability) {
        says(memberId, new Disconnection(availability, RunningWork.UNKNOWN));
    }

    private void says(String memberId, Disconnection disconnection) {
        prober.answers.put(memberId, disconnection.availability());
        var _ = succession.onDisconnected(Map.of(question(memberId), disconnection), replaceable::add);
        prober.deliver();
    }

    private void amend(String memberId, Command.Amendment amendment) {
        cluster.apply(new Command.Amend(PAYMENTS, memberId, OptionalLong.empty(), List.of(amendment)));
    }

    private List<String> standbys() {
        return cluster.state().standbys(PAYMENTS, 1_000).stream()
                .map(Member::memberId)
                .toList();
    }

    private long incarnation(String memberId) {
        return cluster.member(PAYMENTS, memberId).incarnation();
    }

    private PeerMessage.ProbeRequest question(String memberId) {
        return new PeerMessage.ProbeRequest(PAYMENTS, memberId, incarnation(memberId), 1);
    }

    @Override
    public <T> T read(Function<MembershipState, T> reader) {
        return reader.apply(cluster.state());
    }

    @Override
    public void propose(Command command, Runnable done) {
        cluster.apply(command);
        done.run();
    }
}
