package io.groupmembership.membership.state;

import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.Result.Refusal;
import io.groupmembership.protocol.NamespaceLimit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;

/**
 * How much each namespace uses, and whether it may use more. Each change is counted when it happens, in constant time.
 * Snapshots don't have the counts: they follow from the groups and keys.
 *
 * <p>The rule: a limit refuses only what would add to the amount that it limits. So a namespace above a lowered limit
 * keeps what it has, and can shrink.
 */
final class NamespaceTable {
    /**
     * What a namespace, a group or a key uses.
     *
     * @param allGroups with the blank ones, which no limit counts
     * @param heartbeatParts in the unit of {@link SeatLoad}
     */
    record Use(long keyBytes, long allGroups, long groups, long members, long shards, long heartbeatParts) {
        static final Use NONE = new Use(0, 0, 0, 0, 0, 0);

        static Use ofKeys(long bytes) {
            return new Use(bytes, 0, 0, 0, 0, 0);
        }

        private Use replacing(Use before, Use after) {
            return new Use(
                    keyBytes - before.keyBytes + after.keyBytes,
                    allGroups - before.allGroups + after.allGroups,
                    groups - before.groups + after.groups,
                    members - before.members + after.members,
                    shards - before.shards + after.shards,
                    heartbeatParts - before.heartbeatParts + after.heartbeatParts);
        }

        private long of(NamespaceLimit limit) {
            return switch (limit) {
                case KEY_BYTES -> keyBytes;
                case GROUPS -> groups;
                case MEMBERS -> members;
                case SHARDS -> shards;
                case HEARTBEATS -> heartbeatParts;
            };
        }
    }

    private final Map<String, Use> uses = new HashMap<>();
    private final TreeSet<String> names = new TreeSet<>();
    private final LimitTable limits = new LimitTable();

    LimitTable limits() {
        return limits;
    }

    /** Counts the change of one group or key. */
    void count(String namespace, Use before, Use after) {
        Use sum = uses.getOrDefault(namespace, Use.NONE).replacing(before, after);
        if (sum.equals(Use.NONE)) {
            uses.remove(namespace);
            names.remove(namespace);
        } else if (uses.put(namespace, sum) == null) {
            names.add(namespace);
        }
    }

    /** Whether it has a key or a group, even a blank one. */
    boolean has(String namespace) {
        return uses.containsKey(namespace);
    }

    int size() {
        return uses.size();
    }

    List<String> namesAfter(String after, int most) {
        return names.tailSet(after, false).stream().limit(most).toList();
    }

    long used(String namespace, NamespaceLimit limit) {
        return whole(limit, uses.getOrDefault(namespace, Use.NONE).of(limit));
    }

    /** @param more in the unit of {@link Use} */
    Optional<Result> refusalOf(String namespace, NamespaceLimit limit, long more) {
        OptionalLong max = more > 0 ? limits.of(namespace, limit) : OptionalLong.empty();
        return max.isPresent()
                        && whole(limit, uses.getOrDefault(namespace, Use.NONE).of(limit) + more) > max.getAsLong()
                ? Optional.of(new Result.Refused(refusal(limit), max.getAsLong()))
                : Optional.empty();
    }

    /** The refusal that another member with this policy would get for three seats. */
    Optional<Result> refusalOfSeats(String namespace, GroupPolicy policy) {
        return refusalOf(namespace, NamespaceLimit.HEARTBEATS, SeatLoad.partsOfMember(policy));
    }

    private static long whole(NamespaceLimit limit, long amount) {
        return limit == NamespaceLimit.HEARTBEATS ? Math.ceilDiv(amount, SeatLoad.PARTS) : amount;
    }

    private static Refusal refusal(NamespaceLimit limit) {
        return switch (limit) {
            case KEY_BYTES -> Refusal.NAMESPACE_KEY_BYTES;
            case GROUPS -> Refusal.NAMESPACE_GROUPS;
            case MEMBERS -> Refusal.NAMESPACE_MEMBERS;
            case SHARDS -> Refusal.NAMESPACE_SHARDS;
            case HEARTBEATS -> Refusal.NAMESPACE_HEARTBEATS;
        };
    }
}
