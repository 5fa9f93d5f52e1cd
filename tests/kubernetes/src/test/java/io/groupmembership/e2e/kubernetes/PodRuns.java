package io.groupmembership.e2e.kubernetes;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Derives from a pod's status which runs our containers have had, and which of them have ended badly. */
final class PodRuns {
    private static final Pattern OUR_IMAGE =
            Pattern.compile("(^|/)groupmembership[/-](node|operator|sidecar|cli)([:@]|$)");

    static final int EXIT_SIGKILL = 128 + 9;
    static final int EXIT_SIGTERM = 128 + 15;

    /**
     * What a status says of one run.
     *
     * @param isLatest false if the kubelet has started the container again, or waits to do so
     * @param exit empty if it runs, or has ended as it should
     */
    record State(Incident.Run run, boolean isRunning, boolean isLatest, Optional<Incident.Exit> exit) {}

    private PodRuns() {}

    static List<State> of(Pod pod) {
        Set<String> ours = Stream.concat(
                        pod.getSpec().getInitContainers().stream(), pod.getSpec().getContainers().stream())
                .filter(container -> OUR_IMAGE.matcher(container.getImage()).find())
                .map(Container::getName)
                .collect(Collectors.toSet());
        return Stream.concat(
                        pod.getStatus().getInitContainerStatuses().stream(),
                        pod.getStatus().getContainerStatuses().stream())
                .filter(status -> ours.contains(status.getName()))
                .flatMap(status -> of(pod, status).stream())
                .toList();
    }

    private static List<State> of(Pod pod, ContainerStatus status) {
        List<State> states = new ArrayList<>();
        ContainerStateTerminated last =
                status.getLastState() == null ? null : status.getLastState().getTerminated();
        // The kubelet makes up an end without an id if a deleted pod's container is already gone.
        if (last != null && last.getContainerID() != null) {
            Incident.Run run = run(pod, status, last.getContainerID());
            states.add(new State(run, false, false, Optional.of(exit(run, last))));
        }
        if (status.getContainerID() != null && status.getState().getWaiting() == null) {
            Incident.Run run = run(pod, status, status.getContainerID());
            Optional<ContainerStateTerminated> end =
                    Optional.ofNullable(status.getState().getTerminated());
            states.add(new State(
                    run,
                    end.isEmpty(),
                    true,
                    end.filter(one -> isFailure(pod, one)).map(one -> exit(run, one))));
        }
        return states;
    }

    /** The kubelet stops a container with SIGTERM, and kills it when a deleted pod's grace period is over. */
    private static boolean isFailure(Pod pod, ContainerStateTerminated end) {
        return switch (end.getExitCode()) {
            case 0, EXIT_SIGTERM -> false;
            case EXIT_SIGKILL -> !pod.isMarkedForDeletion() || "OOMKilled".equals(end.getReason());
            default -> true;
        };
    }

    private static Incident.Run run(Pod pod, ContainerStatus status, String containerId) {
        return new Incident.Run(
                pod.getMetadata().getNamespace(),
                pod.getMetadata().getName(),
                status.getName(),
                containerId.replaceFirst(".*://", ""));
    }

    private static Incident.Exit exit(Incident.Run run, ContainerStateTerminated end) {
        Instant time = end.getFinishedAt() == null ? Instant.now() : Instant.parse(end.getFinishedAt());
        return new Incident.Exit(run, time, end.getExitCode(), String.valueOf(end.getReason()));
    }
}
