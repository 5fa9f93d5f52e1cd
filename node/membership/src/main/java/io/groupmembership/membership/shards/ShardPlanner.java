package io.groupmembership.membership.shards;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.ShardMap;
import io.groupmembership.membership.ShardSummary;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Plans the moves of one group's shards, on the Raft leader.
 *
 * <p>A new taker is a <em>spare</em> for 15 s: it gets shards that need an owner, but none for balance. In a roll-out
 * it is therefore still empty when an old member goes, and inherits exactly its share. If all takers are that new, as in
 * a cold start, none is a spare.
 *
 * <p>If a plan is the same as the last one, that one had no effect. It is repeated only after a second, so that it
 * can't flood the log. Not thread-safe.
 */
public class ShardPlanner {
    static final long SPARE_NANOS = 15_000_000_000L;
    private static final long REPEAT_NANOS = 1_000_000_000;

    /** Since when each member can get shards, by incarnation. */
    private Map<Long, Long> sinceNanos = Map.of();

    private OptionalLong dueNanos = OptionalLong.empty();
    private List<Command.Move> lastMoves = List.of();

    /** Call this after each change, and when it {@link #isDue}. Returns nothing if the group is at rest. */
    public List<Command.Move> plan(ShardMap map, long nowNanos) {
        List<ShardSummary.Taker> takers = map.summary().takers().stream()
                .filter(taker -> taker.capacity() > 0)
                .toList();
        Map<Long, Long> before = sinceNanos;
        sinceNanos = takers.stream()
                .map(taker -> taker.member().incarnation())
                .collect(Collectors.toMap(taker -> taker, taker -> before.getOrDefault(taker, nowNanos)));
        Set<Long> spares = sinceNanos.entrySet().stream()
                .filter(taker -> nowNanos - taker.getValue() < SPARE_NANOS)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        List<Command.Move> moves =
                takers.isEmpty() || map.summary().count() != map.summary().nextCount()
                        ? List.of()
                        : new MovePlan(map, takers).moves(spares.size() == takers.size() ? Set.of() : spares);
        if (!moves.isEmpty() && moves.equals(lastMoves) && !isDue(nowNanos)) {
            return List.of();
        }
        lastMoves = moves;
        dueNanos =
                moves.isEmpty() && spares.isEmpty() ? OptionalLong.empty() : OptionalLong.of(nowNanos + REPEAT_NANOS);
        return moves;
    }

    /** Whether a proposal may have been lost, or a spare's time may be over. */
    public boolean isDue(long nowNanos) {
        return dueNanos.isPresent() && nowNanos - dueNanos.getAsLong() >= 0;
    }
}
