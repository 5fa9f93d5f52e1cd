package io.groupmembership.operator.pod;

import java.util.List;
import java.util.Optional;

/**
 * A container that runs as long as its pod: one of {@code spec.containers}, or a sidecar.
 *
 * @param containerId the id of the current container; empty before there is one
 * @param lastEnd how the previous container ended, if it was restarted
 * @param sidecar whether it is an init container that is always restarted
 */
public record ContainerInfo(
        String name,
        String containerId,
        ContainerState state,
        Optional<ContainerState.Terminated> lastEnd,
        int restarts,
        boolean sidecar,
        List<PortInfo> ports) {
    /**
     * A port in a container's spec.
     *
     * @param name empty if it has none
     * @param protocol TCP, UDP or SCTP
     */
    public record PortInfo(String name, int port, String protocol) {}

    /** The last state that the kubelet reported for a container. */
    public sealed interface ContainerState {
        /** It has not started, or has not restarted yet. */
        record Waiting(String reason) implements ContainerState {}

        record Running() implements ContainerState {}

        /**
         * It has ended.
         *
         * @param containerId the id of the ended container; empty if the kubelet does not report it
         * @param reason as in {@code Completed}, {@code Error}, {@code OOMKilled}, {@code ContainerStatusUnknown}
         */
        record Terminated(String containerId, String reason, int exitCode) implements ContainerState {}
    }
}
