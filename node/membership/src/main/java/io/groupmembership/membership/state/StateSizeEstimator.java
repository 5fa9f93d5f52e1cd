package io.groupmembership.membership.state;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.StateSize;
import io.groupmembership.membership.kv.KvEntry;
import java.util.Optional;

/**
 * Estimates the memory and disk that groups, members, shards and keys take, erring on the high side. Histories and
 * results are left out: they have bounds of their own.
 *
 * <p>No rule of the log reads these figures, so a release may change them.
 *
 * @param nodes the size of the cluster. Each node of its smallest majority must be able to monitor its share
 */
public record StateSizeEstimator(MembershipState state, int nodes) {
    private static final StateSize GROUP = new StateSize(1_024, 192);
    private static final StateSize NAMESPACE = new StateSize(256, 0);
    private static final StateSize SHARD = new StateSize(32, 24);

    /** The size of a member without its spec, but with its entry among the takers of shards. */
    private static final StateSize MEMBER = new StateSize(192, 64);

    /** What a node needs for a member that it monitors. */
    private static final int MONITORED_BYTES = 1_600;

    /** The memory overhead of a key, beyond what the store's own limit counts. */
    private static final int KEY_BYTES = 40;

    /** Returns whether the command can make the state larger. Leaves, removals, deletions and handovers can't. */
    public static boolean mayGrow(Command command) {
        return switch (command) {
            case Command.Join _, Command.Rejoin _, Command.KvPut _ -> true;
            case Command.IfLeader conditional -> mayGrow(conditional.write());
            case Command.IfOwner conditional -> mayGrow(conditional.write());
            case Command.PutShards put -> put.count() > 0;
            case Command.Amend amend ->
                amend.amendments().stream().anyMatch(Command.Amendment.Described.class::isInstance);
            default -> false;
        };
    }

    /** Returns the size of the whole state, in time proportional to the number of groups. */
    public StateSize size() {
        long specBytes = 0;
        for (GroupState group : state.groupStates()) {
            specBytes += group.members().specBytes();
        }
        return times(GROUP, state.groupCount())
                .plus(times(NAMESPACE, state.tables().namespaces().size()))
                .plus(times(SHARD, shards() + shardFailures()))
                .plus(members(state.memberCount(), specBytes))
                .plus(keys(state.store().size(), storeBytes()));
    }

    /** Returns the bytes that count against the limit of the key-value store. */
    public long storeBytes() {
        return state.store().bytes();
    }

    /** Returns the groups that count against the cluster's limit: blank ones make room for others. */
    public long groups() {
        return state.tables().groups().all().stream()
                .filter(group -> !group.isBlank())
                .count();
    }

    private long shardFailures() {
        long failures = 0;
        for (GroupState group : state.groupStates()) {
            ShardState shards = group.shards();
            failures += shards == null ? 0 : shards.failures();
        }
        return failures;
    }

    /** Returns the shards that count against the cluster's limit. */
    public long shards() {
        long shards = 0;
        for (GroupState group : state.groupStates()) {
            shards += group.shardCount();
        }
        return shards;
    }

    /** Returns the heartbeats a second of all members with three seats. */
    public long seatHeartbeats() {
        return state.tables().groups().seatLoad().heartbeats();
    }

    /** Returns the maximum that a request would add to the state, which is nothing for a retry. */
    public StateSize growth(CommandRequest request) {
        return request.idempotencyKey().flatMap(state.requestResults()::find).isPresent()
                ? StateSize.ZERO
                : growth(request.command());
    }

    private StateSize growth(Command command) {
        return switch (command) {
            case Command.Join join ->
                join.joiners().stream()
                        .map(joiner -> growth(join.group(), joiner))
                        .reduce(ifNew(join.group()), StateSize::plus);
            case Command.Rejoin rejoin ->
                state.tables()
                        .kept()
                        .find(rejoin.group(), rejoin.probed())
                        .map(kept -> members(1, kept.spec().packedBytes()))
                        .orElse(StateSize.ZERO);
            case Command.KvPut put ->
                // a full store or namespace refuses the write itself, with its own error
                state.store().hasRoom(put.key(), put.value()) ? growth(put.key(), put.value().length) : StateSize.ZERO;
            case Command.IfLeader conditional -> growth(conditional.write());
            case Command.IfOwner conditional -> growth(conditional.write());
            case Command.PutShards put ->
                times(SHARD, put.count())
                        .excessOver(times(
                                SHARD,
                                state.tables()
                                        .groups()
                                        .find(put.group())
                                        .map(GroupState::shardCount)
                                        .orElse(0)));
            case Command.Amend amend
            when amend.keepsDrain() -> growth(DrainTable.key(amend.group(), amend.memberId()), 0);
            case Command.Amend amend ->
                state.member(amend.group(), amend.memberId())
                        .map(member -> growth(member.spec(), amend))
                        .orElse(StateSize.ZERO);
            default -> StateSize.ZERO;
        };
    }

    private StateSize ifNew(GroupKey group) {
        return state.tables().groups().get(group) == null ? GROUP.plus(ifNew(group.namespace())) : StateSize.ZERO;
    }

    private StateSize ifNew(String namespace) {
        return state.tables().namespaces().has(namespace) ? StateSize.ZERO : NAMESPACE;
    }

    private StateSize growth(GroupKey key, Command.Joiner joiner) {
        MemberSpec spec = joiner.spec();
        GroupState group = state.tables().groups().get(key);
        Member current = group == null ? null : group.members().findSameId(spec);
        StateSize kept =
                joiner.keep() ? growth(KeptMemberTable.key(key, spec.memberId()), spec.packedBytes()) : StateSize.ZERO;
        if (current == null) {
            return kept.plus(members(1, spec.packedBytes()));
        }
        // a successor waits beside a member with a lease
        boolean waits = current.hasLease() && !current.spec().instance().equals(spec.instance());
        int replaced =
                waits ? MemberTable.successorBytes(current) : current.spec().packedBytes();
        return kept.plus(members(0, Math.max(0, spec.packedBytes() - replaced)));
    }

    private StateSize growth(MemberSpec spec, Command.Amend amend) {
        int bytes = spec.packedBytes();
        for (Command.Amendment amendment : amend.amendments()) {
            if (amendment instanceof Command.Amendment.Described(var metadata)) {
                bytes = spec.withMetadata(metadata).packedBytes();
            }
        }
        return members(0, Math.max(0, bytes - spec.packedBytes()));
    }

    private StateSize growth(String key, int valueBytes) {
        Optional<KvEntry> before = state.kv(key);
        return before.isEmpty()
                ? keys(1, KvStore.size(key, valueBytes))
                        .plus(KvStore.namespaceOf(key).map(this::ifNew).orElse(StateSize.ZERO))
                : keys(0, Math.max(0, valueBytes - before.get().value().length));
    }

    private StateSize members(long count, long specBytes) {
        // a monitor has up to a quarter more than its fair share
        int monitored = Math.min(MONITORED_BYTES, MONITORED_BYTES * 5 / 4 / (nodes / 2 + 1));
        return times(MEMBER, count).plus(new StateSize(count * monitored + specBytes, specBytes));
    }

    /**
     * Returns the size of keys. It adds a seventh, because a heap region has the size of eight of the largest values,
     * but holds only seven.
     */
    private static StateSize keys(long count, long bytes) {
        return new StateSize(count * KEY_BYTES + bytes * 8 / 7, bytes);
    }

    private static StateSize times(StateSize one, long count) {
        return new StateSize(one.memoryBytes() * count, one.diskBytes() * count);
    }
}
