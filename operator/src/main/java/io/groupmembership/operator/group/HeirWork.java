package io.groupmembership.operator.group;

import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.group.WriteScheduler.Outcome;
import io.groupmembership.operator.group.WriteScheduler.Turn;
import io.groupmembership.operator.group.follow.GroupKey;
import java.io.IOException;
import java.util.Optional;

/**
 * Moves the lead to the member that an annotation of a {@code Group} object names. The annotation is removed once the
 * nodes have accepted or refused that, so the lead does not move back by itself later.
 */
final class HeirWork implements WriteScheduler.Work<GroupKey> {
    private final MirroredCluster cluster;
    private final GroupObjects objects;
    private final NodeApi nodes;
    private final GroupWriter writer;
    private final EventWriter events;

    HeirWork(MirroredCluster cluster, GroupObjects objects, NodeApi nodes, GroupWriter writer, EventWriter events) {
        this.cluster = cluster;
        this.objects = objects;
        this.nodes = nodes;
        this.writer = writer;
        this.events = events;
    }

    @Override
    public Turn decide(GroupKey key) {
        return objects.managed(key, cluster)
                .filter(object -> object.heir().isPresent())
                .<Turn>map(object -> new Turn.Write(() -> move(object)))
                .orElse(Turn.Nothing.AT_ALL);
    }

    private Outcome move(GroupObject object) throws InterruptedException, IOException {
        String heir = object.heir().orElseThrow();
        Optional<String> refusal = nodes.moveLead(object.key(), heir);
        events.write(
                object.reference(),
                refusal.isEmpty() ? EventWriter.Type.NORMAL : EventWriter.Type.WARNING,
                "Lead",
                refusal.isEmpty() ? "LeadRequested" : "LeadRefused",
                refusal.map(why -> "the lead does not move to " + heir + ": " + why)
                        .orElse(heir + " leads as soon as the present leader has stopped"));
        writer.dropHeir(object);
        return Outcome.DONE;
    }
}
