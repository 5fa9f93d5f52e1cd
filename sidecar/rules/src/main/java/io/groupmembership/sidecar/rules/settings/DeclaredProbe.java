package io.groupmembership.sidecar.rules.settings;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A probe or a preStop hook in a pod whose command runs only while it leads, as the pod's author has declared it.
 *
 * @param target empty for a command, which the launcher runs in the container
 * @param initialDelay for a hook, how long it sleeps
 * @param isAwaited whether the member is ready only once this has passed
 */
public record DeclaredProbe(
        String container,
        Kind kind,
        Optional<Target> target,
        Duration initialDelay,
        Duration period,
        Duration timeout,
        int successes,
        int failures,
        boolean isAwaited) {
    public enum Kind {
        STARTUP,
        LIVENESS,
        READINESS,
        PRESTOP
    }

    /**
     * The request that an HTTP or TCP probe sends.
     *
     * @param url with the scheme http, https or tcp
     * @param headers complete lines
     */
    public record Target(String url, List<String> headers) {}
}
