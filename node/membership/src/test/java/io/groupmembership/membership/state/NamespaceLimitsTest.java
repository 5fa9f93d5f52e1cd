package io.groupmembership.membership.state;

import static io.groupmembership.membership.state.TestCluster.ORDERS;
import static io.groupmembership.membership.state.TestCluster.PAYMENTS;
import static io.groupmembership.membership.state.TestCluster.agent;
import static io.groupmembership.membership.state.TestCluster.current;
import static io.groupmembership.membership.state.TestCluster.joinCommand;
import static io.groupmembership.membership.state.TestCluster.plain;
import static io.groupmembership.protocol.NamespaceLimit.GROUPS;
import static io.groupmembership.protocol.NamespaceLimit.HEARTBEATS;
import static io.groupmembership.protocol.NamespaceLimit.KEY_BYTES;
import static io.groupmembership.protocol.NamespaceLimit.MEMBERS;
import static io.groupmembership.protocol.NamespaceLimit.SHARDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.EventSink;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.GroupPolicy.Seats;
import io.groupmembership.membership.NamespaceLimitSetting;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.Result.Refusal;
import io.groupmembership.membership.Result.Refused;
import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.protocol.NamespaceLimit;
import io.groupmembership.protocol.api.NamespaceLimits;
import io.groupmembership.protocol.lease.Grant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;

class NamespaceLimitsTest {
    private static final String OURS = PAYMENTS.namespace();
    private static final GroupKey THEIRS = new GroupKey("other", "payments");
    private static final Result DONE = new Result.Done();

    /** Each member has six heartbeats a second. */
    private static final GroupPolicy SHORT = new GroupPolicy(500, 3, 100, Seats.THREE);

    private final TestCluster cluster = TestCluster.withNodes(3);

    private Result limit(String namespace, NamespaceLimit limit, long max) {
        return cluster.apply(new Command.PutLimits(false, List.of(new NamespaceLimitSetting(namespace, limit, max))));
    }

    /** An entry with this key counts 73 bytes and its value. */
    private Result put(String key, int bytes) {
        return cluster.apply(new Command.KvPut(key, new byte[bytes], new KvCondition.Always()));
    }

    private Map<String, Long> used() {
        Map<String, Long> counted =
                new NamespaceUsageReader(cluster.state()).describe(OURS).used();
        assertThat(new NamespaceUsageReader(TestCluster.restore(cluster.snapshot()))
                        .describe(OURS)
                        .used())
                .as("counted again from a snapshot")
                .isEqualTo(counted);
        return counted;
    }

    @Test
    void keysAreRefusedOnlyIfTheyGrowBeyondTheLimit() {
        limit(OURS, KEY_BYTES, 100);
        assertThat(put("default/a", 27)).isInstanceOf(Result.Written.class);
        assertThat(put("default/a", 28)).isEqualTo(new Refused(Refusal.NAMESPACE_KEY_BYTES, 100));
        assertThat(put("default2/a", 28)).isInstanceOf(Result.Written.class);

        limit(OURS, KEY_BYTES, 0);
        assertThat(put("default/a", 27)).isInstanceOf(Result.Written.class);
        assertThat(used()).containsEntry("keyBytes", 100L);
        assertThat(cluster.apply(new Command.KvDelete("default/a", new KvCondition.Always())))
                .isEqualTo(DONE);
        assertThat(new NamespaceUsageReader(cluster.state()).hasData(OURS)).isFalse();
    }

    @Test
    void writesWithATokenAndKeptMembersCountAsKeys() {
        long token = cluster.in(PAYMENTS, agent("a", 1));
        limit(OURS, KEY_BYTES, 10);
        Result refused = new Refused(Refusal.NAMESPACE_KEY_BYTES, 10);

        assertThat(cluster.apply(new Command.IfLeader(
                        PAYMENTS, token, new Command.KvPut("default/a", new byte[0], new KvCondition.Always()))))
                .isEqualTo(refused);
        assertThat(cluster.apply(new Command.Join(
                        PAYMENTS, List.of(new Command.Joiner(plain("db", "10.0.0.1:1"), OptionalLong.empty(), true)))))
                .isEqualTo(new Result.Joins(List.of(refused)));
    }

    @Test
    void aBatchOfJoinsStopsAtTheLimitOfAllGroups() {
        limit(OURS, MEMBERS, 2);
        cluster.in(ORDERS, agent("a", 1));

        assertThat(cluster.joins(PAYMENTS, agent("b", 2), agent("c", 3)).getLast())
                .isEqualTo(new Refused(Refusal.NAMESPACE_MEMBERS, 2));
        assertThat(used()).containsEntry("members", 2L);
        assertThat(cluster.joins(THEIRS, agent("a", 1), agent("b", 2), agent("c", 3)))
                .allMatch(Result.Joined.class::isInstance);
    }

    @Test
    void aboveAllLimitsMembersAreReplacedHandOverAndLeave() {
        cluster.apply(new Command.PutPolicy(PAYMENTS, SHORT));
        cluster.apply(new Command.PutShards(PAYMENTS, 4));
        long a = cluster.in(PAYMENTS, current("a", 1));
        long b = cluster.in(PAYMENTS, current("b", 2));
        List.of(NamespaceLimit.values()).forEach(limit -> limit(OURS, limit, 0));

        cluster.apply(new Command.Amend(PAYMENTS, "a", OptionalLong.of(a), List.of(new Command.Amendment.GivesUp(a))));
        assertThat(cluster.state().leader(PAYMENTS).orElseThrow().incarnation()).isEqualTo(b);
        assertThat(cluster.replaced(PAYMENTS, current("a", 3)).incarnation()).isGreaterThan(b);
        assertThat(cluster.member(PAYMENTS, "a").hasSeats()).isTrue();
        assertThat(cluster.apply(new Command.PutPolicy(PAYMENTS, SHORT))).isEqualTo(DONE);
        assertThat(cluster.apply(new Command.PutShards(PAYMENTS, 3))).isEqualTo(DONE);
        assertThat(cluster.apply(cluster.leaving(PAYMENTS, "b"))).isInstanceOf(Result.Left.class);
        assertThat(used())
                .isEqualTo(Map.of("keyBytes", 0L, "groups", 1L, "members", 1L, "shards", 3L, "heartbeats", 6L));
    }

    @Test
    void aGroupCountsWhileItHasMembersAPolicyOrShards() {
        limit(OURS, GROUPS, 1);
        cluster.in(PAYMENTS, agent("a", 1));
        Result refused = new Refused(Refusal.NAMESPACE_GROUPS, 1);

        assertThat(cluster.join(ORDERS, agent("a", 1))).isEqualTo(refused);
        assertThat(cluster.apply(new Command.PutPolicy(ORDERS, SHORT))).isEqualTo(refused);
        assertThat(cluster.apply(new Command.PutShards(ORDERS, 1))).isEqualTo(refused);
        assertThat(cluster.apply(new Command.PutPolicy(ORDERS, GroupPolicy.DEFAULT)))
                .isEqualTo(DONE);

        cluster.apply(cluster.leaving(PAYMENTS, "a"));
        assertThat(cluster.apply(new Command.PutShards(ORDERS, 1))).isEqualTo(DONE);
        assertThat(cluster.join(PAYMENTS, agent("a", 2))).isEqualTo(refused);
    }

    @Test
    void shardsCountUntilTheirOwnersHaveReleasedThem() {
        limit(OURS, SHARDS, 10);
        long a = cluster.in(PAYMENTS, current("a", 1));
        cluster.apply(new Command.PutShards(PAYMENTS, 8));
        cluster.apply(new Command.ReportShards(PAYMENTS, "a", a, 8, List.of()));
        cluster.apply(new Command.MoveShards(PAYMENTS, List.of(new Command.ShardMove(a, List.of(0)))));
        Grant grant = new Grant(0, cluster.state().lastIncarnation());
        cluster.apply(new Command.PutShards(PAYMENTS, 2));

        assertThat(cluster.apply(new Command.PutShards(ORDERS, 3)))
                .isEqualTo(new Refused(Refusal.NAMESPACE_SHARDS, 10));
        cluster.apply(new Command.ReportShards(PAYMENTS, "a", a, 8, List.of(grant)));
        assertThat(cluster.apply(new Command.PutShards(ORDERS, 8))).isEqualTo(DONE);
        assertThat(used()).containsEntry("shards", 10L);
    }

    @Test
    void membersThatNeedThreeSeatsAreRefusedAndOthersGetOne() {
        limit(OURS, HEARTBEATS, 11);
        cluster.apply(new Command.PutPolicy(PAYMENTS, SHORT));
        cluster.apply(new Command.PutPolicy(ORDERS, SHORT.with(Seats.THREE_IF_ROOM)));
        cluster.in(PAYMENTS, current("a", 1));
        Result refused = new Refused(Refusal.NAMESPACE_HEARTBEATS, 11);

        assertThat(cluster.join(PAYMENTS, current("b", 2))).isEqualTo(refused);
        assertThat(cluster.apply(new Command.PutPolicy(PAYMENTS, new GroupPolicy(250, 3, 100, Seats.THREE))))
                .isEqualTo(refused);
        cluster.in(ORDERS, current("c", 3));
        assertThat(cluster.member(ORDERS, "c").hasSeats()).isFalse();

        cluster.apply(new Command.PutPolicy(PAYMENTS, GroupPolicy.DEFAULT));
        assertThat(used()).containsEntry("heartbeats", 0L);
    }

    @Test
    void successorsThatWaitTogetherCannotExceedTheHeartbeats() {
        limit(OURS, HEARTBEATS, 6);
        cluster.apply(new Command.PutPolicy(PAYMENTS, SHORT));
        cluster.replace(PAYMENTS, current("a", 3), cluster.in(PAYMENTS, agent("a", 1)));
        cluster.replace(PAYMENTS, current("b", 4), cluster.in(PAYMENTS, agent("b", 2)));

        cluster.apply(cluster.ended(PAYMENTS, "a"));
        cluster.apply(cluster.ended(PAYMENTS, "b"));

        assertThat(cluster.ids(PAYMENTS)).containsExactly("a");
    }

    /** Agents repeat a refused join with the same key. */
    @Test
    void aRefusalIsNotRememberedUnderItsIdempotencyKey() {
        limit(OURS, MEMBERS, 0);
        cluster.applyKeyed(1, 1, joinCommand(PAYMENTS, agent("a", 1)));
        limit(OURS, MEMBERS, 1);

        cluster.applyKeyed(1, 1, joinCommand(PAYMENTS, agent("a", 1)));

        assertThat(cluster.ids(PAYMENTS)).containsExactly("a");
    }

    @Test
    void eachLimitIsTheNamespacesOwnOrElseTheDefault() {
        limit(NamespaceLimitSetting.DEFAULTS, MEMBERS, 1);
        limit(NamespaceLimitSetting.DEFAULTS, GROUPS, 2);
        limit(OURS, MEMBERS, 5);
        NamespaceUsageReader meter = new NamespaceUsageReader(cluster.state());
        assertThat(meter.describe(OURS).limits()).isEqualTo(Map.of("members", 5L, "groups", 2L));

        limit(OURS, MEMBERS, NamespaceLimitSetting.NONE);
        assertThat(meter.describe(OURS).limits()).isEqualTo(Map.of("members", 1L, "groups", 2L));
    }

    @Test
    void limitsThatAreSetAsAWholeReplaceAllOthersAndSurviveASnapshotAndARestore() {
        limit("other", GROUPS, 1);
        cluster.apply(new Command.PutLimits(true, List.of(new NamespaceLimitSetting(OURS, MEMBERS, 5))));
        cluster.restart();

        assertThat(limit(OURS, MEMBERS, 6)).isEqualTo(new Refused(Refusal.LIMITS_MANAGED, 0));
        MembershipState restored = BackupRestore.of(TestCluster.restore(cluster.snapshot()), new UUID(3, 4), 1, 0);
        assertThat(new NamespaceUsageReader(restored).limits())
                .isEqualTo(new NamespaceLimits(false, Map.of(), Map.of(OURS, Map.of("members", 5L))));

        cluster.apply(new Command.PutLimits(true, List.of()));
        assertThat(limit(OURS, MEMBERS, 6)).isEqualTo(DONE);
    }

    @Test
    void onlySoManyNamespacesHaveLimitsOfTheirOwn() {
        cluster.apply(new Command.PutLimits(
                false,
                IntStream.range(0, NamespaceLimit.MAX_NAMESPACES)
                        .mapToObj(i -> new NamespaceLimitSetting("n" + i, GROUPS, 1))
                        .toList()));

        assertThat(limit(OURS, GROUPS, 1)).isEqualTo(new Refused(Refusal.TOO_MANY_LIMITS, 1_000));
        assertThat(limit(NamespaceLimitSetting.DEFAULTS, GROUPS, 1)).isEqualTo(DONE);
    }

    @Test
    void removingNoLimitsNeedsNoEntryAndSoNoFormatLevel() {
        Command none = new Command.PutLimits(true, List.of());

        assertThat(cluster.state().resultIfUnchanged(new CommandRequest(Optional.empty(), none)))
                .contains(DONE);
        assertThat(FormatLevel.of(none)).isEqualTo(FormatLevel.LEVEL_8);
    }

    @Provide
    Arbitrary<Schedule> schedules() {
        return Schedule.any(80);
    }

    @Property(tries = 200)
    void theCountsDependOnTheStateAndNotOnItsPast(@ForAll("schedules") Schedule schedule) {
        MembershipState state = schedule.play(EventSink.NONE);

        assertThat(new NamespaceUsageReader(state).page(""))
                .isEqualTo(new NamespaceUsageReader(TestCluster.restore(TestCluster.snapshot(state))).page(""));
    }
}
