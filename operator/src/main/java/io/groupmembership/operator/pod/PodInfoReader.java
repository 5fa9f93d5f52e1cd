package io.groupmembership.operator.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodIP;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.injection.whileleader.PodRevision;
import io.groupmembership.operator.injection.whileleader.PodTrial;
import io.groupmembership.operator.injection.whileleader.WhileLeaderOptions;
import io.groupmembership.operator.pod.ContainerInfo.ContainerState;
import io.groupmembership.operator.pod.PodInfo.LeadInfo;
import io.groupmembership.protocol.LeadPriority;
import io.groupmembership.protocol.PodRun;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Converts a pod to its {@link PodInfo}. Stores texts that many pods share only once. */
public final class PodInfoReader {
    private PodInfoReader() {}

    /**
     * @param zones finds the zone of a machine, for a pod without the label
     * @throws IllegalArgumentException if the pod's UID is not a UUID: a static pod, which no webhook has seen
     */
    public static PodInfo read(Pod pod, UnaryOperator<String> zones) {
        ObjectMeta metadata = pod.getMetadata();
        PodSpec spec = pod.getSpec() == null ? new PodSpec() : pod.getSpec();
        PodStatus status = pod.getStatus() == null ? new PodStatus() : pod.getStatus();
        String zone = entry(metadata.getLabels(), MachineZones.LABEL);
        LeadInfo lead = lead(pod, status);
        return new PodInfo(
                text(metadata.getNamespace()).intern(),
                text(metadata.getName()),
                UUID.fromString(text(metadata.getUid())),
                text(metadata.getResourceVersion()),
                MemberPod.group(pod).orElse("").intern(),
                labels(metadata),
                MemberPod.cluster(pod, text(metadata.getNamespace())),
                JoinMethod.of(pod),
                new PodInfo.Location(
                        ips(status),
                        text(spec.getNodeName()).intern(),
                        (zone.isEmpty() ? zones.apply(text(spec.getNodeName())) : zone).intern(),
                        text(spec.getHostname()),
                        text(spec.getSubdomain()).intern()),
                new PodInfo.Status(
                        text(status.getPhase()).intern(),
                        isReady(status) || isReadyButForTheSidecar(pod, status),
                        metadata.getDeletionTimestamp() != null,
                        "true".equals(entry(metadata.getAnnotations(), MemberPod.DRAIN_ANNOTATION))
                                || lead.drainedForTrial(),
                        WaitingPod.of(pod),
                        metadata.getCreationTimestamp() == null
                                ? Instant.EPOCH
                                : Instant.parse(metadata.getCreationTimestamp()),
                        MemberPod.restoredAt(pod)),
                new PodInfo.Containers(
                        List.copyOf(MemberPod.memberContainers(pod)),
                        containers(spec, status),
                        failedInit(spec, status)),
                PodRun.LEAD_READY.equals(entry(metadata.getAnnotations(), PodRun.LEAD_ANNOTATION)),
                lead);
    }

    private static boolean isReady(PodStatus status) {
        return hasCondition(status, "Ready");
    }

    private static boolean hasCondition(PodStatus status, String type) {
        return status.getConditions().stream()
                .anyMatch(condition -> type.equals(condition.getType()) && "True".equals(condition.getStatus()));
    }

    /**
     * Whether a pod with a trial is ready apart from its sidecar. A leader on trial must get traffic. Its sidecar knows
     * sooner than the kubelet whether its own probes pass.
     */
    private static boolean isReadyButForTheSidecar(Pod pod, PodStatus status) {
        return (PodTrial.of(pod).isPresent() || PodTrial.isPreview(pod))
                && !status.getContainerStatuses().isEmpty()
                && status.getContainerStatuses().stream()
                        .allMatch(container -> MemberPod.memberContainers(pod).contains(container.getName())
                                ? state(container) instanceof ContainerState.Running
                                : Boolean.TRUE.equals(container.getReady()));
    }

    private static Map<String, String> labels(ObjectMeta metadata) {
        return metadata.getLabels() == null
                ? Map.of()
                : metadata.getLabels().entrySet().stream()
                        .filter(label -> label.getValue() != null)
                        .collect(Collectors.toUnmodifiableMap(
                                label -> label.getKey().intern(),
                                label -> label.getValue().intern()));
    }

    private static LeadInfo lead(Pod pod, PodStatus status) {
        Map<String, String> annotations = pod.getMetadata().getAnnotations();
        boolean runsWhileLeader = MemberPod.runsWhileLeader(pod);
        String leads = entry(annotations, MemberPod.LEAD_ANNOTATION);
        LeadInfo lead = new LeadInfo(
                runsWhileLeader,
                MemberPod.isChecked(pod),
                Optional.ofNullable(pod.getMetadata().getLabels()).map(labels -> labels.get(MemberPod.LEADER_LABEL)),
                trial(pod, status),
                runsWhileLeader
                        ? PodRevision.of(pod).map(PodRevision::id).orElse("").intern()
                        : "",
                "true".equals(entry(annotations, PodTrial.HOLD_ANNOTATION)),
                priority(entry(annotations, MemberPod.PRIORITY_ANNOTATION).strip()),
                WhileLeaderOptions.warnings(pod).stream().map(String::intern).toList(),
                runsWhileLeader ? PodTrial.timeoutOf(pod) : Duration.ZERO,
                runsWhileLeader && leads.equals(MemberPod.LEAD_WHILE_READY),
                MemberPod.hasHook(pod),
                MemberPod.hasStandbyCheck(pod),
                MemberPod.hasStopCommand(pod),
                runsWhileLeader || !leads.isEmpty() ? entry(annotations, MemberPod.DELETION_COST_ANNOTATION) : "");
        return lead.equals(LeadInfo.NONE) ? LeadInfo.NONE : lead;
    }

    private static Optional<PodInfo.TrialInfo> trial(Pod pod, PodStatus status) {
        ObjectMeta metadata = pod.getMetadata();
        Optional<PodTrial> terms = PodTrial.of(pod);
        if (terms.isEmpty() && !PodTrial.isPreview(pod)) {
            return Optional.empty();
        }
        return Optional.of(new PodInfo.TrialInfo(
                terms,
                PodRevision.of(pod)
                        .orElseGet(() -> new PodRevision(
                                text(metadata.getUid()), text(metadata.getName()), text(metadata.getName()))),
                entry(metadata.getAnnotations(), PodTrial.STATE_ANNOTATION),
                isReady(status),
                hasCondition(status, "DisruptionTarget")));
    }

    private static int priority(String text) {
        return LeadPriority.problem(text).isEmpty() ? Integer.parseInt(text) : 0;
    }

    private static List<String> ips(PodStatus status) {
        List<String> ips = status.getPodIPs().stream()
                .map(PodIP::getIp)
                .filter(ip -> ip != null && !ip.isEmpty())
                .toList();
        return ips.isEmpty() && !text(status.getPodIP()).isEmpty() ? List.of(status.getPodIP()) : ips;
    }

    private static List<ContainerInfo> containers(PodSpec spec, PodStatus status) {
        List<ContainerInfo> views = new ArrayList<>();
        for (Container container : spec.getContainers()) {
            views.add(container(container, status.getContainerStatuses(), false));
        }
        for (Container container : spec.getInitContainers()) {
            if ("Always".equals(container.getRestartPolicy())) {
                views.add(container(container, status.getInitContainerStatuses(), true));
            }
        }
        return List.copyOf(views);
    }

    private static Optional<ContainerInfo> failedInit(PodSpec spec, PodStatus status) {
        return spec.getInitContainers().stream()
                .filter(container -> !"Always".equals(container.getRestartPolicy()))
                .map(container -> container(container, status.getInitContainerStatuses(), false))
                .filter(init -> init.state() instanceof ContainerState.Terminated end
                        ? end.exitCode() != 0
                        : init.lastEnd().isPresent())
                .findFirst();
    }

    private static ContainerInfo container(Container container, List<ContainerStatus> statuses, boolean sidecar) {
        Optional<ContainerStatus> status = statuses.stream()
                .filter(each -> container.getName().equals(each.getName()))
                .findFirst();
        return new ContainerInfo(
                container.getName().intern(),
                status.map(each -> text(each.getContainerID())).orElse(""),
                status.map(PodInfoReader::state).orElseGet(() -> new ContainerState.Waiting("")),
                status.flatMap(each -> Optional.ofNullable(each.getLastState()))
                        .flatMap(last -> Optional.ofNullable(last.getTerminated()))
                        .map(PodInfoReader::terminated),
                status.flatMap(each -> Optional.ofNullable(each.getRestartCount()))
                        .orElse(0),
                sidecar,
                container.getPorts().stream()
                        .filter(port -> port.getContainerPort() != null)
                        .map(port -> new ContainerInfo.PortInfo(
                                text(port.getName()).intern(),
                                port.getContainerPort(),
                                port.getProtocol() == null
                                        ? "TCP"
                                        : port.getProtocol().intern()))
                        .toList());
    }

    private static ContainerState state(ContainerStatus status) {
        var state = status.getState();
        if (state != null && state.getTerminated() != null) {
            return terminated(state.getTerminated());
        }
        if (state != null && state.getRunning() != null) {
            return new ContainerState.Running();
        }
        return new ContainerState.Waiting(
                state == null || state.getWaiting() == null
                        ? ""
                        : text(state.getWaiting().getReason()).intern());
    }

    private static ContainerState.Terminated terminated(ContainerStateTerminated terminated) {
        return new ContainerState.Terminated(
                text(terminated.getContainerID()),
                text(terminated.getReason()).intern(),
                terminated.getExitCode() == null ? -1 : terminated.getExitCode());
    }

    private static String entry(@Nullable Map<String, String> entries, String key) {
        return entries == null ? "" : text(entries.get(key));
    }

    private static String text(@Nullable String text) {
        return text == null ? "" : text;
    }
}
