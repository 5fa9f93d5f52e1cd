package io.groupmembership.membership.state;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.LeaderTerm;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.MemberChangeType;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.RemovalRecord;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.ViewChange;
import io.groupmembership.membership.kv.KvEntry;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.api.CommandResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * A state with every table and optional field of a format level. The fields of a record all differ, so that swapping two
 * of them changes the snapshot. The rules would make many of them equal, so the tables are filled directly.
 *
 * <p>The states of released levels must not change: add new data only from its level on.
 */
final class FullState {
    private static final GroupKey GROUP = new GroupKey("shop", "payments");
    private static final int NODES = 4;

    private final FormatLevel level;
    private final MembershipState state;
    private int lastNumber = 1_000;

    private FullState(FormatLevel level) {
        this.level = level;
        this.state = new MembershipState(
                TestCluster.ID,
                3,
                next(),
                next(),
                9_000,
                nodes(),
                new ChangeHistory(next()),
                new KvStore(8_000),
                MembershipState.Rules.DEFAULT);
        state.raiseLevel(level);
    }

    static MembershipState at(FormatLevel level) {
        return new FullState(level).fill();
    }

    private MembershipState fill() {
        List<Member> members = members();
        addGroups(members);
        addHistory(members);
        addRemovals();
        addResults();
        addKeys();
        if (level.includes(FormatLevel.LEVEL_8)) {
            state.tables().namespaces().limits().set(new Command.PutLimits(true, AllTags.LIMITS));
            addTerms();
        }
        return state;
    }

    /** A number that no other field has. */
    private int next() {
        return ++lastNumber;
    }

    private NodeTable nodes() {
        NodeTable nodes = new NodeTable();
        for (int slot = 0; slot < NODES; slot++) {
            nodes.put(new NodeRecord(
                    slot,
                    "node-" + slot,
                    "http://n:" + next(),
                    "n:" + next(),
                    String.valueOf(next()).repeat(8),
                    slot != 1,
                    next(),
                    0,
                    next(),
                    next()));
        }
        return nodes;
    }

    private MemberSpec spec(HeartbeatMode mode) {
        Optional<UUID> instance = mode == HeartbeatMode.UDP ? Optional.of(new UUID(next(), next())) : Optional.empty();
        return MemberSpec.of("m-" + next(), "a:" + next(), mode, "h:" + next(), instance, Map.of("k", "v" + next()));
    }

    private MemberSpec agent() {
        return spec(HeartbeatMode.UDP);
    }

    private Member member(MemberSpec spec) {
        return new Member(spec, next(), next(), 2, next(), next(), null, null, List.of());
    }

    private List<Member> members() {
        List<Member> members = new ArrayList<>();
        members.add(member(agent()).revoked(new Member.Revocation(LeaveReason.REPLACED, Optional.of(agent()))));
        members.add(member(agent()).revoked(new Member.Revocation(LeaveReason.EVICTED, Optional.empty())));
        members.add(member(spec(HeartbeatMode.HTTP)).assignedTo(NodeTable.NO_NODE));
        if (level.includes(FormatLevel.LEVEL_2)) {
            members.add(member(agent().leadingWhenReady()).withEligibility(new LeadEligibility(true, false, next())));
        }
        if (level.includes(FormatLevel.LEVEL_5)) {
            members.add(member(agent().standingBy()).withEligibility(new LeadEligibility(false, true, next())));
            members.add(member(spec(HeartbeatMode.TCP).asPodWithoutAgent()));
        }
        if (level.includes(FormatLevel.LEVEL_6)) {
            members.add(member(agent())
                    .withSeats(List.of(
                            new Member.Seat(3, next()), new Member.Seat(0, next()), new Member.Seat(2, next()))));
        }
        if (level.includes(FormatLevel.LEVEL_8)) {
            members.add(member(agent().runningWhileLeader())
                    .withEligibility(new LeadEligibility(false, false, next(), true)));
            members.add(member(agent().joiningDrained()));
        }
        if (level.includes(FormatLevel.LEVEL_9)) {
            members.add(member(agent().withStandbyCheck()).withEligibility(LeadEligibility.FOLLOWER_ONLY));
        }
        return members;
    }

    private void addGroups(List<Member> members) {
        GroupState group = new GroupState(GROUP, next(), next(), next());
        members.forEach(group.members()::add);
        if (level.includes(FormatLevel.LEVEL_7)) {
            group.setShards(shards(members.get(0).incarnation(), members.get(1).incarnation()));
        }
        group.setLeadNeedsLease(level.includes(FormatLevel.LEVEL_10));
        if (level.includes(FormatLevel.LEVEL_10)) {
            group.lastReports().put(members.getLast().incarnation(), (long) next());
        }
        state.restore(group);
        for (GroupPolicy policy : AllTags.POLICIES) {
            if (level.includes(FormatLevel.of(new Command.PutPolicy(GROUP, policy)))) {
                GroupState empty = new GroupState(new GroupKey("other", "g-" + next()), next(), next(), next());
                empty.setOwnPolicy(Optional.of(policy));
                state.restore(empty);
            }
        }
    }

    /** Free, owned and recalled shards, while their count changes. */
    private ShardState shards(long owner, long transferee) {
        ShardState shards = new ShardState();
        shards.setNextCount(5);
        shards.setCapacity(owner, 11);
        shards.setCapacity(transferee, 12);
        var _ = shards.finishChanges(next());
        shards.grant(1, transferee, next());
        shards.grant(3, owner, next());
        shards.recall(3, transferee);
        shards.setNextCount(7);
        if (level.includes(FormatLevel.LEVEL_8)) {
            shards.setFailures(owner, AllTags.FAILURES);
        }
        return shards;
    }

    /** Members that are still present are stored in a shorter form than the others. */
    private void addHistory(List<Member> present) {
        List<Member> joined =
                List.of(present.getFirst().forHistory(), member(agent()).forHistory());
        List<ViewChange.Left> left = List.of(new ViewChange.Left(member(agent()).forHistory(), LeaveReason.EVICTED));
        List<Member> amended = level.includes(FormatLevel.LEVEL_2)
                ? List.of(
                        present.get(3).forHistory(),
                        member(agent())
                                .withEligibility(new LeadEligibility(false, true, next()))
                                .forHistory())
                : List.of();
        ViewChange.Details news = level.includes(FormatLevel.LEVEL_8)
                ? new ViewChange.Details(
                        false,
                        Map.of(
                                amended.get(0).incarnation(),
                                MemberChangeType.DRAINED,
                                amended.get(1).incarnation(),
                                MemberChangeType.NOT_READY))
                : ViewChange.Details.UNKNOWN;
        state.history().add(new ViewChange(next(), GROUP, next(), Optional.of("leader"), joined, left, amended, news));
        state.history()
                .add(new ViewChange(
                        next(),
                        GROUP,
                        next(),
                        Optional.empty(),
                        List.of(),
                        left,
                        List.of(),
                        ViewChange.Details.UNKNOWN));
    }

    private void addRemovals() {
        addRemoval(LeaveReason.CRASHED, Optional.of(new UUID(next(), next())), AllTags.EVIDENCE);
        // the rules recognize these by their text
        addRemoval(LeaveReason.EVICTED, Optional.empty(), BackupRestore.RESTORED);
        addRemoval(LeaveReason.EVICTED, Optional.empty(), RecoveryRule.UNPROVEN);
        if (level.includes(FormatLevel.LEVEL_3)) {
            addRemoval(LeaveReason.EVICTED, Optional.empty(), RecoveryRule.LEASE_OVER);
        }
        if (level.includes(FormatLevel.LEVEL_8)) {
            addRemoval(LeaveReason.LEFT, Optional.empty(), Evidence.of(new CommandResult(7, next())));
        }
    }

    private void addRemoval(LeaveReason reason, Optional<UUID> instance, Evidence evidence) {
        state.removalRecords()
                .add(new RemovalRecord(
                        GROUP, "m-" + next(), next(), next(), reason, "node-0", "node-3", next(), instance, evidence));
    }

    private void addResults() {
        state.batchResults()
                .restore(
                        next(),
                        next(),
                        Map.of((long) next(), List.of(new Result.Left(next(), next()), new Result.Done())));
        state.requestResults()
                .put(new CommandRequest.IdempotencyKey(next(), next(), next()), new Result.Written(next(), true));
    }

    /** The store also holds kept members, kept drains, and the wait after a restore. */
    private void addKeys() {
        state.store().restore("shop/key", new KvEntry(new byte[] {0, 1, -1}, next()));
        RestoreLeaseWait.begin(state.store(), state.recoveryEpoch(), next());
        keep(member(spec(HeartbeatMode.TCP)));
        if (level.includes(FormatLevel.LEVEL_4)) {
            keep(member(spec(HeartbeatMode.TCP))
                    .withEligibility(new LeadEligibility(true, false, LeadEligibility.NEVER)));
            keep(member(spec(HeartbeatMode.TCP)).withEligibility(LeadEligibility.NOT_READY));
        }
        if (level.includes(FormatLevel.LEVEL_8)) {
            var _ = state.tables()
                    .drains()
                    .apply(new Command.Amend(
                            GROUP, "drained", OptionalLong.empty(), List.of(new Command.Amendment.KeepsDrain())));
        }
    }

    private void keep(Member member) {
        state.tables().kept().keep(GROUP, member.spec(), true);
        state.tables().kept().saveChanges(GROUP, member);
    }

    private void addTerms() {
        TermTable terms = state.tables().groups().terms();
        terms.add(
                GROUP,
                new LeaderTerm(
                        "former",
                        next(),
                        next(),
                        next(),
                        next(),
                        new LeaderTerm.End(next(), next(), MemberChangeType.HANDED_OVER)));
        terms.add(GROUP, new LeaderTerm("present", next(), next(), next(), next(), null));
    }
}
