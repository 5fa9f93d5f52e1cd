package io.groupmembership.operator.group.cache;

import io.fabric8.kubernetes.api.model.Namespace;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.operator.informer.SlimInformer;
import io.groupmembership.operator.injection.placement.AllowedNamespacesRule;
import io.groupmembership.operator.injection.placement.PodNamespace;
import java.util.Map;
import java.util.Optional;

/** The properties of a namespace that matter for clusters. */
public record NamespaceInfo(String name, String resourceVersion, Map<String, String> labels, boolean beingDeleted)
        implements SlimInformer.Info {
    static NamespaceInfo of(Namespace namespace) {
        var metadata = namespace.getMetadata();
        return new NamespaceInfo(
                metadata.getName(),
                metadata.getResourceVersion() == null ? "" : metadata.getResourceVersion(),
                metadata.getLabels() == null ? Map.of() : Map.copyOf(metadata.getLabels()),
                metadata.getDeletionTimestamp() != null);
    }

    /** Always empty: a namespace is not in a namespace. */
    @Override
    public String namespace() {
        return "";
    }

    static NamespaceVerdict verdict(Optional<NamespaceInfo> namespace, GroupMembershipCluster cluster) {
        if (namespace.isEmpty() || namespace.get().beingDeleted()) {
            return NamespaceVerdict.MISSING;
        }
        NamespaceInfo actual = namespace.get();
        return AllowedNamespacesRule.allows(cluster, new PodNamespace(actual.name(), actual.labels(), Map.of()))
                ? NamespaceVerdict.ALLOWED
                : NamespaceVerdict.NOT_ALLOWED;
    }

    /** Whether the group's namespace may have groups of this cluster. */
    public enum NamespaceVerdict {
        ALLOWED,
        NOT_ALLOWED,
        /** The namespace does not exist, or is being deleted. */
        MISSING
    }
}
