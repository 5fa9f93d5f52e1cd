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
import java.util.stream.Stream;

/**
 * The properties of a labelled pod that the operator needs. Missing strings are empty.
 *
 * @param group the group that its label names
 * @param cluster the cluster that its annotation names
 * @param leadsWhenReady whether it may lead its group only while it is ready
 */
public record PodInfo(
        String namespace,
        String name,
        UUID uid,
        String resourceVersion,
        String group,
        Map<String, String> labels,
        Optional<ClusterKey> cluster,
        JoinMethod joinMethod,
        Location location,
        Status status,
        Containers containers,
        boolean leadsWhenReady,
        LeadInfo lead)
        implements SlimInformer.Info {
    /**
     * Where a pod runs, and how it is addressed.
     *
     * @param ips one address for each address family
     * @param zone the zone of its machine
     */
    public record Location(List<String> ips, String nodeName, String zone, String hostname, String subdomain) {}

    /**
     * Where a pod is in its lifecycle.
     *
     * @param phase Pending, Running, Succeeded, Failed or Unknown
     * @param ready whether it could serve: its Ready condition, ignoring what its sidecar reports to the nodes itself
     *     or still waits for
     * @param terminating whether it is being deleted
     * @param drained whether it should get no more work
     * @param waiting what it waits for, if its sidecar has not joined yet
     * @param createdAt when it was created, by the clock of the API server
     * @param restoredAt when it was restored from a backup, if it was
     */
    public record Status(
            String phase,
            boolean ready,
            boolean terminating,
            boolean drained,
            Optional<WaitingPod> waiting,
            Instant createdAt,
            Optional<Instant> restoredAt) {}

    /**
     * The containers of a pod.
     *
     * @param memberNames the names of the containers that make up the member
     * @param all those of {@code spec.containers}, in order, followed by the native sidecars
     * @param failedInit an init container that has failed, and has not succeeded since
     */
    public record Containers(List<String> memberNames, List<ContainerInfo> all, Optional<ContainerInfo> failedInit) {
        /** Returns the application containers that make up the member. */
        public Stream<ContainerInfo> ofMember() {
            return all.stream().filter(container -> !container.sidecar() && memberNames.contains(container.name()));
        }
    }

    /**
     * The settings and the state of a pod that concern the lead.
     *
     * @param runsWhileLeader whether its command runs only while it leads
     * @param checked whether its sidecar checks that command, and tells the nodes whether it is ready
     * @param label the value of the leader's label
     * @param revisionId that of its {@link PodRevision}, if it runs only while it leads, with or without a trial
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
            String revisionId,
            boolean drainedForTrial,
            int priority,
            List<String> warnings,
            Duration startTimeout,
            boolean handsOverIfUnready,
            boolean hasHook,
            boolean hasStandbyCheck,
            boolean hasStopCommand,
            String deletionCost) {
        /** Most pods share this instance, which saves memory. */
        public static final LeadInfo NONE = new LeadInfo(
                false,
                false,
                Optional.empty(),
                Optional.empty(),
                "",
                false,
                0,
                List.of(),
                Duration.ZERO,
                false,
                false,
                false,
                false,
                "");
    }

    /**
     * What a pod shows about the trial of its revision.
     *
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

    public boolean hasStandbyLabel() {
        return labels.containsKey(MemberPod.STANDBY_LABEL);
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
        return status.phase.equals("Succeeded") || status.phase.equals("Failed");
    }

    /** Whether it should be a member. */
    public boolean shouldBeMember() {
        return !status.terminating && !hasEnded();
    }

    /** Whether it may lead its group now, and should get work. */
    public boolean readyToLead() {
        return !status.drained && (status.ready || !leadsWhenReady);
    }

    /** The run of its application, as {@link PodRun} writes it; empty unless all member containers run. */
    public Optional<String> run() {
        Map<String, String> ids = new LinkedHashMap<>();
        for (String name : containers.memberNames) {
            Optional<ContainerInfo> running = containers
                    .ofMember()
                    .filter(container -> container.name().equals(name)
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
        for (ContainerInfo container : containers.all) {
            for (ContainerInfo.PortInfo port : container.ports()) {
                if (port.name().equals(portName) && port.protocol().equals(protocol)) {
                    return Optional.of(port.port());
                }
            }
        }
        return Optional.empty();
    }
}
