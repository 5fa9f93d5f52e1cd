package io.groupmembership.membership.state;

import io.groupmembership.membership.Member;
import io.groupmembership.membership.ShardMap;
import io.groupmembership.membership.ShardSummary;
import io.groupmembership.membership.format.ShardCodec;
import io.groupmembership.membership.wire.WireReader;
import io.groupmembership.membership.wire.WireWriter;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.api.ShardFailure;
import io.groupmembership.protocol.lease.Grant;
import io.groupmembership.protocol.lease.ShardList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * The shards of one group, and the members that take them. Members are named by incarnation, and 0 stands for none.
 * Each owner's shards form a linked list, so that no change scans the table.
 */
final class ShardState {
    private static final int END = -1;

    /** A member that takes shards, or still has some. */
    private static final class Taker {
        private int capacity;
        private int held;
        private int first = END;
        private List<ShardFailure> failures = List.of();
    }

    private final TreeMap<Long, Taker> takers = new TreeMap<>();
    private long[] owners = {};
    private long[] tokens = {};
    private long[] transferees = {};
    private int[] next = {};
    private int[] previous = {};
    private int nextCount;
    private int owned;
    private int recalledCount;
    private long failures;
    private long movedAtMillis;

    /** The members whose lists the current command has changed. */
    private final Set<Long> changed = new HashSet<>();

    int count() {
        return owners.length;
    }

    int nextCount() {
        return nextCount;
    }

    /**
     * Returns whether the number of shards is about to change. Another count maps keys to other shards, so all shards
     * are recalled meanwhile, and none is granted.
     */
    boolean isResizing() {
        return nextCount != count();
    }

    boolean isBlank() {
        return nextCount == 0 && takers.isEmpty();
    }

    long owner(int shard) {
        return owners[shard];
    }

    long transferee(int shard) {
        return transferees[shard];
    }

    boolean isCurrent(Grant grant) {
        return grant.shard() < count() && owners[grant.shard()] != 0 && tokens[grant.shard()] == grant.token();
    }

    boolean hasRoom(long incarnation) {
        Taker taker = takers.get(incarnation);
        return taker != null && taker.held < taker.capacity;
    }

    int capacity(long incarnation) {
        Taker taker = takers.get(incarnation);
        return taker == null ? 0 : taker.capacity;
    }

    long failures() {
        return failures;
    }

    // ---- changes

    void setNextCount(int count) {
        nextCount = count;
        changed.addAll(takers.keySet());
    }

    void setCapacity(long incarnation, int capacity) {
        takers.computeIfAbsent(incarnation, _ -> new Taker()).capacity = capacity;
        touch(incarnation);
    }

    /** Replaces a member's failures, unless it is not a taker. Call this after {@link #setCapacity}. */
    void setFailures(long incarnation, List<ShardFailure> latest) {
        Taker taker = takers.get(incarnation);
        if (taker != null) {
            failures += latest.size() - taker.failures.size();
            taker.failures = latest;
        }
    }

    /** Gives a shard to a member. The shard must be free, and the member must be a taker. */
    void grant(int shard, long incarnation, long token) {
        Taker taker = Objects.requireNonNull(takers.get(incarnation));
        owners[shard] = incarnation;
        tokens[shard] = token;
        previous[shard] = END;
        next[shard] = taker.first;
        if (taker.first != END) {
            previous[taker.first] = shard;
        }
        taker.first = shard;
        taker.held++;
        owned++;
        changed.add(incarnation);
    }

    void recall(int shard, long transferee) {
        recalledCount += transferees[shard] == 0 ? 1 : 0;
        transferees[shard] = transferee;
        changed.add(owners[shard]);
    }

    void free(int shard) {
        long owner = owners[shard];
        Taker taker = Objects.requireNonNull(takers.get(owner));
        if (previous[shard] == END) {
            taker.first = next[shard];
        } else {
            next[previous[shard]] = next[shard];
        }
        if (next[shard] != END) {
            previous[next[shard]] = previous[shard];
        }
        recalledCount -= transferees[shard] == 0 ? 0 : 1;
        owners[shard] = 0;
        transferees[shard] = 0;
        taker.held--;
        owned--;
        touch(owner);
    }

    /**
     * Frees the shards of a member that has left. It grants none, because the same command may remove their
     * transferees.
     */
    void remove(long incarnation) {
        Taker taker = takers.get(incarnation);
        if (taker != null) {
            setCapacity(incarnation, 0);
            while (taker.first != END) {
                free(taker.first);
            }
        }
    }

    private void touch(long incarnation) {
        Taker taker = takers.get(incarnation);
        if (taker != null && taker.capacity == 0 && taker.held == 0) {
            failures -= taker.failures.size();
            takers.remove(incarnation);
        }
        changed.add(incarnation);
    }

    /**
     * Applies a pending resize once all shards are free. Call this at the end of a command. Returns the members whose
     * lists have changed.
     */
    Set<Long> finishChanges(long atMillis) {
        if (isResizing() && owned == 0) {
            allocate(nextCount);
            changed.addAll(takers.keySet());
        }
        movedAtMillis = changed.isEmpty() ? movedAtMillis : atMillis;
        Set<Long> all = Set.copyOf(changed);
        changed.clear();
        return all;
    }

    private void allocate(int count) {
        owners = new long[count];
        tokens = new long[count];
        transferees = new long[count];
        next = new int[count];
        previous = new int[count];
    }

    // ---- reading

    ShardList listOf(long incarnation, long position) {
        Taker taker = takers.getOrDefault(incarnation, new Taker());
        List<Grant> kept = new ArrayList<>();
        List<Grant> recalled = new ArrayList<>();
        for (int shard = taker.first; shard != END; shard = next[shard]) {
            (transferees[shard] != 0 || isResizing() ? recalled : kept).add(new Grant(shard, tokens[shard]));
        }
        kept.sort(Comparator.comparingInt(Grant::shard));
        recalled.sort(Comparator.comparingInt(Grant::shard));
        return new ShardList(position, count(), taker.capacity, kept, recalled, taker.failures);
    }

    ShardSummary summary(GroupState group) {
        List<ShardSummary.Taker> all = new ArrayList<>(takers.size());
        takers.forEach((incarnation, taker) -> {
            Member member = group.members().byIncarnation(incarnation).orElseThrow();
            all.add(new ShardSummary.Taker(
                    member,
                    member.mayGetShards() && !member.isTerminating() ? taker.capacity : 0,
                    taker.held,
                    taker.failures,
                    taker.failures.stream()
                            .filter(one -> one.shard() < count() && owners[one.shard()] == incarnation)
                            .toList()));
        });
        return new ShardSummary(
                count(),
                nextCount,
                owned,
                isResizing() ? owned : recalledCount,
                all,
                movedAtMillis,
                group.policy().singleSeatFallback().leaseMillis());
    }

    ShardMap map(GroupState group) {
        return new ShardMap(summary(group), owners.clone(), transferees.clone());
    }

    // ---- for the snapshot

    void write(WireWriter out, boolean withFailures) {
        out.putSize(count()).putSize(nextCount).putLong(movedAtMillis).putSize(takers.size());
        takers.forEach((incarnation, taker) -> {
            out.putLong(incarnation).putSize(taker.capacity);
            if (withFailures) {
                ShardCodec.writeFailures(out, taker.failures);
            }
        });
        for (int shard = 0; shard < count(); shard++) {
            out.putBoolean(owners[shard] != 0);
            if (owners[shard] != 0) {
                out.putLong(owners[shard]).putLong(tokens[shard]).putLong(transferees[shard]);
            }
        }
    }

    static ShardState read(WireReader in, boolean withFailures) {
        ShardState state = new ShardState();
        state.allocate(in.getSize(Limits.SHARDS));
        state.nextCount = in.getSize(Limits.SHARDS);
        state.movedAtMillis = in.getLong();
        for (int left = in.getSize(Limits.MAX_MEMBERS); left > 0; left--) {
            Taker taker = new Taker();
            state.takers.put(in.getLong(), taker);
            taker.capacity = in.getSize(Limits.SHARDS);
            taker.failures = withFailures ? ShardCodec.readFailures(in) : List.of();
            state.failures += taker.failures.size();
        }
        for (int shard = 0; shard < state.count(); shard++) {
            if (in.getBoolean()) {
                state.grant(shard, in.getLong(), in.getLong());
                long transferee = in.getLong();
                if (transferee != 0) {
                    state.recall(shard, transferee);
                }
            }
        }
        state.changed.clear();
        return state;
    }
}
