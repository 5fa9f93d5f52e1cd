package io.groupmembership.node.plans;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.ShardMap;
import io.groupmembership.membership.shards.ShardPlanner;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.raft.RaftNode;
import io.groupmembership.node.recent.AvailabilityTracker;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Assigns and rebalances the shards of each group, by proposing the moves of its {@link ShardPlanner}. */
public final class ShardPlannerLoop extends PlannerLoop<ShardPlanner> {
    public ShardPlannerLoop(RaftNode raft, AvailabilityTracker tracker) {
        super(raft, tracker, "shard-planner");
    }

    @Override
    public void onShardsChanged(GroupKey group, Set<Long> incarnations) {
        markChanged(group);
    }

    @Override
    List<GroupKey> groupsIn(MembershipState state) {
        return state.shardedGroups();
    }

    @Override
    boolean isDue(ShardPlanner planner) {
        return planner.isDue(System.nanoTime());
    }

    @Override
    Optional<CompletableFuture<Result>> plan(GroupKey group, long leadingTerm) {
        Optional<ShardMap> shards = raft.read(state -> state.shards(group));
        if (shards.isEmpty()) {
            planners.remove(group);
        }
        return shards.map(map -> planners.computeIfAbsent(group, _ -> new ShardPlanner(newTransfereeCheck(group)))
                        .plan(map, System.nanoTime()))
                .filter(moves -> !moves.isEmpty())
                .map(moves -> raft.submitInTerm(leadingTerm, new Command.MoveShards(group, moves)));
    }
}
