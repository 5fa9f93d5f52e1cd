package io.groupmembership.e2e.kubernetes;

import java.util.regex.Pattern;

/**
 * Some of our containers, for which a test declares what the {@link ContainerCheck} must accept. Declare only a fault
 * that the test causes, or an exit that the manual documents, and do so before it happens.
 *
 * @param pods a regular expression for the whole name of a pod
 */
record Containers(String namespace, String pods, String container) {
    Containers mayExit(int code, String reason) {
        ContainerCheck.DECLARATIONS.add(
                incident -> incident instanceof Incident.Exit exit && contains(exit.run()) && exit.code() == code,
                reason);
        return this;
    }

    /** Accepts the exits after a failed liveness probe, for which the kubelet sends SIGTERM and later SIGKILL. */
    Containers mayFailLiveness(String reason) {
        return mayExit(0, reason).mayExit(PodRuns.EXIT_SIGTERM, reason).mayExit(PodRuns.EXIT_SIGKILL, reason);
    }

    /** @param error a regular expression for a part of the error's first line */
    Containers mayLog(String error, String reason) {
        Pattern pattern = Pattern.compile(error);
        ContainerCheck.DECLARATIONS.add(
                incident -> incident instanceof Incident.LoggedError logged
                        && contains(logged.run())
                        && pattern.matcher(logged.line()).find(),
                reason);
        return this;
    }

    private boolean contains(Incident.Run run) {
        return run.namespace().equals(namespace)
                && run.pod().matches(pods)
                && run.container().equals(container);
    }
}
