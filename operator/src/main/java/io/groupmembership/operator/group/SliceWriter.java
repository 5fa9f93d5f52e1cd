package io.groupmembership.operator.group;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.groupmembership.operator.group.slice.ServiceInfo;
import io.groupmembership.operator.group.slice.SliceInfo;
import io.groupmembership.operator.group.slice.SliceObjects;
import io.groupmembership.operator.kubernetes.Ownership;

/**
 * Writes EndpointSlices. Each write requires the version that its plan was based on. So a late plan fails and changes
 * nothing, and the next one is made from the current state.
 */
final class SliceWriter {
    private static final int NOT_FOUND = 404;

    private final KubernetesClient kubernetes;

    SliceWriter(KubernetesClient kubernetes) {
        this.kubernetes = kubernetes;
    }

    EndpointSlice create(SliceInfo slice, ServiceInfo service) {
        return kubernetes.resource(SliceObjects.write(slice, service)).create();
    }

    EndpointSlice update(SliceInfo slice, ServiceInfo service) {
        return Ownership.update(kubernetes, SliceObjects.write(slice, service));
    }

    void delete(SliceInfo slice) {
        try {
            kubernetes
                    .discovery()
                    .v1()
                    .endpointSlices()
                    .inNamespace(slice.namespace())
                    .withName(slice.name())
                    .lockResourceVersion(slice.resourceVersion())
                    .delete();
        } catch (KubernetesClientException e) {
            if (e.getCode() != NOT_FOUND) {
                throw e;
            }
        }
    }
}
