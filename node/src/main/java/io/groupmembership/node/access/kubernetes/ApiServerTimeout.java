package io.groupmembership.node.access.kubernetes;

import java.time.Duration;

/** How long one call of the Kubernetes API server may take. */
public record ApiServerTimeout(Duration duration) {
    public static final ApiServerTimeout DEFAULT = new ApiServerTimeout(Duration.ofSeconds(3));
}
