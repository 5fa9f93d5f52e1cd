package io.groupmembership.membership.state;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.NamespaceLimitSetting;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.NamespaceLimit;
import io.groupmembership.protocol.api.ShardFailure;
import io.groupmembership.protocol.lease.Grant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A command and a result for every tag. The fields of each all differ, so that swapping two of them changes its bytes.
 * Add new ones at the end.
 */
final class AllTags {
    static final Evidence EVIDENCE =
            new Evidence(51, List.of(new Evidence.Probe("by", "path", "result")), Map.of("first", 52L, "second", 53L));
    static final List<ShardFailure> FAILURES = List.of(new ShardFailure(3, 54, false), new ShardFailure(4, 55, true));
    static final List<NamespaceLimitSetting> LIMITS = List.of(
            new NamespaceLimitSetting(NamespaceLimitSetting.DEFAULTS, NamespaceLimit.MEMBERS, 56),
            new NamespaceLimitSetting("shop", NamespaceLimit.SHARDS, 57));
    static final List<GroupPolicy> POLICIES = List.of(
            new GroupPolicy(500, 6, 58),
            new GroupPolicy(500, 6, 58, GroupPolicy.Seats.THREE_IF_ROOM),
            new GroupPolicy(500, 6, 58, GroupPolicy.Seats.THREE),
            new GroupPolicy(500, 6, 58, GroupPolicy.Seats.ONE, true, 0),
            new GroupPolicy(500, 6, 58, GroupPolicy.Seats.THREE_IF_ROOM, false, 59_000),
            new GroupPolicy(500, 6, 58, GroupPolicy.Seats.THREE, true, 59_000));

    private AllTags() {}

    static List<Command> commands() {
        GroupKey group = new GroupKey("n", "g");
        MemberSpec spec =
                MemberSpec.of("m", "a:1", HeartbeatMode.UDP, "h:2", Optional.of(new UUID(61, 62)), Map.of("k", "v"));
        OptionalLong incarnation = OptionalLong.of(41);
        Grant grant = new Grant(63, 64);
        byte[] value = {0, 1, -1};
        Stream<Command> policies = POLICIES.stream().map(policy -> new Command.PutPolicy(group, policy));
        Stream<Command> others = Stream.of(
                new Command.Join(group, List.of(new Command.Joiner(spec, incarnation))),
                new Command.Leave(group, "m", incarnation),
                new Command.Remove(List.of(new Command.Removal(group, "m", 41, 42, LeaveReason.REPLACED, EVIDENCE))),
                new Command.KvPut("n/k", value, new KvCondition.Always()),
                new Command.KvPut("n/k", value, new KvCondition.Absent()),
                new Command.KvDelete("n/k", new KvCondition.Present()),
                new Command.NodeUp("node", "http://n:1", "n:2", "0123456789abcdef".repeat(2)),
                new Command.NodeDown("node", 41),
                new Command.Recover(41, 42, false),
                new Command.Tick(List.of(new Command.Beat("node", 41, 42, 43))),
                new Command.Assign(List.of(new Command.Assignment(group, "m", 41, 42, "node", true))),
                new Command.Revoke(group, "m", incarnation),
                new Command.Withdraw(group, "m", new UUID(41, 42)),
                new Command.Amend(
                        group,
                        "m",
                        incarnation,
                        List.of(
                                new Command.Amendment.Drained(true),
                                new Command.Amendment.Ready(false),
                                new Command.Amendment.Leads(true),
                                new Command.Amendment.Described(Map.of("k", "v")))),
                new Command.Amend(
                        group,
                        "m",
                        OptionalLong.empty(),
                        List.of(
                                new Command.Amendment.GivesUp(42),
                                new Command.Amendment.SurvivesRejoin(),
                                new Command.Amendment.KeepsDrain())),
                new Command.Recover(41, 42, true),
                new Command.Join(group, List.of(new Command.Joiner(spec, OptionalLong.empty(), true))),
                new Command.Rejoin(group, spec),
                new Command.DeleteGroup(group),
                new Command.IfLeader(group, 41, new Command.KvPut("n/k", value, new KvCondition.VersionIs(42))),
                new Command.RevokeSuspected(List.of(new Command.SuspectedMember(group, "m", 41))),
                new Command.PutShards(group, 41),
                new Command.MoveShards(group, List.of(new Command.ShardMove(41, List.of(42, 43)))),
                new Command.ReportShards(group, "m", 41, 42, List.of(grant)),
                new Command.IfOwner(group, grant, new Command.KvDelete("n/k", new KvCondition.VersionIsNot(42))),
                new Command.MoveSeats(List.of(new Command.SeatMove(group, "m", 41, 2, 42, "node"))),
                new Command.PutLimits(true, LIMITS),
                new Command.DeleteNamespace("n", true),
                new Command.Leave(group, "m", incarnation, EVIDENCE),
                new Command.ReportShards(group, "m", 41, 42, List.of(grant), Optional.of(FAILURES)),
                new Command.MoveLead(group, 41, "m", 42, true),
                new Command.RaiseLevel(FormatLevel.LEVEL_10),
                new Command.Amend(group, "m", OptionalLong.empty(), List.of(new Command.Amendment.Numbered(42))));
        return Stream.concat(policies, others).toList();
    }

    static List<Result> results() {
        return List.of(
                new Result.Joins(List.of(new Result.Revoked(41), new Result.Refused(Result.Refusal.GROUP_FULL, 42))),
                new Result.Joined(true, 41, 42, "node", 43, 44),
                new Result.Left(41, 42),
                new Result.Removed(41),
                new Result.Done(),
                new Result.Written(41, true),
                new Result.Refused(Result.Refusal.TOO_MANY_AHEAD, 41),
                new Result.Revoked(41),
                new Result.Amended(41, 42, new LeadEligibility(true, false, 43, false)),
                new Result.Amended(41, 42, new LeadEligibility(false, true, 43, false)),
                new Result.Amended(41, 42, new LeadEligibility(false, false, 43, true)));
    }
}
