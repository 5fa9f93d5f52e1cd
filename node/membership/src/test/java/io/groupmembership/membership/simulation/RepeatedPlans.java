package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Entry;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.ShardMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Fails if a leader keeps making the same plan for the same shards, although it has applied that plan. */
final class RepeatedPlans {
    /** Fewer can happen if another command undoes the plan, or if a late copy of an earlier one is applied. */
    private static final int MAX_REPEATS = 2;

    private record Planned(Command.MoveShards plan, List<List<Long>> shards, int repeats, boolean applied) {}

    private final Map<GroupKey, Planned> latest = new HashMap<>();

    void planned(Command.MoveShards plan, ShardMap map) {
        List<List<Long>> shards = IntStream.range(0, map.summary().count())
                .mapToObj(shard -> List.of(map.owner(shard), map.heir(shard)))
                .toList();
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

    void applied(Entry entry) {
        latest.replaceAll((_, last) -> entry.batch().requests().stream()
                        .anyMatch(request -> request.command().equals(last.plan()))
                ? new Planned(last.plan(), last.shards(), last.repeats(), true)
                : last);
    }
}
