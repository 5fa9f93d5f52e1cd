package io.groupmembership.operator.group;

import io.groupmembership.crds.ShardsSpec;
import io.groupmembership.operator.group.WriteScheduler.Outcome;
import io.groupmembership.operator.group.WriteScheduler.Turn;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.protocol.api.ShardTable;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;

/**
 * Sends the number of shards in each {@code Group} object to the nodes, and reads how many are owned. It asks again and
 * again, because a change of shards is not a view. Shards that no object names stay as they are, so that deleting an object
 * does not stop all work.
 */
final class ShardWork implements WriteScheduler.Work<GroupKey> {
    private final MirroredCluster cluster;
    private final GroupObjects objects;
    private final NodeApi nodes;
    private final Consumer<GroupKey> statusChanged;
    private final ConcurrentMap<GroupKey, ShardsSeen> seen = new ConcurrentHashMap<>();
    private final ConcurrentMap<GroupKey, Owners> owners = new ConcurrentHashMap<>();

    /** The owners take far more bytes than the summary, so they are read only if that has changed, or they are old. */
    private record Owners(ShardTable summary, long readNanos, Optional<Map<Long, Integer>> owned) {
        static final Duration LIFE = Duration.ofSeconds(10);

        boolean holdFor(ShardTable now) {
            return summary.equals(now) && System.nanoTime() - readNanos < LIFE.toNanos();
        }
    }

    ShardWork(MirroredCluster cluster, GroupObjects objects, NodeApi nodes, Consumer<GroupKey> statusChanged) {
        this.cluster = cluster;
        this.objects = objects;
        this.nodes = nodes;
        this.statusChanged = statusChanged;
    }

    /** Empty until the nodes were asked about the object's present count. */
    Optional<ShardsSeen> seen(GroupObject object) {
        ShardsSpec spec = object.spec().shards();
        return Optional.ofNullable(seen.get(object.key()))
                .filter(last -> spec != null && last.wanted() == spec.count());
    }

    @Override
    public Turn decide(GroupKey key) {
        Optional<ShardsSpec> spec =
                objects.managed(key, cluster).map(object -> object.spec().shards());
        if (spec.isEmpty()) {
            seen.remove(key);
            owners.remove(key);
            return Turn.Nothing.AT_ALL;
        }
        return new Turn.Write(() -> {
            ShardsSeen now = sync(key, spec.get().count());
            if (!now.equals(seen.put(key, now))) {
                statusChanged.accept(key);
            }
            return Outcome.AGAIN;
        });
    }

    private ShardsSeen sync(GroupKey key, int wanted) throws InterruptedException {
        try {
            ShardTable table = nodes.shards(key);
            if (Objects.requireNonNullElse(table.nextCount(), table.count()) != wanted) {
                nodes.putShards(key, wanted);
                table = nodes.shards(key);
            }
            Owners known = owners.get(key);
            if (known == null || !known.holdFor(table)) {
                known = new Owners(table, System.nanoTime(), nodes.ownedShards(key));
                owners.put(key, known);
            }
            return ShardsSeen.of(wanted, table, known.owned());
        } catch (IOException e) {
            return ShardsSeen.failed(wanted, String.valueOf(e.getMessage()));
        }
    }
}
