package io.groupmembership.operator.group.sync;

import io.groupmembership.crds.ShardsSpec;
import io.groupmembership.operator.group.cache.GroupObject;
import io.groupmembership.operator.group.cache.MirroredCluster;
import io.groupmembership.operator.group.cache.ObjectCache;
import io.groupmembership.operator.group.client.GroupApiClient;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.queue.WriteScheduler;
import io.groupmembership.operator.group.queue.WriteScheduler.Decision;
import io.groupmembership.operator.group.queue.WriteScheduler.Outcome;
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
 * Sends the number of shards in each {@code Group} object to the nodes, and reads how many are owned. It polls, because
 * a change of shards creates no new view. Shards that no object names stay as they are, so that deleting an object does
 * not stop all work.
 */
public final class ShardSyncTask implements WriteScheduler.Task<GroupKey> {
    private final MirroredCluster cluster;
    private final ObjectCache cache;
    private final GroupApiClient nodes;
    private final Consumer<GroupKey> onStatusChanged;
    private final ConcurrentMap<GroupKey, ShardObservation> observations = new ConcurrentHashMap<>();
    private final ConcurrentMap<GroupKey, Owners> owners = new ConcurrentHashMap<>();

    /**
     * The last reading of the shard owners. They take far more bytes than the summary, so they are read again only if
     * that has changed, or if they are old.
     */
    private record Owners(ShardTable summary, long readNanos, Optional<Map<Long, Integer>> owned) {
        static final Duration MAX_AGE = Duration.ofSeconds(10);

        boolean areValidFor(ShardTable now) {
            return summary.equals(now) && System.nanoTime() - readNanos < MAX_AGE.toNanos();
        }
    }

    public ShardSyncTask(
            MirroredCluster cluster, ObjectCache cache, GroupApiClient nodes, Consumer<GroupKey> onStatusChanged) {
        this.cluster = cluster;
        this.cache = cache;
        this.nodes = nodes;
        this.onStatusChanged = onStatusChanged;
    }

    /** Returns the last reading, or empty until the nodes were asked about the object's present count. */
    public Optional<ShardObservation> observation(GroupObject object) {
        ShardsSpec spec = object.spec().shards();
        return Optional.ofNullable(observations.get(object.key()))
                .filter(last -> spec != null && last.wanted() == spec.count());
    }

    @Override
    public Decision decide(GroupKey key) {
        Optional<ShardsSpec> spec =
                cache.managed(key, cluster).map(object -> object.spec().shards());
        if (spec.isEmpty()) {
            observations.remove(key);
            owners.remove(key);
            return Decision.Nothing.NO_RECHECK;
        }
        return new Decision.Write(() -> {
            ShardObservation now = sync(key, spec.get().count());
            if (!now.equals(observations.put(key, now))) {
                onStatusChanged.accept(key);
            }
            return Outcome.REQUEUE;
        });
    }

    private ShardObservation sync(GroupKey key, int wanted) throws InterruptedException {
        try {
            ShardTable table = nodes.shards(key);
            if (Objects.requireNonNullElse(table.nextCount(), table.count()) != wanted) {
                nodes.putShards(key, wanted);
                table = nodes.shards(key);
            }
            Owners known = owners.get(key);
            if (known == null || !known.areValidFor(table)) {
                known = new Owners(table, System.nanoTime(), nodes.ownedShards(key));
                owners.put(key, known);
            }
            return ShardObservation.of(wanted, table, known.owned());
        } catch (IOException e) {
            return ShardObservation.failed(wanted, String.valueOf(e.getMessage()));
        }
    }
}
