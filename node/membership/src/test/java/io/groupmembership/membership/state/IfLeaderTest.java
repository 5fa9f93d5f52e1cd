package io.groupmembership.membership.state;

import static io.groupmembership.membership.state.TestCluster.ORDERS;
import static io.groupmembership.membership.state.TestCluster.PAYMENTS;
import static io.groupmembership.membership.state.TestCluster.agent;
import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Amendment;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.EventSink;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.LogEntry;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.Result.Refusal;
import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.membership.state.MembershipState.Tables;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A leader's write takes effect only while its token leads. */
class IfLeaderTest {
    private static final Result NOT_LEADER = new Result.Refused(Refusal.NOT_LEADER, 0);
    private static final String KEY = "default/k";

    private final TestCluster cluster = TestCluster.withNodes(3);
    private final long a = cluster.in(PAYMENTS, agent("a", 1));
    private final long b = cluster.in(PAYMENTS, agent("b", 2));

    private static Command put(long token) {
        return put(PAYMENTS, token, new KvCondition.Always());
    }

    private static Command put(GroupKey group, long token, KvCondition condition) {
        return new Command.IfLeader(group, token, new Command.KvPut(KEY, new byte[1], condition));
    }

    private static Command delete(long token) {
        return new Command.IfLeader(PAYMENTS, token, new Command.KvDelete(KEY, new KvCondition.Always()));
    }

    private void amend(String memberId, Amendment amendment) {
        cluster.apply(new Command.Amend(PAYMENTS, memberId, OptionalLong.empty(), List.of(amendment)));
    }

    @Test
    void onlyTheLeaderWritesAndDeletes() {
        assertThat(cluster.apply(put(b))).isEqualTo(NOT_LEADER);
        assertThat(cluster.apply(put(ORDERS, a, new KvCondition.Always()))).isEqualTo(NOT_LEADER);
        assertThat(cluster.apply(put(a))).isEqualTo(new Result.Written(1, true));
        assertThat(cluster.apply(delete(b))).isEqualTo(NOT_LEADER);
        assertThat(cluster.apply(delete(a))).isEqualTo(new Result.Done());
    }

    @Test
    void aDrainedLeaderWritesUntilItGivesUpAndLaterNeedsItsNewToken() {
        amend("a", new Amendment.Drained(true));
        assertThat(cluster.apply(put(a))).isInstanceOf(Result.Written.class);
        assertThat(cluster.apply(put(b))).isEqualTo(NOT_LEADER);

        amend("a", new Amendment.GivesUp(a));
        assertThat(cluster.apply(put(a))).isEqualTo(NOT_LEADER);
        assertThat(cluster.apply(put(b))).isInstanceOf(Result.Written.class);

        amend("a", new Amendment.Drained(false));
        amend("a", new Amendment.Leads(true));
        cluster.apply(cluster.leaving(PAYMENTS, "b"));
        assertThat(cluster.apply(put(a))).isEqualTo(NOT_LEADER);
        assertThat(cluster.apply(put(cluster.member(PAYMENTS, "a").leadOrder())))
                .isInstanceOf(Result.Written.class);
    }

    @Test
    void aRevokedLeaderWritesUntilItsLeaseHasEnded() {
        cluster.apply(TestCluster.revoke(PAYMENTS, "a"));
        assertThat(cluster.apply(put(a))).isInstanceOf(Result.Written.class);

        cluster.apply(cluster.ended(PAYMENTS, "a"));
        assertThat(cluster.apply(put(a))).isEqualTo(NOT_LEADER);
    }

    @Test
    void eachWriteOfABatchSeesTheLeaderOfItsMoment() {
        List<Result> results = cluster.apply(Stream.of(put(a), cluster.leaving(PAYMENTS, "a"), put(a), put(b))
                .map(command -> new CommandRequest(Optional.empty(), command))
                .toArray(CommandRequest[]::new));

        assertThat(List.of(results.get(0), results.get(2), results.get(3)))
                .containsExactly(new Result.Written(1, true), NOT_LEADER, new Result.Written(2, false));
    }

    @Test
    void theTokenIsCheckedBeforeTheVersion() {
        assertThat(cluster.apply(put(PAYMENTS, b, new KvCondition.Present()))).isEqualTo(NOT_LEADER);
        assertThat(cluster.apply(put(PAYMENTS, a, new KvCondition.Present())))
                .isEqualTo(new Result.Refused(Refusal.CONDITION_FAILED, 0));
    }

    @Test
    void aRepetitionAfterTheLeadHasMovedGetsTheFirstAnswerAndWritesNothing() {
        Result first = cluster.applyKeyed(1, 1, put(a));
        cluster.apply(cluster.leaving(PAYMENTS, "a"));
        cluster.apply(delete(b));
        cluster.restart();

        assertThat(cluster.applyKeyed(1, 1, put(a))).isEqualTo(first);
        assertThat(cluster.state().kv(KEY)).isEmpty();
    }

    @Test
    void noTokenOutlastsARecovery() {
        long withoutAgent = cluster.in(ORDERS, TestCluster.plain("c", "10.0.0.1:1"));
        cluster.apply(new Command.Recover(1, withoutAgent, true));

        assertThat(cluster.apply(put(a))).isEqualTo(NOT_LEADER);
        assertThat(cluster.apply(put(ORDERS, withoutAgent, new KvCondition.Always())))
                .isEqualTo(NOT_LEADER);
        assertThat(cluster.apply(put(ORDERS, cluster.member(ORDERS, "c").leadOrder(), new KvCondition.Always())))
                .isInstanceOf(Result.Written.class);
    }

    @Test
    void noTokenOutlastsARestore() {
        TestCluster restored = new TestCluster(BackupRestore.of(cluster.state(), new UUID(9, 9), 1, 0));
        long again = restored.in(PAYMENTS, agent("a", 3));

        assertThat(restored.apply(put(a))).isEqualTo(NOT_LEADER);
        assertThat(restored.apply(put(again))).isInstanceOf(Result.Written.class);
    }

    @Test
    void onlyAWriteThatTakesEffectNeedsTheLogAndItsLevel() {
        assertThat(dryRun(put(b))).contains(NOT_LEADER);
        assertThat(dryRun(delete(a))).contains(new Result.Refused(Refusal.KEY_NOT_FOUND, 0));
        assertThat(dryRun(put(a))).isEmpty();

        cluster.apply(put(a));
        cluster.restart();
        assertThat(cluster.state().level()).isEqualTo(FormatLevel.LEVEL_5);
    }

    private Optional<Result> dryRun(Command command) {
        return cluster.state().resultIfUnchanged(new CommandRequest(Optional.empty(), command));
    }

    // ---- random logs

    enum Mutation {
        ANY_TOKEN,
        ANY_MEMBER,
        ANY_LATER_TOKEN,
        ANY_GROUP;

        boolean accepts(Tables tables, GroupKey group, long token) {
            Stream<GroupState> named = tables.groups().find(group).stream();
            return switch (this) {
                case ANY_TOKEN -> true;
                case ANY_MEMBER ->
                    named.anyMatch(one -> one.members().byIncarnation(token).isPresent());
                case ANY_LATER_TOKEN ->
                    named.flatMap(one -> one.leader().stream()).anyMatch(leader -> leader.leadOrder() <= token);
                case ANY_GROUP ->
                    tables.groups().all().stream()
                            .flatMap(one -> one.leader().stream())
                            .anyMatch(leader -> leader.leadOrder() == token);
            };
        }
    }

    @Test
    void inRandomLogsAWriteIsRefusedExactlyIfTheViewHasAnotherLeader() {
        assertThat(firstWrongAnswer(KeyRules::new)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void randomLogsCatchAMutation(Mutation mutation) {
        assertThat(firstWrongAnswer(tables -> new KeyRules(tables) {
                    @Override
                    boolean leads(GroupKey group, long token) {
                        return super.leads(group, token) || mutation.accepts(tables, group, token);
                    }
                }))
                .isPresent();
    }

    private static Optional<LogEntry> firstWrongAnswer(Function<Tables, KeyRules> rules) {
        SplittableRandom random = new SplittableRandom(1);
        for (int run = 0; run < 100; run++) {
            MembershipState state = new MembershipState(
                    TestCluster.ID,
                    new MembershipState.Rules(
                            MemberRules::new, NodeRules::new, rules, ShardRules::new, LeadRules::new));
            List<LogEntry> entries = Schedule.ofSingleCommands(
                            Stream.generate(random::nextLong).limit(120).toList())
                    .entries();
            for (int i = 0; i < entries.size(); i++) {
                LogEntry entry = TestCluster.throughTheLog(entries.get(i));
                CommandRequest request = entry.batch().requests().getFirst();
                long lastVersion = state.store().lastVersion();
                int keys = state.keyCount();
                Result result =
                        state.apply(entry, Schedule.index(i), EventSink.NONE).getFirst();
                if (request.command() instanceof Command.IfLeader write) {
                    boolean leads = state.view(write.group())
                            .flatMap(view -> LeadEligibility.findLeader(view.members()))
                            .map(Member::leadOrder)
                            .equals(Optional.of(write.token()));
                    boolean changed = state.store().lastVersion() != lastVersion || state.keyCount() != keys;
                    boolean fresh = request.idempotencyKey().isEmpty();
                    if ((changed && !leads) || (fresh && result.equals(NOT_LEADER) == leads)) {
                        return Optional.of(entry);
                    }
                }
            }
        }
        return Optional.empty();
    }
}
