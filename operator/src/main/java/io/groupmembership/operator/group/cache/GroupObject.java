package io.groupmembership.operator.group.cache;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.crds.ClusterRef;
import io.groupmembership.crds.CurrentGroup;
import io.groupmembership.crds.Group;
import io.groupmembership.crds.GroupSpec;
import io.groupmembership.crds.GroupStatus;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.slice.ServiceInfo.ServiceKey;
import io.groupmembership.operator.informer.SlimInformer;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.kubernetes.OwnershipGuard;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A {@code Group} object without the lists of members and pods in its status. Their hash is enough to detect changes.
 *
 * @param generation increases with each change of the spec
 * @param createdAt RFC 3339 in UTC, so that sorting the texts sorts the times
 * @param autoCreated whether the operator created it
 * @param hasUserMetadata whether somebody has added a label, an annotation or an owner, as Helm does
 * @param hasOldLabel whether it has the label that older operators set, which keeps Helm from adopting it
 * @param transferee the member that somebody wants to lead
 * @param status without those lists
 * @param listsHash the hash of the lists
 */
public record GroupObject(
        String namespace,
        String name,
        String uid,
        String resourceVersion,
        long generation,
        String createdAt,
        boolean beingDeleted,
        boolean autoCreated,
        boolean hasUserMetadata,
        boolean hasOldLabel,
        Optional<String> transferee,
        GroupSpec spec,
        GroupStatus status,
        int listsHash)
        implements SlimInformer.Info {
    public static GroupObject of(Group group) {
        ObjectMeta metadata = group.getMetadata();
        Map<String, String> annotations = metadata.getAnnotations() == null ? Map.of() : metadata.getAnnotations();
        Map<String, String> labels = metadata.getLabels() == null ? Map.of() : metadata.getLabels();
        boolean autoCreated = OwnershipGuard.isOurs(group);
        GroupStatus status = group.getStatus();
        return new GroupObject(
                metadata.getNamespace().intern(),
                metadata.getName(),
                metadata.getUid() == null ? "" : metadata.getUid(),
                metadata.getResourceVersion() == null ? "" : metadata.getResourceVersion(),
                metadata.getGeneration() == null ? 1 : metadata.getGeneration(),
                metadata.getCreationTimestamp() == null ? "" : metadata.getCreationTimestamp(),
                metadata.getDeletionTimestamp() != null,
                autoCreated,
                !metadata.getOwnerReferences().isEmpty()
                        || Stream.concat(labels.entrySet().stream(), annotations.entrySet().stream())
                                .anyMatch(GroupObject::isUserMetadata),
                autoCreated && ApiGroup.OPERATOR.equals(labels.get(ApiGroup.MANAGED_BY_LABEL)),
                Optional.ofNullable(annotations.get(ApiGroup.MOVE_LEAD_ANNOTATION)),
                group.getSpec(),
                withoutLists(status),
                hashOfLists(status));
    }

    /**
     * Whether a user has added this label or annotation. Those of Velero don't count, because a restore labels every
     * object.
     */
    private static boolean isUserMetadata(Map.Entry<String, String> entry) {
        return !entry.getKey().equals(ApiGroup.AUTO_CREATED_ANNOTATION)
                && !entry.getKey().startsWith("velero.io/")
                && !ApiGroup.OPERATOR.equals(entry.getValue());
    }

    public GroupKey key() {
        return new GroupKey(namespace, name);
    }

    /** The cluster that the group belongs to: the one in the spec, or else the one that has claimed it. */
    public Optional<ClusterKey> cluster() {
        ClusterRef reference = spec.clusterRef();
        return reference == null
                ? Optional.ofNullable(status.cluster()).flatMap(text -> ClusterKey.parse(text, namespace))
                : Optional.of(new ClusterKey(reference.namespaceOr(namespace), reference.name()));
    }

    /**
     * Whether the operator created it, and nobody has changed it. A restore resets the generation, but not the spec.
     */
    public boolean isAutoCreatedAndUnchanged() {
        return autoCreated
                && !hasUserMetadata
                && generation == 1
                && spec.withClusterRef(null).equals(GroupSpec.EMPTY);
    }

    /** The Service whose endpoints are the members. */
    public Optional<ServiceKey> service() {
        return Optional.ofNullable(spec.service()).map(service -> new ServiceKey(namespace, service));
    }

    /** The Service whose only endpoint is the leader. */
    public Optional<ServiceKey> leaderService() {
        return Optional.ofNullable(spec.leaderService()).map(service -> new ServiceKey(namespace, service));
    }

    public Stream<ServiceKey> services() {
        return Stream.concat(service().stream(), leaderService().stream());
    }

    public static GroupStatus withoutLists(GroupStatus status) {
        CurrentGroup current = status.current();
        return status.toBuilder()
                .memberIds(List.of())
                .current(current == null ? null : current.withoutLists())
                .build();
    }

    /**
     * Hashes the lists as text, because the hash codes of records collide if small numbers in adjacent fields change
     * together.
     */
    public static int hashOfLists(GroupStatus status) {
        return (status.memberIds() + " " + status.current()).hashCode();
    }

    public ObjectReference reference() {
        return new ObjectReferenceBuilder()
                .withApiVersion(ApiGroup.API_VERSION)
                .withKind("Group")
                .withNamespace(namespace)
                .withName(name)
                .withUid(uid)
                .build();
    }
}
