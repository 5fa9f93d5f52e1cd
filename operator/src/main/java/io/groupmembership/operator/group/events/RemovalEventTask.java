package io.groupmembership.operator.group.events;

import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.group.cache.GroupObject;
import io.groupmembership.operator.group.cache.MirroredCluster;
import io.groupmembership.operator.group.cache.ObjectCache;
import io.groupmembership.operator.group.client.GroupApiClient;
import io.groupmembership.operator.group.follow.Departure;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.queue.WriteScheduler;
import io.groupmembership.operator.group.queue.WriteScheduler.Decision;
import io.groupmembership.operator.group.queue.WriteScheduler.Outcome;
import io.groupmembership.protocol.api.Removal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * Reports removals in events of the {@code Group}. Removals that happen while a group waits for its turn become one
 * event, and the nodes are asked only for the evidence of members that it names. A removal is not reported if its event
 * can't be written, or if no operator was following the nodes at the time; {@code gm explain} still shows it.
 *
 * <p>Pods get no events: a lost machine would cause as many events as it had pods.
 */
public final class RemovalEventTask implements WriteScheduler.Task<GroupKey> {
    private final MirroredCluster cluster;
    private final ObjectCache cache;
    private final GroupApiClient nodes;
    private final EventWriter events;
    private final ConcurrentMap<GroupKey, RemovalBatch> unreported = new ConcurrentHashMap<>();

    public RemovalEventTask(MirroredCluster cluster, ObjectCache cache, GroupApiClient nodes, EventWriter events) {
        this.cluster = cluster;
        this.cache = cache;
        this.nodes = nodes;
        this.events = events;
    }

    /** Collects the removals among these departures, and returns whether there are any. */
    public boolean onDeparted(GroupKey group, long view, List<Departure> departures) {
        Optional<RemovalBatch> batch = RemovalBatch.of(view, departures);
        batch.ifPresent(some -> unreported.merge(group, some, RemovalBatch::merge));
        return batch.isPresent();
    }

    @Override
    public Decision decide(GroupKey key) {
        Optional<GroupObject> object =
                cache.group(key).filter(group -> group.cluster().equals(Optional.of(cluster.key())));
        if (object.isEmpty()) {
            unreported.remove(key);
            return Decision.Nothing.NO_RECHECK;
        }
        return unreported.containsKey(key)
                ? new Decision.Write(() -> writeEvent(object.get()))
                : Decision.Nothing.NO_RECHECK;
    }

    private Outcome writeEvent(GroupObject group) throws InterruptedException {
        RemovalBatch batch = unreported.remove(group.key());
        if (batch != null) {
            RemovalMessage message = RemovalMessage.of(batch, evidence(group.key(), batch.first()));
            events.write(group.reference(), message.type(), "Remove", message.reason(), message.text());
        }
        return Outcome.DONE;
    }

    /** Reads the nodes' record of each removal. Ignores a later removal under the same id. */
    private Map<Departure, Removal> evidence(GroupKey group, List<Departure> departures) throws InterruptedException {
        Map<Departure, Removal> evidence = new HashMap<>();
        for (Departure departure : departures) {
            nodes.removal(group, departure.memberId())
                    .filter(removal -> removal.incarnation() == departure.incarnation())
                    .ifPresent(removal -> evidence.put(departure, removal));
        }
        return evidence;
    }
}
