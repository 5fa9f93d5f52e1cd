package io.groupmembership.operator.injection.webhook;

import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.operator.injection.placement.GroupPlacement;
import io.groupmembership.operator.injection.placement.PodNamespace;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Alternative;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/** Knows what a test tells it. */
@Alternative
@ApplicationScoped
class InMemoryAdmissionLookup implements AdmissionLookup {
    private final List<String> reservedGroups = new CopyOnWriteArrayList<>();
    private volatile Result reading = new Result.Unknown("nothing was told yet");

    void knows(PodNamespace namespace, List<GroupMembershipCluster> clusters) {
        reservedGroups.clear();
        reading =
                new Result.Known(namespace, clusters, _ -> KnownGroup.WITHOUT_OBJECT, _ -> Optional.empty(), List.of());
    }

    void knowsNothing(String reason) {
        reading = new Result.Unknown(reason);
    }

    /** The groups for which a cluster was reserved since the last call of {@link #knows}. */
    List<String> reservedGroups() {
        return List.copyOf(reservedGroups);
    }

    @Override
    public Result read(String namespace) {
        return reading;
    }

    @Override
    public GroupPlacement placement(String namespace, String group) {
        return new GroupPlacement(Set.of(), _ -> reservedGroups.add(group));
    }

    @Override
    public Optional<String> notReady() {
        return reading instanceof Result.Unknown(String reason) ? Optional.of(reason) : Optional.empty();
    }
}
