package io.groupmembership.operator.kubernetes;

import io.fabric8.kubernetes.client.KubernetesClientException;

/** Describes a failed request to the API server. */
public final class ApiError {
    private ApiError() {}

    /** The API server's own message, without the request that Fabric8 adds. */
    public static String message(KubernetesClientException failure) {
        return String.valueOf(
                failure.getStatus() == null
                        ? failure.getMessage()
                        : failure.getStatus().getMessage());
    }
}
