package io.groupmembership.operator.cluster.manifests;

import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.groupmembership.crds.GroupMembershipClusterSpec;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The requests and limits of a node. A resource that the spec does not name keeps its defaults.
 *
 * <p>A StatefulSet that runs without a default does not get it, because a new memory limit could be too small for the
 * state, and a new CPU request too large for the machine that has the volume. It does get the memory request, without
 * which the kernel kills a node before almost any application.
 */
final class NodeResources {
    private static final String CPU = "cpu";
    private static final String MEMORY = "memory";

    private NodeResources() {}

    /** @param existing the StatefulSet as it is now */
    static ResourceRequirements of(GroupMembershipClusterSpec spec, Optional<StatefulSet> existing) {
        ResourceRequirements defaults = GroupMembershipClusterSpec.defaultResources();
        ResourceRequirements wanted = spec.resourcesOrDefault();
        ResourceRequirements present = existing.stream()
                .flatMap(set -> set.getSpec().getTemplate().getSpec().getContainers().stream())
                .filter(container -> container.getName().equals(NodeManifests.CONTAINER))
                .map(node -> Objects.requireNonNullElseGet(node.getResources(), ResourceRequirements::new))
                .findFirst()
                .orElse(defaults);
        ResourceRequirementsBuilder resources = new ResourceRequirementsBuilder(wanted);
        if (!names(wanted, CPU) && names(present, CPU)) {
            resources.addToRequests(CPU, defaults.getRequests().get(CPU));
        }
        if (!names(wanted, MEMORY)) {
            resources.addToRequests(MEMORY, defaults.getRequests().get(MEMORY));
            if (has(present.getLimits(), MEMORY)) {
                resources.addToLimits(MEMORY, defaults.getLimits().get(MEMORY));
            }
        }
        return resources.build();
    }

    private static boolean names(ResourceRequirements resources, String resource) {
        return has(resources.getRequests(), resource) || has(resources.getLimits(), resource);
    }

    private static boolean has(@Nullable Map<String, Quantity> amounts, String resource) {
        return amounts != null && amounts.containsKey(resource);
    }
}
