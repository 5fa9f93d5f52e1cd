package io.groupmembership.operator.group.sync;

import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.group.cache.GroupObject;
import io.groupmembership.operator.group.cache.MirroredCluster;
import io.groupmembership.operator.group.cache.ObjectCache;
import io.groupmembership.operator.group.client.GroupApiClient;
import io.groupmembership.operator.group.client.GroupWriter;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.queue.WriteScheduler;
import io.groupmembership.operator.group.queue.WriteScheduler.Decision;
import io.groupmembership.operator.group.queue.WriteScheduler.Outcome;
import java.io.IOException;
import java.util.Optional;

/**
 * Moves the lead to the member that an annotation of a {@code Group} object names. The annotation is removed once the
 * nodes have accepted or refused that, so the lead does not move back by itself later.
 */
public final class LeaderTransferTask implements WriteScheduler.Task<GroupKey> {
    private final MirroredCluster cluster;
    private final ObjectCache cache;
    private final GroupApiClient nodes;
    private final GroupWriter writer;
    private final EventWriter events;

    public LeaderTransferTask(
            MirroredCluster cluster, ObjectCache cache, GroupApiClient nodes, GroupWriter writer, EventWriter events) {
        this.cluster = cluster;
        this.cache = cache;
        this.nodes = nodes;
        this.writer = writer;
        this.events = events;
    }

    @Override
    public Decision decide(GroupKey key) {
        return cache.managed(key, cluster)
                .filter(object -> object.transferee().isPresent())
                .<Decision>map(object -> new Decision.Write(() -> move(object)))
                .orElse(Decision.Nothing.NO_RECHECK);
    }

    private Outcome move(GroupObject object) throws InterruptedException, IOException {
        String transferee = object.transferee().orElseThrow();
        Optional<String> refusal = nodes.moveLead(object.key(), transferee);
        events.write(
                object.reference(),
                refusal.isEmpty() ? EventWriter.Type.NORMAL : EventWriter.Type.WARNING,
                "Lead",
                refusal.isEmpty() ? "LeadRequested" : "LeadRefused",
                refusal.map(reason -> "the lead does not move to " + transferee + ": " + reason)
                        .orElse(transferee + " leads as soon as the present leader has stopped"));
        writer.removeMoveLeadAnnotation(object);
        return Outcome.DONE;
    }
}
