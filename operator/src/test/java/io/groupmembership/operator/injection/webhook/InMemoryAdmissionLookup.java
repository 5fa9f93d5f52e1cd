package io.groupmembership.operator.injection.webhook;

import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.operator.injection.placement.GroupPlacement;
import io.groupmembership.operator.injection.placement.PodNamespace;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Alternative;
import java.util.List;
import java.util.Optional;

/** Knows what a test tells it. */
@Alternative
@ApplicationScoped
class InMemoryAdmissionLookup implements AdmissionLookup {
    private volatile Result reading = new Result.Unknown("nothing was told yet");

    void knows(PodNamespace namespace, List<GroupMembershipCluster> clusters) {
        reading =
                new Result.Known(namespace, clusters, _ -> KnownGroup.WITHOUT_OBJECT, _ -> Optional.empty(), List.of());
    }

    void knowsNothing(String reason) {
        reading = new Result.Unknown(reason);
    }

    @Override
    public Result read(String namespace) {
        return reading;
    }

    @Override
    public GroupPlacement placement(String namespace, String group) {
        return GroupPlacement.NONE;
    }

    @Override
    public Optional<String> notReady() {
        return reading instanceof Result.Unknown(String reason) ? Optional.of(reason) : Optional.empty();
    }
}
