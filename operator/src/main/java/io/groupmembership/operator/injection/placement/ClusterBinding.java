package io.groupmembership.operator.injection.placement;

import io.groupmembership.crds.ClusterRef;
import io.groupmembership.crds.GroupSpec;
import io.groupmembership.crds.GroupStatus;
import io.groupmembership.operator.kubernetes.ClusterKey;
import java.util.Optional;

/**
 * What a {@code Group} object says about the cluster of its group.
 *
 * @param named the cluster in its spec
 * @param withMembers the cluster in its status, while the group has members there; they need not be pods
 */
public record ClusterBinding(Optional<ClusterKey> named, Optional<ClusterKey> withMembers) {
    public static final ClusterBinding NONE = new ClusterBinding(Optional.empty(), Optional.empty());

    public static ClusterBinding of(String namespace, GroupSpec spec, GroupStatus status) {
        Optional<ClusterRef> reference = Optional.ofNullable(spec.clusterRef());
        boolean hasMembers = status.members() != null && status.members() > 0;
        return new ClusterBinding(
                reference.map(named -> new ClusterKey(named.namespaceOr(namespace), named.name())),
                Optional.ofNullable(status.cluster())
                        .filter(_ -> hasMembers)
                        .flatMap(text -> ClusterKey.parse(text, namespace)));
    }
}
