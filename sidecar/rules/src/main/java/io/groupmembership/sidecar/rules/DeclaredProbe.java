package io.groupmembership.sidecar.rules;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A probe of a container that runs only while its pod leads, as the pod's author has declared it.
 *
 * @param target empty for a command, which the launcher runs in the container
 */
public record DeclaredProbe(
        String container,
        Kind kind,
        Optional<Target> target,
        Duration initialDelay,
        Duration period,
        Duration timeout,
        int successes,
        int failures) {
    public enum Kind {
        STARTUP,
        LIVENESS,
        READINESS
    }

    /**
     * @param url with the scheme http, https or tcp
     * @param headers complete lines
     */
    public record Target(String url, List<String> headers) {}
}
