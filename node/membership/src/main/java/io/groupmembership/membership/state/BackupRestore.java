package io.groupmembership.membership.state;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.MemberChangeType;
import io.groupmembership.membership.RemovalRecord;
import io.groupmembership.protocol.cluster.RestoreClock;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Creates the initial state of a new cluster from a backup.
 *
 * <p>Groups with their policies, shard counts and view numbers, values, limits, removal records and past leaders are
 * kept. Members are not: their leases were granted by nodes of the old cluster, and their keys are derived from its
 * secrets. Each gets a removal record that says that it must join again; kept members do so by themselves, with their
 * changes. The recovery epoch is a later one, so all further numbers are larger than any that the old cluster used
 * after the backup; watchers start over, and values have new versions.
 */
public final class BackupRestore {
    /** Stands for a node in these removal records, because no node committed the removals. */
    public static final String COMMITTED_BY = "restore";

    static final Evidence RESTORED = new Evidence(
            -1,
            List.of(new Evidence.Probe("restore", "backup", "a new cluster began from a backup: join again")),
            Map.of());

    private BackupRestore() {}

    /**
     * Returns the state of the new cluster; equal arguments give equal states. Don't use the backup's state afterwards.
     *
     * @param clusterId the id of the new cluster
     * @param recoveryEpoch the epoch of the new cluster
     * @param atMillis the time at which the new cluster was created; see {@link RestoreClock}
     * @throws IllegalArgumentException if the epoch is not a later one, or the cluster is the same
     */
    public static MembershipState of(MembershipState backup, UUID clusterId, long recoveryEpoch, long atMillis) {
        if (clusterId.equals(backup.clusterId())) {
            throw new IllegalArgumentException("the new cluster must have another id than " + clusterId);
        }
        if (recoveryEpoch <= backup.recoveryEpoch() || recoveryEpoch > Command.Recover.MAX_EPOCH) {
            throw new IllegalArgumentException("the recovery epoch must be " + (backup.recoveryEpoch() + 1) + " to "
                    + Command.Recover.MAX_EPOCH + ", not " + recoveryEpoch);
        }
        long firstCount = RestoreClock.firstCount(recoveryEpoch, atMillis);
        EpochSequence sequence = new EpochSequence(recoveryEpoch, Math.max(backup.joinCounter(), firstCount));
        long floor = sequence.of(firstCount);
        KvStore store = new KvStore(backup.store().lastVersion());
        backup.store().all().forEach(store::restore);
        store.raiseVersions(floor);
        RestoreLeaseWait.begin(store, recoveryEpoch, backup.longestHeldLeaseMillis());
        MembershipState state = new MembershipState(
                clusterId,
                recoveryEpoch,
                sequence.joins(),
                Math.max(backup.viewFloor(), floor),
                backup.appliedIndex(),
                new NodeTable(),
                new ChangeHistory(sequence.of(backup.appliedIndex())),
                store,
                MembershipState.Rules.DEFAULT);
        state.raiseLevel(backup.level());
        // restore the limits as unmanaged, because the new cluster may have no manager that could change them
        state.tables()
                .namespaces()
                .limits()
                .set(new Command.PutLimits(
                        false, backup.tables().namespaces().limits().settings()));
        backup.removalRecords().all().forEach(state.removalRecords()::add);
        for (GroupState group : backup.groupStates()) {
            GroupState restored = withoutMembers(group, floor, backup, atMillis);
            state.restore(restored);
            TermTable terms = state.tables().groups().terms();
            backup.terms(group.key()).forEach(term -> terms.add(group.key(), term));
            terms.end(restored, MemberChangeType.RESTORED);
            for (Member member : group.members().toArray()) {
                state.removalRecords().add(removal(group.key(), member, state, backup, atMillis));
                state.tables().kept().saveChanges(group.key(), member);
            }
        }
        backup.requestResults().forgetUnproven(-1);
        backup.requestResults()
                .all()
                .forEach(stored -> state.requestResults()
                        .put(
                                new CommandRequest.IdempotencyKey(
                                        stored.getKey().high(),
                                        stored.getKey().low(),
                                        stored.getValue().fingerprint()),
                                stored.getValue().result()));
        return state;
    }

    private static GroupState withoutMembers(GroupState before, long floor, MembershipState backup, long atMillis) {
        GroupState group =
                new GroupState(before.key(), before.view(), before.changedAtMillis(), before.changedAtIndex());
        group.setOwnPolicy(before.ownPolicy());
        group.setLeadNeedsLease(before.leadNeedsLease());
        ShardState shards = before.shards();
        if (shards != null && shards.nextCount() > 0) {
            group.shardsOrNew().setNextCount(shards.nextCount());
            group.shardsOrNew().finishChanges(atMillis);
        }
        group.raiseView(floor);
        if (before.members().size() > 0) {
            group.advanceView(atMillis, backup.appliedIndex());
        }
        return group;
    }

    private static RemovalRecord removal(
            GroupKey group, Member member, MembershipState state, MembershipState backup, long atMillis) {
        return new RemovalRecord(
                group,
                member.memberId(),
                member.incarnation(),
                state.viewNumber(group),
                LeaveReason.EVICTED,
                backup.nodeIdOf(member.monitorSlot()),
                COMMITTED_BY,
                atMillis,
                member.spec().instance(),
                RESTORED);
    }
}
