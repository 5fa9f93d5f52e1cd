package io.groupmembership.membership.shards;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.ShardMap;
import io.groupmembership.membership.ShardSummary;
import io.groupmembership.membership.availability.TransfereeCheck;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Plans the moves of one group's shards, on the Raft leader.
 *
 * <p>A new taker is a <em>spare</em> for 15 s: it gets shards that need an owner, but none for balance. In a roll-out
 * it is therefore still empty when an old member goes, and inherits exactly its share. If all takers are that new, as
 * in a cold start, none is a spare.
 *
 * <p>A taker that {@link TransfereeCheck} finds unavailable keeps its shards, and gets no more. While an owner that
 * its monitor has reported holds a recalled shard, no shard is recalled for balance: the fault may affect other owners
 * too, and each further recall would stop a shard that can't start elsewhere.
 *
 * <p>If a plan is the same as the last one, that one had no effect. It is retried only after a second, so that it can't
 * flood the log. Not thread-safe.
 */
public class ShardPlanner {
    static final long SPARE_NANOS = 15_000_000_000L;
    private static final long RETRY_NANOS = 1_000_000_000;

    private final TransfereeCheck transferees;

    /** Since when each member can get shards, by incarnation. */
    private Map<Long, Long> sinceNanos = Map.of();

    private OptionalLong dueNanos = OptionalLong.empty();
    private List<Command.ShardMove> lastMoves = List.of();

    public ShardPlanner(TransfereeCheck transferees) {
        this.transferees = transferees;
    }

    /** Returns the moves to propose now, if any. Call this after each change, and when it {@link #isDue}. */
    public List<Command.ShardMove> plan(ShardMap map, long nowNanos) {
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
        Set<Long> exempt =
                hasBlockedRecall(map) ? sinceNanos.keySet() : spares.size() == takers.size() ? Set.of() : spares;
        Function<Set<Long>, List<Command.ShardMove>> planWithout = unavailable ->
                takers.isEmpty() || map.summary().count() != map.summary().nextCount()
                        ? List.of()
                        : new MovePlan(map, takers, unavailable).moves(exempt);
        List<Command.ShardMove> moves = planWithout.apply(Set.of());
        // the transferee of a recalled shard may fail while the owner is stopping
        boolean isAtRest = moves.isEmpty() && map.summary().recalled() == 0;
        if (!isAtRest) {
            // this also probes transferees that are reported, because they may have recovered
            boolean _ = checkAll(
                    LongStream.concat(
                            transfereesOf(moves),
                            IntStream.range(0, map.summary().count()).mapToLong(map::transferee)),
                    takers,
                    nowNanos);
            Set<Long> unavailable = takers.stream()
                    .map(ShardSummary.Taker::member)
                    .filter(member -> transferees.isKnownUnavailable(member, nowNanos))
                    .map(Member::incarnation)
                    .collect(Collectors.toSet());
            moves = unavailable.isEmpty() ? moves : planWithout.apply(unavailable);
            if (!checkAll(transfereesOf(moves), takers, nowNanos)) {
                lastMoves = isDue(nowNanos) ? List.of() : lastMoves;
                dueNanos = OptionalLong.of(nowNanos + RETRY_NANOS);
                return List.of();
            }
        }
        transferees.onPlanned(nowNanos);
        if (!moves.isEmpty() && moves.equals(lastMoves) && !isDue(nowNanos)) {
            return List.of();
        }
        lastMoves = moves;
        dueNanos = isAtRest && spares.isEmpty() ? OptionalLong.empty() : OptionalLong.of(nowNanos + RETRY_NANOS);
        return moves;
    }

    /** Returns whether a silent or disconnected owner holds a recalled shard. */
    protected boolean hasBlockedRecall(ShardMap map) {
        if (map.summary().recalled() == 0) {
            return false;
        }
        Set<Long> reported = map.summary().takers().stream()
                .map(ShardSummary.Taker::member)
                .filter(transferees::isReported)
                .map(Member::incarnation)
                .collect(Collectors.toSet());
        return IntStream.range(0, map.summary().count())
                .anyMatch(shard -> map.transferee(shard) != 0 && reported.contains(map.owner(shard)));
    }

    private static LongStream transfereesOf(List<Command.ShardMove> moves) {
        return moves.stream().mapToLong(Command.ShardMove::transferee);
    }

    /**
     * Returns whether all these members are available. It does not stop at the first that is not, so that their probes
     * run in parallel.
     */
    private boolean checkAll(LongStream incarnations, List<ShardSummary.Taker> takers, long nowNanos) {
        Set<Long> wanted = incarnations.boxed().collect(Collectors.toSet());
        boolean all = true;
        for (ShardSummary.Taker taker : takers) {
            all &= !wanted.contains(taker.member().incarnation())
                    || transferees.check(taker.member(), nowNanos) == TransfereeCheck.Verdict.AVAILABLE;
        }
        return all;
    }

    /**
     * Returns whether it is time to plan again, because a proposal may have been lost, a spare's time may be over, or a
     * transferee may have failed or recovered.
     */
    public boolean isDue(long nowNanos) {
        return dueNanos.isPresent() && nowNanos - dueNanos.getAsLong() >= 0;
    }
}
