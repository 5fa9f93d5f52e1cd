package io.groupmembership.operator.pod;

import io.groupmembership.operator.informer.SlimInformer;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.injection.whileleader.PodRevision;
import io.groupmembership.operator.injection.whileleader.PodTrial;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.pod.ContainerInfo.ContainerState;
import io.groupmembership.protocol.PodRun;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * A labelled pod, with the properties that the operator needs. Missing texts are empty.
 *
 * @param group the group in the label
 * @param ips one for each address family
 * @param phase Pending, Running, Succeeded, Failed or Unknown
 * @param ready whether it could serve: its Ready condition, without what its sidecar reports to the nodes or waits for
 * @param terminating whether it is being deleted
 * @param zone of its machine
 * @param cluster the cluster in its annotation
 * @param joinMethod how it becomes a member
 * @param memberContainers the names of the containers that make up the member
 * @param containers those of {@code spec.containers}, in order, and the sidecars
 * @param failedInit an init container that has failed, and has not succeeded since
 * @param leadsWhenReady whether it may lead its group only while it is ready
 * @param drained whether it should get no more work
 * @param lead what depends on whether it leads
 * @param waiting what it waits for, if its sidecar has not joined yet
 * @param createdAt by the clock of the API server
 * @param restoredAt when it was restored from a backup, if it was
 */
public record PodInfo(
        String namespace,
        String name,
        UUID uid,
        String resourceVersion,
        String group,
        List<String> ips,
        String phase,
        boolean ready,
        boolean terminating,
        String nodeName,
        String zone,
        String hostname,
        String subdomain,
        Optional<ClusterKey> cluster,
        JoinMethod joinMethod,
        List<String> memberContainers,
        List<ContainerInfo> containers,
        Optional<ContainerInfo> failedInit,
        boolean leadsWhenReady,
        boolean drained,
        LeadInfo lead,
        Optional<WaitingPod> waiting,
        Instant createdAt,
        Optional<Instant> restoredAt,
        Map<String, String> labels)
        implements SlimInformer.Info {
    /**
     * @param runsWhileLeader whether its command runs only while it leads
     * @param checked whether its sidecar checks that command, and tells the nodes whether it is ready
     * @param label the value of the leader's label
     * @param drainedForTrial whether it is drained because of a trial
     * @param startTimeout how long its command may take to become ready
     * @param handsOverIfUnready whether it should lose the lead if it stays unready
     * @param deletionCost its annotation, if it depends on the lead
     */
    public record LeadInfo(
            boolean runsWhileLeader,
            boolean checked,
            Optional<String> label,
            Optional<TrialInfo> trial,
            boolean drainedForTrial,
            int priority,
            List<String> warnings,
            Duration startTimeout,
            boolean handsOverIfUnready,
            boolean hasHook,
            String deletionCost) {
        /** Shared by most pods. */
        public static final LeadInfo NONE = new LeadInfo(
                false, false, Optional.empty(), Optional.empty(), false, 0, List.of(), Duration.ZERO, false, false, "");
    }

    /**
     * @param terms empty if its revision waits until the present one is gone
     * @param state the operator's annotation
     * @param isReady the pod's Ready condition, which includes the sidecar's word that the trial is passed
     * @param isEvicted whether Kubernetes ends it because of a disruption
     */
    public record TrialInfo(
            Optional<PodTrial> terms, PodRevision revision, String state, boolean isReady, boolean isEvicted) {}

    /** Whether it has a label of the leader. */
    public boolean hasLeaderLabels() {
        return lead.label().isPresent() || labels.containsKey(MemberPod.SERVING_LABEL);
    }

    public int heartbeatPort() {
        return port(MemberPod.HEARTBEAT_PORT_NAME, "UDP").orElse(MemberPod.HEARTBEAT_PORT);
    }

    /** Whether it has the sidecar. */
    public boolean injected() {
        return joinMethod instanceof JoinMethod.Sidecar;
    }

    /** Whether none of its containers will run again. */
    public boolean hasEnded() {
        return phase.equals("Succeeded") || phase.equals("Failed");
    }

    /** Whether it should be a member. */
    public boolean shouldBeMember() {
        return !terminating && !hasEnded();
    }

    /** Whether it may lead its group now, and should get work. */
    public boolean readyToLead() {
        return !drained && (ready || !leadsWhenReady);
    }

    /** The run of its application, as {@link PodRun} writes it; empty unless all member containers run. */
    public Optional<String> run() {
        Map<String, String> ids = new LinkedHashMap<>();
        for (String name : memberContainers) {
            Optional<ContainerInfo> running = containers.stream()
                    .filter(container -> !container.sidecar()
                            && container.name().equals(name)
                            && container.state() instanceof ContainerState.Running
                            && !container.containerId().isEmpty())
                    .findFirst();
            if (running.isEmpty()) {
                return Optional.empty();
            }
            ids.put(name, running.get().containerId());
        }
        return ids.isEmpty() ? Optional.empty() : Optional.of(PodRun.of(ids));
    }

    /** The port number with this name and protocol, from the first container that has one. */
    public Optional<Integer> port(String portName, String protocol) {
        for (ContainerInfo container : containers) {
            for (ContainerInfo.PortInfo port : container.ports()) {
                if (port.name().equals(portName) && port.protocol().equals(protocol)) {
                    return Optional.of(port.port());
                }
            }
        }
        return Optional.empty();
    }
}
