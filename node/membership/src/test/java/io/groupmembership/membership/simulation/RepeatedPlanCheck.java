package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LogEntry;
import io.groupmembership.membership.ShardMap;
import io.groupmembership.membership.state.MembershipState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Fails if a leader keeps making the same plan for the same shards, although applying it changes nothing. */
final class RepeatedPlanCheck {
    /** Fewer can happen if another command undoes the plan, or if a late copy of an earlier one is applied. */
    private static final int MAX_REPEATS = 2;

    private record Planned(Command.MoveShards plan, List<List<Long>> shards, int repeats, boolean applied) {}

    private final Map<GroupKey, Planned> latest = new HashMap<>();

    private static List<List<Long>> ownersAndHeirs(ShardMap map) {
        return IntStream.range(0, map.summary().count())
                .mapToObj(shard -> List.of(map.owner(shard), map.transferee(shard)))
                .toList();
    }

    void onPlanned(Command.MoveShards plan, ShardMap map) {
        List<List<Long>> shards = ownersAndHeirs(map);
        Planned before = latest.get(plan.group());
        int repeats =
                before != null && before.plan().equals(plan) && before.shards().equals(shards)
                        ? before.repeats() + (before.applied() ? 1 : 0)
                        : 0;
        if (repeats > MAX_REPEATS) {
            throw new Violation("no effect: " + plan + " is planned again and again");
        }
        latest.put(plan.group(), new Planned(plan, shards, repeats, false));
    }

    /** @param state after the entry */
    void onApplied(LogEntry entry, MembershipState state) {
        latest.entrySet()
                .removeIf(last -> !ownersAndHeirs(state.shards(last.getKey()).orElse(ShardMap.NONE))
                        .equals(last.getValue().shards()));
        latest.replaceAll((_, last) -> entry.batch().requests().stream()
                        .anyMatch(request -> request.command().equals(last.plan()))
                ? new Planned(last.plan(), last.shards(), last.repeats(), true)
                : last);
    }
}
