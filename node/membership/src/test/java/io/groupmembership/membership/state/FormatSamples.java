package io.groupmembership.membership.state;

import io.groupmembership.membership.Batch;
import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Joiner;
import io.groupmembership.membership.Command.Removal;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.EventSink;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.LogEntry;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.lease.Grant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/** Sample entries, results and states, whose bytes the golden files pin. */
final class FormatSamples {
    private FormatSamples() {}

    static LogEntry entry() {
        GroupKey group = new GroupKey("default", "payments");
        MemberSpec agent = MemberSpec.of(
                "pod-1",
                "10.1.2.3:7000",
                HeartbeatMode.UDP,
                "10.1.2.3:7118",
                Optional.of(new UUID(0x0102030405060708L, 0x090A0B0C0D0E0F10L)),
                Map.of("zone", "eu-1", "größe", "XL"));
        MemberSpec plain =
                MemberSpec.of("db", "[::1]:5432", HeartbeatMode.HTTP, "[::1]:8080/health", Optional.empty(), Map.of());
        Evidence evidence = new Evidence(
                15_010,
                List.of(new Evidence.Probe("node-3", "udp", "no answer")),
                Map.of("lateMillis", 12L, "acks", -1L));
        List<Command> commands = List.of(
                new Command.NodeUp(
                        "node-1", "http://127.0.0.1:7701", "127.0.0.1:7731", "0123456789abcdef0123456789abcdef"),
                new Command.NodeUp(
                        "node-2", "http://127.0.0.1:7702", "127.0.0.1:7732", "fedcba9876543210fedcba9876543210"),
                new Command.Join(
                        group,
                        List.of(new Joiner(agent, OptionalLong.empty()), new Joiner(plain, OptionalLong.of(300)))),
                new Command.Leave(group, "db", OptionalLong.of(2)),
                new Command.Leave(group, "nobody", OptionalLong.empty()),
                new Command.Remove(List.of(new Removal(group, "pod-1", 1, 1, LeaveReason.CRASHED, evidence))),
                new Command.Join(group, List.of(new Joiner(plain, OptionalLong.empty()))),
                new Command.PutPolicy(group, new GroupPolicy(1_000, 5, 200_000)),
                new Command.KvPut("default/a/b", new byte[] {1, 2, 3}, new KvCondition.Always()),
                new Command.KvPut("default/a/b", new byte[200], new KvCondition.VersionIs(1)),
                new Command.KvPut("default/c", new byte[0], new KvCondition.Absent()),
                new Command.KvPut("default/d", new byte[0], new KvCondition.Present()),
                new Command.KvDelete("default/c", new KvCondition.VersionIsNot(9)),
                new Command.NodeDown("node-2", 1),
                new Command.NodeDown("node-9", 70_000));
        return new LogEntry("node-1", 1_700_000_000_123L, new Batch(-5, 17, 16, requests(commands, 0)));
    }

    private static List<CommandRequest> requests(List<Command> commands, int firstKey) {
        List<CommandRequest> requests = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            int key = firstKey + i;
            requests.add(new CommandRequest(
                    i % 2 == 0
                            ? Optional.empty()
                            : Optional.of(new CommandRequest.IdempotencyKey(key, -key, 1_000 + key)),
                    commands.get(i)));
        }
        return List.copyOf(requests);
    }

    /** What came with leases; it goes on where {@link #entry} ends. */
    static LogEntry entryWithLeases() {
        GroupKey group = new GroupKey("default", "payments");
        List<Command> commands = List.of(
                new Command.Tick(List.of(
                        new Command.Beat("node-1", 0x1122334455667788L, -3, 4),
                        new Command.Beat("node-2", 99, Long.MIN_VALUE, 5),
                        new Command.Beat("node-9", 7, 7, 70_000))),
                new Command.Join(
                        group,
                        List.of(
                                new Joiner(agent("pod-2", 1), OptionalLong.empty()),
                                new Joiner(agent("pod-3", 1), OptionalLong.empty()))),
                new Command.Assign(List.of(
                        new Command.Assignment(group, "pod-2", 4, 1, "node-1", false),
                        new Command.Assignment(group, "pod-3", 5, 70_000, "node-2", true))),
                new Command.Join(group, List.of(new Joiner(agent("pod-2", 2), OptionalLong.of(4)))),
                new Command.Revoke(group, "pod-3", OptionalLong.empty()),
                new Command.Revoke(group, "pod-3", OptionalLong.of(300)),
                new Command.NodeDown("node-2", 2),
                new Command.Tick(List.of()));
        return new LogEntry("node-2", 1_700_000_000_456L, new Batch(-6, 1, 1, requests(commands, 100)));
    }

    static LogEntry entryWithWithdrawal() {
        Command withdraw = new Command.Withdraw(
                new GroupKey("default", "payments"), "pod-3", new UUID(0x0102030405060708L, 0x090A0B0C0D0E0F10L));
        return new LogEntry("node-2", 1_700_000_000_789L, new Batch(-7, 1, 1, requests(List.of(withdraw), 200)));
    }

    /** What came with members that are amended; it goes on where {@link #entryWithLeases} ends. */
    static LogEntry entryWithAmendments() {
        GroupKey group = new GroupKey("default", "payments");
        List<Command> commands = List.of(
                new Command.Join(
                        group, List.of(new Joiner(agent("pod-4", 1).leadingWhenReady(), OptionalLong.empty()))),
                new Command.Amend(
                        group,
                        "pod-3",
                        OptionalLong.of(5),
                        List.of(
                                new Command.Amendment.Drained(true),
                                new Command.Amendment.Described(Map.of("zone", "eu-3", "größe", "S")))),
                new Command.Amend(
                        group,
                        "pod-4",
                        OptionalLong.empty(),
                        List.of(new Command.Amendment.Ready(true), new Command.Amendment.Leads(true))),
                new Command.Amend(group, "nobody", OptionalLong.empty(), List.of(new Command.Amendment.Leads(false))));
        return new LogEntry("node-2", 1_700_000_000_999L, new Batch(-8, 1, 1, requests(commands, 300)));
    }

    static MembershipState stateWithAmendments() {
        MembershipState state = stateWithLeases();
        List<Result> ignored = state.apply(entryWithAmendments(), 7, EventSink.NONE);
        return state;
    }

    /** What came with format level 3; it continues after {@link #entryWithAmendments}. */
    static LogEntry entryWithTokens() {
        GroupKey group = new GroupKey("default", "payments");
        List<Command> commands = List.of(
                new Command.Amend(group, "pod-4", OptionalLong.of(6), List.of(new Command.Amendment.GivesUp(7))),
                new Command.Recover(1, 7, true),
                new Command.Recover(1, 1L << 40, false));
        return new LogEntry("node-2", 1_700_000_001_000L, new Batch(-9, 1, 1, requests(commands, 400)));
    }

    static MembershipState stateWithTokens() {
        MembershipState state = stateWithAmendments();
        List<Result> ignored = state.apply(entryWithTokens(), 8, EventSink.NONE);
        return state;
    }

    /** What came with format level 4; it continues after {@link #entryWithTokens}. */
    static LogEntry entryWithKeeping() {
        GroupKey group = new GroupKey("default", "web");
        GroupKey empty = new GroupKey("default", "empty");
        MemberSpec kept = MemberSpec.of(
                "site", "10.1.2.5:80", HeartbeatMode.TCP, "10.1.2.5:80", Optional.empty(), Map.of("v", "1"));
        List<Command> commands = List.of(
                new Command.Join(
                        group,
                        List.of(
                                new Command.Joiner(kept, OptionalLong.empty(), true),
                                new Command.Joiner(agent("pod-5", 5), OptionalLong.empty()))),
                new Command.Amend(
                        group,
                        "site",
                        OptionalLong.empty(),
                        List.of(new Command.Amendment.Drained(true), new Command.Amendment.SurvivesRejoin())),
                new Command.Recover(2, 0, true),
                new Command.Rejoin(group, kept),
                new Command.Rejoin(empty, kept),
                new Command.DeleteGroup(group),
                new Command.DeleteGroup(empty),
                new Command.PutPolicy(empty, GroupPolicy.DEFAULT),
                new Command.DeleteGroup(empty));
        return new LogEntry("node-2", 1_700_000_002_000L, new Batch(-10, 1, 1, requests(commands, 500)));
    }

    static MembershipState stateWithKeeping() {
        MembershipState state = stateWithTokens();
        List<Result> ignored = state.apply(entryWithKeeping(), 9, EventSink.NONE);
        return state;
    }

    static LogEntry entryWithLeadersWrites() {
        GroupKey group = new GroupKey("default", "web");
        List<Command> commands = List.of(
                new Command.IfLeader(
                        group, 1L << 41, new Command.KvPut("default/a", new byte[] {7}, new KvCondition.VersionIs(3))),
                new Command.IfLeader(group, 5, new Command.KvDelete("default/a", new KvCondition.Always())));
        return new LogEntry("node-2", 1_700_000_003_000L, new Batch(-11, 1, 1, requests(commands, 600)));
    }

    static MembershipState stateWithConditions() {
        MembershipState state = stateWithKeeping();
        state.raiseLevel(FormatLevel.LEVEL_5);
        return state;
    }

    static LogEntry entryWithSeats() {
        GroupKey group = new GroupKey("default", "quick");
        List<Command> commands = List.of(
                new Command.PutPolicy(group, new GroupPolicy(100, 4, 9, GroupPolicy.Seats.THREE)),
                TestCluster.joinCommand(group, TestCluster.current("a", 1), TestCluster.agent("old", 2)),
                new Command.RevokeSuspected(List.of(new Command.SuspectedMember(group, "a", 1L << 41))));
        return new LogEntry("node-2", 1_700_000_004_000L, new Batch(-12, 1, 1, requests(commands, 700)));
    }

    static LogEntry entryWithShards() {
        GroupKey group = new GroupKey("default", "divided");
        long incarnation = stateWithSeats().lastIncarnation() + 1;
        Grant first = new Grant(0, incarnation + 1);
        List<Command> commands = List.of(
                TestCluster.joinCommand(group, TestCluster.current("a", 3)),
                new Command.PutShards(group, 3),
                new Command.ReportShards(group, "a", incarnation, 2, List.of()),
                new Command.MoveShards(group, List.of(new Command.ShardMove(incarnation, List.of(0, 2)))),
                new Command.IfOwner(group, first, new Command.KvDelete("default/k", new KvCondition.Always())),
                new Command.ReportShards(group, "a", incarnation, 2, List.of(first)));
        return new LogEntry("node-2", 1_700_000_005_000L, new Batch(-13, 1, 1, requests(commands, 800)));
    }

    static MembershipState stateWithShards() {
        MembershipState state = stateWithSeats();
        var _ = state.apply(entryWithShards(), state.appliedIndex() + 1, EventSink.NONE);
        return state;
    }

    static MembershipState stateWithSeats() {
        MembershipState state = stateWithConditions();
        var _ = state.apply(entryWithSeats(), state.appliedIndex() + 1, EventSink.NONE);
        return state;
    }

    static List<Result> resultsWithAmendments() {
        return List.of(new Result.Amended(7, 1L << 40, new LeadEligibility(true, false, 1L << 41)));
    }

    private static MemberSpec agent(String memberId, long instance) {
        return MemberSpec.of(
                memberId,
                "10.1.2.4:7000",
                HeartbeatMode.UDP,
                "10.1.2.4:7118",
                Optional.of(new UUID(3, instance)),
                Map.of("zone", "eu-2"));
    }

    static MembershipState state() {
        MembershipState state = new MembershipState(TestCluster.ID);
        List<Result> ignored = state.apply(entry(), 5, EventSink.NONE);
        return state;
    }

    static MembershipState stateWithLeases() {
        MembershipState state = state();
        List<Result> ignored = state.apply(entryWithLeases(), 6, EventSink.NONE);
        return state;
    }

    static List<Result> resultsWithLeases() {
        return List.of(
                new Result.Revoked(1L << 40),
                new Result.Joins(List.of(new Result.Revoked(-1), new Result.Joined(false, 7, 2, "node-1", 5_000, 3))));
    }

    static List<Result> allResults() {
        List<Result> results = results();
        results.addAll(resultsWithLeases());
        results.addAll(resultsWithAmendments());
        return results;
    }

    static List<Result> results() {
        List<Result> results = new ArrayList<>();
        for (Result.Refusal refusal : EnumSet.range(Result.Refusal.OTHER_INSTANCE, Result.Refusal.TOO_MANY_NODES)) {
            results.add(new Result.Refused(refusal, refusal.ordinal()));
        }
        results.add(new Result.Joins(List.of(
                new Result.Joined(true, 1L << 40, 2, "node-1", 5_000, 3),
                new Result.Refused(Result.Refusal.GROUP_FULL, 5))));
        results.add(new Result.Left(-1, Long.MAX_VALUE));
        results.add(new Result.Removed(70_000));
        results.add(new Result.Done());
        results.add(new Result.Written(9, true));
        return results;
    }
}
