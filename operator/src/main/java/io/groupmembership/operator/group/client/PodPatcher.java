package io.groupmembership.operator.group.client;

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
public record PodPatcher(KubernetesClient kubernetes) {
    /** The HTTP status if the patch names the pod's UID, and another pod has that name now. */
    private static final int OTHER_UID = 422;

    /** An empty value removes a label or an annotation. */
    public void label(PodInfo pod, Map<String, String> labels, Map<String, String> annotations) {
        patch(pod, labels, annotations, JsonNodeFactory.instance.objectNode());
    }

    /** Sets labels and annotations, but only if the pod has not changed since it was read. */
    public void patchIfUnchanged(PodInfo pod, Map<String, String> labels, Map<String, String> annotations) {
        ObjectNode metadata = JsonNodeFactory.instance.objectNode().put("resourceVersion", pod.resourceVersion());
        patch(pod, labels, annotations, metadata);
    }

    private void patch(PodInfo pod, Map<String, String> labels, Map<String, String> annotations, ObjectNode metadata) {
        labels.forEach((key, value) -> metadata.withObjectProperty("labels").put(key, value.isEmpty() ? null : value));
        metadata.put("uid", pod.uid().toString());
        annotations.forEach(
                (key, value) -> metadata.withObjectProperty("annotations").put(key, value.isEmpty() ? null : value));
        try {
            kubernetes
                    .pods()
                    .inNamespace(pod.namespace())
                    .withName(pod.name())
                    .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"metadata\":" + metadata + "}");

        } catch (KubernetesClientException e) {
            if (e.getCode() == HttpURLConnection.HTTP_NOT_FOUND
                    || e.getCode() == HttpURLConnection.HTTP_CONFLICT
                    || (e.getCode() == OTHER_UID
                            && String.valueOf(e.getMessage()).contains("metadata.uid"))) {
                return;
            }
            throw e;
        }
    }
}
