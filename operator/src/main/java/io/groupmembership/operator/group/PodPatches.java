package io.groupmembership.operator.group;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.groupmembership.operator.pod.PodInfo;
import java.net.HttpURLConnection;
import java.util.Map;

/** Changes the labels or annotations of a pod, and never those of another pod that has taken its name. */
record PodPatches(KubernetesClient kubernetes) {
    /** The patch names the pod's UID, and another pod has that name now. */
    private static final int OTHER_UID = 422;

    /** @param labels an empty value removes one */
    void label(PodInfo pod, Map<String, String> labels) {
        boolean _ = patch(pod, "labels", labels, JsonNodeFactory.instance.objectNode());
    }

    /** The same for annotations, but only if the pod is still as it was read. Returns whether it was. */
    boolean annotate(PodInfo pod, Map<String, String> annotations) {
        return patch(
                pod,
                "annotations",
                annotations,
                JsonNodeFactory.instance.objectNode().put("resourceVersion", pod.resourceVersion()));
    }

    private boolean patch(PodInfo pod, String field, Map<String, String> entries, ObjectNode metadata) {
        ObjectNode values = metadata.put("uid", pod.uid().toString()).putObject(field);
        entries.forEach((key, value) -> values.put(key, value.isEmpty() ? null : value));
        try {
            kubernetes
                    .pods()
                    .inNamespace(pod.namespace())
                    .withName(pod.name())
                    .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"metadata\":" + metadata + "}");
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() == HttpURLConnection.HTTP_NOT_FOUND
                    || e.getCode() == HttpURLConnection.HTTP_CONFLICT
                    || (e.getCode() == OTHER_UID
                            && String.valueOf(e.getMessage()).contains("metadata.uid"))) {
                return false;
            }
            throw e;
        }
    }
}
