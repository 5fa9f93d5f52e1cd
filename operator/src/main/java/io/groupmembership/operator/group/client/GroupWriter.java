package io.groupmembership.operator.group.client;

import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.crds.Group;
import io.groupmembership.crds.GroupSpec;
import io.groupmembership.crds.GroupStatus;
import io.groupmembership.crds.RevisionStatus;
import io.groupmembership.operator.group.cache.GroupObject;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.kubernetes.ServerSideApply;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Writes {@code Group} objects, but never their spec. Status and claim use server-side apply, bound to the object's
 * UID. Objects are created with a plain POST, because apply would take over a user's object with the same name and mark
 * it as ours.
 */
public final class GroupWriter {
    private static final int CONFLICT = 409;
    private static final int NOT_FOUND = 404;

    private final KubernetesClient kubernetes;

    public GroupWriter(KubernetesClient kubernetes) {
        this.kubernetes = kubernetes;
    }

    /** @return empty if an object with this name exists already */
    public Optional<Group> create(GroupKey key) {
        Group group = Group.of(key.namespace(), key.name(), GroupSpec.EMPTY);
        group.getMetadata().setAnnotations(Map.of(ApiGroup.AUTO_CREATED_ANNOTATION, "true"));
        return tolerating(Set.of(CONFLICT), () -> kubernetes.resource(group).create());
    }

    /**
     * Records in the status which cluster the group belongs to.
     *
     * @return empty if the object has changed since it was read: another cluster may have claimed it
     */
    public Optional<Group> claim(GroupObject object, ClusterKey cluster) {
        Group group = stub(object);
        group.getMetadata().setResourceVersion(object.resourceVersion());
        group.setStatus(GroupStatus.builder().cluster(cluster.toString()).build());
        return tolerating(
                Set.of(CONFLICT, NOT_FOUND),
                () -> kubernetes.resource(group).subresource("status").patch(ServerSideApply.FORCED));
    }

    public Group dropOldLabel(GroupObject object) {
        return kubernetes
                .resources(Group.class)
                .inNamespace(object.namespace())
                .withName(object.name())
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        "{\"metadata\":{\"resourceVersion\":\"" + object.resourceVersion() + "\",\"labels\":{\""
                                + ApiGroup.MANAGED_BY_LABEL + "\":null}}}");
    }

    /**
     * Removes the annotation. This fails if the object was replaced, or if the annotation names another member by now.
     */
    public void removeMoveLeadAnnotation(GroupObject object) {
        String path = "/metadata/annotations/" + ApiGroup.MOVE_LEAD_ANNOTATION.replace("/", "~1");
        List<Map<String, String>> steps = List.of(
                Map.of("op", "test", "path", "/metadata/uid", "value", object.uid()),
                Map.of("op", "test", "path", path, "value", object.transferee().orElseThrow()),
                Map.of("op", "remove", "path", path));
        kubernetes
                .resources(Group.class)
                .inNamespace(object.namespace())
                .withName(object.name())
                .patch(
                        PatchContext.of(PatchType.JSON),
                        kubernetes.getKubernetesSerialization().asJson(steps));
    }

    /**
     * Writes the status.
     *
     * @param idsAreKnown whether the status has the ids; otherwise the object keeps its ids
     * @return empty if the object no longer exists
     */
    public Optional<Group> applyStatus(GroupObject object, GroupStatus status, boolean idsAreKnown) {
        Group group = stub(object);
        try {
            GroupStatus whole = status;
            if (!idsAreKnown) {
                Group actual = kubernetes.resource(group).get();
                if (actual == null) {
                    return Optional.empty();
                }
                whole = status.toBuilder()
                        .memberIds(actual.getStatus().memberIds())
                        .build();
            }
            // the revisions have a writer of their own
            group.setStatus(whole.toBuilder().revisions(List.of()).build());
            return Optional.of(kubernetes.resource(group).subresource("status").patch(ServerSideApply.FORCED));
        } catch (KubernetesClientException e) {
            if (e.getCode() == NOT_FOUND) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /**
     * Writes only the revisions of the status.
     *
     * @return empty if the object has changed since it was read
     */
    public Optional<Group> storeRevisions(GroupObject object, List<RevisionStatus> revisions) {
        Map<String, ?> patch = Map.of(
                "metadata",
                Map.of("resourceVersion", object.resourceVersion()),
                "status",
                Map.of("revisions", revisions));
        return tolerating(
                Set.of(CONFLICT, NOT_FOUND),
                () -> kubernetes
                        .resource(stub(object))
                        .subresource("status")
                        .patch(
                                PatchContext.of(PatchType.JSON_MERGE),
                                kubernetes.getKubernetesSerialization().asJson(patch)));
    }

    /** Deletes the object only if it has not changed since it was read. */
    public void delete(GroupObject object) {
        try {
            kubernetes
                    .resource(stub(object))
                    .lockResourceVersion(object.resourceVersion())
                    .delete();
        } catch (KubernetesClientException e) {
            if (e.getCode() != CONFLICT && e.getCode() != NOT_FOUND) {
                throw e;
            }
        }
    }

    private static Group stub(GroupObject object) {
        Group group = new Group();
        group.setMetadata(new ObjectMetaBuilder()
                .withNamespace(object.namespace())
                .withName(object.name())
                .withUid(object.uid())
                .build());
        return group;
    }

    /** Runs a write, and returns empty if it fails with one of these HTTP statuses. */
    private static Optional<Group> tolerating(Set<Integer> statuses, Supplier<Group> write) {
        try {
            return Optional.of(write.get());
        } catch (KubernetesClientException e) {
            if (statuses.contains(e.getCode())) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
