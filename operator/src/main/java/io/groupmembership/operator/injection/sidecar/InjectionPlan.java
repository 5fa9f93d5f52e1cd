package io.groupmembership.operator.injection.sidecar;

import io.fabric8.kubernetes.api.model.HostAlias;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.groupmembership.crds.ImagePullPolicy;
import io.groupmembership.operator.injection.whileleader.WhileLeaderOptions;
import io.groupmembership.operator.kubernetes.ClusterKey;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Everything that is added to a pod. {@link SidecarContainer} and {@code PodMutator} convert it for Kubernetes.
 *
 * @param identity how the sidecar verifies the nodes, and identifies itself to them
 * @param pullSecrets for the image, in the namespace of the pod
 * @param podResources the new amounts in the pod's own {@code spec.resources}, by their paths below that
 * @param user the user id of the sidecar; empty if Kubernetes chooses it
 * @param setsSeccomp false on OpenShift, where some constraints refuse every profile, and the others add one
 * @param nodesAlias the address of the nodes, for a pod without the cluster's DNS
 * @param applicationPort the application's port on the pod's address
 * @param metadata as {@code key=value,key=value}, or empty
 * @param passesThrough whether the application may use the sidecar's identity for other groups and for keys
 * @param whileLeader empty if the command always runs
 * @param annotations to set on the pod, in order of their keys
 * @param warnings shown to the user who creates the pod
 */
public record InjectionPlan(
        String group,
        ClusterKey cluster,
        SidecarIdentity identity,
        String image,
        ImagePullPolicy imagePullPolicy,
        List<LocalObjectReference> pullSecrets,
        ResourceRequirements resources,
        Map<String, Quantity> podResources,
        Optional<Long> user,
        boolean setsSeccomp,
        SidecarWait sidecarWait,
        PodReadiness readiness,
        SidecarPorts ports,
        Optional<HostAlias> nodesAlias,
        int applicationPort,
        String metadata,
        boolean passesThrough,
        Optional<String> stopGrace,
        Optional<WhileLeaderOptions> whileLeader,
        Map<String, String> annotations,
        List<String> warnings) {
    public InjectionPlan {
        annotations = Collections.unmodifiableMap(new TreeMap<>(annotations));
        warnings = List.copyOf(warnings);
    }
}
