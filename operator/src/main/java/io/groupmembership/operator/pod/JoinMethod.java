package io.groupmembership.operator.pod;

import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.Pod;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.operator.injection.annotations.AdmissionDeniedException;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.injection.placement.ClusterBinding;
import io.groupmembership.operator.injection.placement.ClusterChoice;
import io.groupmembership.operator.injection.placement.PodNamespace;
import io.groupmembership.operator.injection.sidecar.MemberOptions;
import io.groupmembership.operator.injection.sidecar.PodValidator;
import io.groupmembership.operator.injection.sidecar.SidecarIdentity;
import io.groupmembership.operator.kubernetes.ClusterKey;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** How a labelled pod becomes a member. Only a pod that had the label when it was created has a sidecar. */
public sealed interface JoinMethod {
    /**
     * The pod's sidecar joins by itself.
     *
     * @param group the one that the sidecar joins, whatever the label says now
     * @param tls whether it calls the nodes over TLS
     * @param token whether it has a service account token to authenticate with
     */
    record Sidecar(String group, boolean tls, boolean token) implements JoinMethod {}

    /**
     * The operator adds it as a member without an agent.
     *
     * @param port the nodes check it
     * @param cluster as written in the annotation
     */
    record Operator(int port, Map<String, String> metadata, Optional<String> cluster) implements JoinMethod {
        /** Chooses the cluster as the webhook would. */
        public Choice choose(
                PodNamespace namespace,
                List<GroupMembershipCluster> clusters,
                Set<ClusterKey> clustersOfPods,
                ClusterBinding binding) {
            try {
                return new Chosen(
                        ClusterKey.of(ClusterChoice.of(cluster, namespace, clusters, clustersOfPods, binding)));
            } catch (AdmissionDeniedException e) {
                return new None(e.denial().message());
            }
        }
    }

    /**
     * The pod can't become a member.
     *
     * @param reason a phrase
     */
    record None(String reason) implements JoinMethod, Choice {}

    /** The result of choosing a cluster. */
    sealed interface Choice {}

    record Chosen(ClusterKey cluster) implements Choice {}

    static JoinMethod of(Pod pod) {
        String group = MemberPod.group(pod).orElse("");
        if (MemberPod.sidecar(pod).isPresent()) {
            return new Sidecar(
                    MemberPod.sidecarSetting(pod, MemberPod.GROUP_VARIABLE)
                            .orElse(group)
                            .intern(),
                    MemberPod.sidecarSetting(pod, SidecarIdentity.CA_VARIABLE).isPresent(),
                    MemberPod.sidecarSetting(pod, SidecarIdentity.TOKEN_VARIABLE)
                            .isPresent());
        }
        Optional<String> exemption =
                PodValidator.exemption(pod, String.valueOf(pod.getMetadata().getNamespace()), false);
        if (exemption.isPresent()) {
            return new None("injection is switched off: " + exemption.get());
        }
        if (Boolean.TRUE.equals(MemberPod.spec(pod).getHostNetwork())) {
            return new None("it uses the host's network, and the nodes connect only to a pod's own address");
        }
        try {
            PodValidator.checkGroup(group);
            MemberOptions options = MemberOptions.read(pod);
            return port(pod, options)
                    .<JoinMethod>map(port -> new Operator(port, entries(options.metadata()), options.cluster()))
                    .orElseGet(() -> new None("it has no TCP port that the nodes could check: name one in the"
                            + " annotation " + MemberPod.PORT_ANNOTATION));
        } catch (AdmissionDeniedException e) {
            return new None(e.denial().message());
        }
    }

    private static Optional<Integer> port(Pod pod, MemberOptions options) {
        if (MemberPod.annotations(pod).containsKey(MemberPod.PORT_ANNOTATION)) {
            return Optional.of(options.applicationPort());
        }
        return MemberPod.members(pod).stream()
                .flatMap(container -> MemberPod.orEmpty(container.getPorts()).stream())
                .filter(port -> port.getProtocol() == null || port.getProtocol().equals("TCP"))
                .findFirst()
                .map(ContainerPort::getContainerPort);
    }

    private static Map<String, String> entries(String metadata) {
        return Arrays.stream(metadata.split(",", -1))
                .filter(entry -> !entry.isEmpty())
                .map(entry -> entry.split("=", 2))
                .collect(Collectors.toUnmodifiableMap(entry -> entry[0], entry -> entry[1]));
    }
}
