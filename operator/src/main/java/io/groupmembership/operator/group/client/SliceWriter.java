package io.groupmembership.operator.group.client;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.groupmembership.operator.group.slice.ServiceInfo;
import io.groupmembership.operator.group.slice.SliceCodec;
import io.groupmembership.operator.group.slice.SliceInfo;
import io.groupmembership.operator.kubernetes.OwnershipGuard;

/**
 * Writes EndpointSlices. Each write requires the version that its plan was based on. So a late plan fails and changes
 * nothing, and the next one is made from the current state.
 */
public final class SliceWriter {
    private static final int NOT_FOUND = 404;

    private final KubernetesClient kubernetes;

    public SliceWriter(KubernetesClient kubernetes) {
        this.kubernetes = kubernetes;
    }

    public EndpointSlice create(SliceInfo slice, ServiceInfo service) {
        return kubernetes.resource(SliceCodec.write(slice, service)).create();
    }

    public EndpointSlice update(SliceInfo slice, ServiceInfo service) {
        return OwnershipGuard.update(kubernetes, SliceCodec.write(slice, service));
    }

    public void delete(SliceInfo slice) {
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
