package io.groupmembership.operator.kubernetes;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.crds.Group;
import io.groupmembership.crds.GroupMembershipCluster;
import java.net.HttpURLConnection;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The operator changes and deletes only objects that it has created, or that a user has handed to it. A label says so,
 * because every release has set it, and because a restore keeps labels but not UIDs or owners.
 *
 * <p>Each write requires the version that was checked. So it fails with a conflict if somebody has created, replaced or
 * taken back the object in between. It also fails with a conflict if the object is not ours.
 */
public final class OwnershipGuard {
    /** The label by which a user hands an object to the operator. */
    public static final String LABEL = ApiGroup.MANAGED_BY_LABEL + "=" + ApiGroup.OPERATOR;

    /** Takes the place of the usual label on EndpointSlices. */
    public static final String SLICE_LABEL = "endpointslice.kubernetes.io/managed-by";

    /** The field managers under which Kubernetes creates the PVCs of a StatefulSet: the names of its programs. */
    private static final Set<String> STATEFUL_SET_CONTROLLERS =
            Set.of("kube-controller-manager", "k3s", "kubelite", "microshift");

    /**
     * No object has this version. An apply that requires it creates the object, or fails if there is one. A POST would
     * do that too, but later applies could not remove the fields that it has set.
     */
    private static final String ABSENT = "1";

    /**
     * How often an apply is tried after conflicts. Controllers write the status of some objects many times a second.
     */
    private static final int MAX_ATTEMPTS = 3;

    private OwnershipGuard() {}

    public static boolean isOurs(HasMetadata object) {
        ObjectMeta meta = object.getMetadata();
        return switch (object) {
            // Helm could not adopt a Group with the label
            case Group _ -> has(meta.getAnnotations(), ApiGroup.AUTO_CREATED_ANNOTATION, "true");
            case EndpointSlice _ -> has(meta.getLabels(), SLICE_LABEL, ApiGroup.OPERATOR);
            case PersistentVolumeClaim pvc -> isLabelled(pvc) || isOfNodes(pvc);
            default -> isLabelled(object) || isControlledByCluster(object);
        };
    }

    public static boolean isLabelled(HasMetadata object) {
        return has(object.getMetadata().getLabels(), ApiGroup.MANAGED_BY_LABEL, ApiGroup.OPERATOR);
    }

    /**
     * Whether the nodes' StatefulSet created this PVC. A StatefulSet gives its PVCs only the labels of its selector,
     * which a user-created PVC may have too.
     */
    private static boolean isOfNodes(PersistentVolumeClaim pvc) {
        return has(pvc.getMetadata().getLabels(), "app.kubernetes.io/name", "groupmembership-node")
                && pvc.getMetadata().getManagedFields().stream()
                        .filter(fields -> STATEFUL_SET_CONTROLLERS.contains(fields.getManager()))
                        .filter(fields -> fields.getFieldsV1() != null)
                        .map(fields ->
                                fields.getFieldsV1().getAdditionalProperties().get("f:spec"))
                        // the same program binds PVCs, but only their creator sets the access modes
                        .anyMatch(spec -> spec instanceof Map<?, ?> set && set.containsKey("f:accessModes"));
    }

    private static boolean isControlledByCluster(HasMetadata object) {
        return object.getMetadata().getOwnerReferences().stream()
                .anyMatch(owner -> Boolean.TRUE.equals(owner.getController())
                        && owner.getApiVersion().startsWith(ApiGroup.NAME + "/")
                        && owner.getKind().equals(HasMetadata.getKind(GroupMembershipCluster.class)));
    }

    private static boolean has(@Nullable Map<String, String> map, String key, String value) {
        return map != null && value.equals(map.get(key));
    }

    /** Creates the object, or updates it if it is ours; returns the result. */
    public static <T extends HasMetadata> T apply(KubernetesClient kubernetes, T wanted) {
        T versioned = kubernetes.getKubernetesSerialization().clone(wanted);
        for (int tries = 1; ; tries++) {
            T actual = kubernetes.resource(wanted).get();
            versioned.getMetadata().setResourceVersion(actual == null ? ABSENT : version(requireOurs(actual)));
            try {
                return kubernetes.resource(versioned).patch(ServerSideApply.FORCED);
            } catch (KubernetesClientException e) {
                if (e.getCode() != HttpURLConnection.HTTP_CONFLICT || tries == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /**
     * Updates an object if it is ours, and has not changed since it was read.
     *
     * @param changed the object as it was read, with changes that don't make it ours
     */
    public static <T extends HasMetadata> T update(KubernetesClient kubernetes, T changed) {
        return kubernetes
                .resource(requireOurs(changed))
                .lockResourceVersion(version(changed))
                .update();
    }

    /**
     * Deletes an object if it is ours, and has not changed since it was read.
     *
     * @param seen the object as it was read
     */
    public static void delete(KubernetesClient kubernetes, HasMetadata seen) {
        kubernetes
                .resource(requireOurs(seen))
                .lockResourceVersion(version(seen))
                .delete();
    }

    /** @throws KubernetesClientException if the object is not ours */
    public static <T extends HasMetadata> T requireOurs(T object) {
        if (isOurs(object)) {
            return object;
        }
        throw new KubernetesClientException(new StatusBuilder()
                .withCode(HttpURLConnection.HTTP_CONFLICT)
                .withMessage(notOursMessage(object))
                .build());
    }

    /** Says why an object is not written, and what to do. */
    public static String notOursMessage(HasMetadata object) {
        return "the operator has not created " + name(object) + ": delete it, or hand it over with the label " + LABEL;
    }

    /** Kind and name, for messages. */
    public static String name(HasMetadata object) {
        return object.getKind() + " " + object.getMetadata().getName();
    }

    private static String version(HasMetadata object) {
        return Objects.requireNonNull(object.getMetadata().getResourceVersion(), "the object was not read");
    }
}
