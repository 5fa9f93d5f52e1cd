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
 * <p>A limit refuses only what would add to the amount that it limits. So a namespace above a lowered limit keeps what
 * it has, and can shrink.
 */
final class NamespaceTable {
    /**
     * What a namespace, a group or a key uses.
     *
     * @param allGroups the number of groups including blank ones, which no limit counts
     * @param heartbeatParts the heartbeat rate, in the unit of {@link SeatHeartbeatBudget}
     */
    record Usage(long keyBytes, long allGroups, long groups, long members, long shards, long heartbeatParts) {
        static final Usage NONE = new Usage(0, 0, 0, 0, 0, 0);

        static Usage ofKeys(long bytes) {
            return new Usage(bytes, 0, 0, 0, 0, 0);
        }

        private Usage replacing(Usage before, Usage after) {
            return new Usage(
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

    private final Map<String, Usage> usages = new HashMap<>();
    private final TreeSet<String> names = new TreeSet<>();
    private final LimitTable limits = new LimitTable();

    LimitTable limits() {
        return limits;
    }

    /** Counts the change of one group or key. */
    void count(String namespace, Usage before, Usage after) {
        Usage sum = usages.getOrDefault(namespace, Usage.NONE).replacing(before, after);
        if (sum.equals(Usage.NONE)) {
            usages.remove(namespace);
            names.remove(namespace);
        } else if (usages.put(namespace, sum) == null) {
            names.add(namespace);
        }
    }

    /** Returns whether it has a key or a group, even a blank one. */
    boolean has(String namespace) {
        return usages.containsKey(namespace);
    }

    int size() {
        return usages.size();
    }

    List<String> namesAfter(String after, int max) {
        return names.tailSet(after, false).stream().limit(max).toList();
    }

    long used(String namespace, NamespaceLimit limit) {
        return toLimitUnit(limit, usages.getOrDefault(namespace, Usage.NONE).of(limit));
    }

    /**
     * Returns the refusal if using more would exceed the limit.
     *
     * @param more the additional amount, in the unit of {@link Usage}
     */
    Optional<Result> refusalOf(String namespace, NamespaceLimit limit, long more) {
        OptionalLong max = more > 0 ? limits.of(namespace, limit) : OptionalLong.empty();
        return max.isPresent()
                        && toLimitUnit(
                                        limit,
                                        usages.getOrDefault(namespace, Usage.NONE)
                                                        .of(limit)
                                                + more)
                                > max.getAsLong()
                ? Optional.of(new Result.Refused(refusal(limit), max.getAsLong()))
                : Optional.empty();
    }

    /** Returns the refusal if another member with three seats and this policy would exceed the heartbeat limit. */
    Optional<Result> refusalOfSeats(String namespace, GroupPolicy policy) {
        return refusalOf(namespace, NamespaceLimit.HEARTBEATS, SeatHeartbeatBudget.partsOfMember(policy));
    }

    private static long toLimitUnit(NamespaceLimit limit, long amount) {
        return limit == NamespaceLimit.HEARTBEATS ? Math.ceilDiv(amount, SeatHeartbeatBudget.PARTS) : amount;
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
