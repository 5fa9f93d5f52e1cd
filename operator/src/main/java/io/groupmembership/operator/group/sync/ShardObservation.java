package io.groupmembership.operator.group.sync;

import io.groupmembership.crds.Conditions.Finding;
import io.groupmembership.crds.Conditions.Status;
import io.groupmembership.crds.GroupStatus;
import io.groupmembership.crds.ShardsStatus;
import io.groupmembership.protocol.api.ShardTable;
import java.util.Map;
import java.util.Optional;

/**
 * What the nodes say about a group's shards.
 *
 * @param wanted the count in the group's object
 * @param status empty if they did not say
 * @param owned how many shards each owner has, by incarnation; empty if they did not say
 */
public record ShardObservation(
        int wanted, Optional<ShardsStatus> status, Optional<Map<Long, Integer>> owned, Finding finding) {
    static ShardObservation of(int wanted, ShardTable table, Optional<Map<Long, Integer>> owned) {
        ShardTable.ShardProblem problem = table.problem();
        return new ShardObservation(
                wanted,
                Optional.of(new ShardsStatus(
                        table.count(),
                        table.owned(),
                        table.moving(),
                        table.takers(),
                        table.least(),
                        table.most(),
                        table.owned() + "/" + table.count())),
                owned,
                problem == null
                        ? new Finding(GroupStatus.SHARDS_OWNED, Status.TRUE, "AllOwned", "every shard has an owner")
                        : new Finding(GroupStatus.SHARDS_OWNED, Status.FALSE, problem.reason(), problem.detail()));
    }

    static ShardObservation failed(int wanted, String message) {
        return new ShardObservation(
                wanted,
                Optional.empty(),
                Optional.empty(),
                new Finding(GroupStatus.SHARDS_OWNED, Status.UNKNOWN, "NotApplied", message));
    }
}
