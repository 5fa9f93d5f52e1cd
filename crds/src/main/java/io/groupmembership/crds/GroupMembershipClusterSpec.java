package io.groupmembership.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The wanted state of a cluster. The API server fills in the schema's defaults. The methods {@code xOrDefault} do the
 * same for objects that did not come from it. Absent lists and maps are empty.
 *
 * @param replicas how many nodes: 1, 3, 5 or 7
 * @param image of the nodes; defaults to that of the operator's release
 * @param heartbeat for groups that don't specify it
 * @param podAnnotations on the pods of the nodes
 * @param podLabels on the pods of the nodes, in addition to the operator's
 * @param serviceAnnotations on the Service for clients
 * @param serviceLabels on the Service for clients, in addition to the operator's
 * @param serviceType of the Service for clients; ClusterIP if absent
 * @param env more settings of the nodes
 * @param security of the nodes' ports
 * @param startFrom what a new cluster starts from; empty if absent
 * @param namespaceLimits how much each namespace may use; if absent, gm can set limits
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record GroupMembershipClusterSpec(
        @Nullable Integer replicas,
        @Nullable String image,
        @Nullable ImagePullPolicy imagePullPolicy,
        List<LocalObjectReference> imagePullSecrets,
        @Nullable ResourceRequirements resources,
        @Nullable Storage storage,
        @Nullable Heartbeat heartbeat,
        @Nullable AllowedNamespaces allowedNamespaces,
        @Nullable SidecarTemplate sidecar,
        @Nullable Scheduling scheduling,
        Map<String, String> podAnnotations,
        Map<String, String> podLabels,
        Map<String, String> serviceAnnotations,
        Map<String, String> serviceLabels,
        @Nullable ServiceType serviceType,
        List<EnvVar> env,
        @Nullable Security security,
        @Nullable StartFrom startFrom,
        @Nullable NamespaceLimitsSpec namespaceLimits) {
    public static final int DEFAULT_REPLICAS = 3;
    public static final GroupMembershipClusterSpec EMPTY = new GroupMembershipClusterSpec(
            null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null,
            null);

    /** The type of the Service for clients. */
    public enum ServiceType {
        @JsonProperty("ClusterIP")
        CLUSTER_IP,
        @JsonProperty("NodePort")
        NODE_PORT,
        @JsonProperty("LoadBalancer")
        LOAD_BALANCER
    }

    /** Whether a new cluster is formed at once, or waits for a backup. */
    public enum StartFrom {
        @JsonProperty("Empty")
        EMPTY,
        @JsonProperty("Backup")
        BACKUP
    }

    public GroupMembershipClusterSpec(
            @Nullable Integer replicas,
            @Nullable String image,
            @Nullable ImagePullPolicy imagePullPolicy,
            @Nullable List<LocalObjectReference> imagePullSecrets,
            @Nullable ResourceRequirements resources,
            @Nullable Storage storage,
            @Nullable Heartbeat heartbeat,
            @Nullable AllowedNamespaces allowedNamespaces,
            @Nullable SidecarTemplate sidecar,
            @Nullable Scheduling scheduling,
            @Nullable Map<String, String> podAnnotations,
            @Nullable Map<String, String> podLabels,
            @Nullable Map<String, String> serviceAnnotations,
            @Nullable Map<String, String> serviceLabels,
            @Nullable ServiceType serviceType,
            @Nullable List<EnvVar> env,
            @Nullable Security security,
            @Nullable StartFrom startFrom,
            @Nullable NamespaceLimitsSpec namespaceLimits) {
        this.replicas = replicas;
        this.image = image;
        this.imagePullPolicy = imagePullPolicy;
        this.imagePullSecrets = imagePullSecrets == null ? List.of() : List.copyOf(imagePullSecrets);
        this.resources = resources;
        this.storage = storage;
        this.heartbeat = heartbeat;
        this.allowedNamespaces = allowedNamespaces;
        this.sidecar = sidecar;
        this.scheduling = scheduling;
        this.podAnnotations = sorted(podAnnotations);
        this.podLabels = sorted(podLabels);
        this.serviceAnnotations = sorted(serviceAnnotations);
        this.serviceLabels = sorted(serviceLabels);
        this.serviceType = serviceType;
        this.env = env == null ? List.of() : List.copyOf(env);
        this.security = security;
        this.startFrom = startFrom;
        this.namespaceLimits = namespaceLimits;
    }

    private static Map<String, String> sorted(@Nullable Map<String, String> entries) {
        return entries == null ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(entries));
    }

    public int replicasOrDefault() {
        return replicas == null ? DEFAULT_REPLICAS : replicas;
    }

    public ImagePullPolicy imagePullPolicyOrDefault() {
        return imagePullPolicy == null ? ImagePullPolicy.IF_NOT_PRESENT : imagePullPolicy;
    }

    public ResourceRequirements resourcesOrDefault() {
        return resources == null ? defaultResources() : resources;
    }

    public Storage storageOrDefault() {
        return storage == null ? Storage.DEFAULT : storage;
    }

    public Heartbeat heartbeatOrDefault() {
        return heartbeat == null ? Heartbeat.DEFAULT : heartbeat.orElse(Heartbeat.DEFAULT);
    }

    public AllowedNamespaces allowedNamespacesOrDefault() {
        return allowedNamespaces == null ? AllowedNamespaces.DEFAULT : allowedNamespaces;
    }

    public SidecarTemplate sidecarOrDefault() {
        return sidecar == null ? SidecarTemplate.EMPTY : sidecar;
    }

    public Scheduling schedulingOrDefault() {
        return scheduling == null ? Scheduling.EMPTY : scheduling;
    }

    public Security securityOrDefault() {
        return security == null ? Security.DEFAULT : security;
    }

    /** Returns a new object each time, because it is mutable. */
    public static ResourceRequirements defaultResources() {
        return new ResourceRequirementsBuilder()
                .addToRequests("cpu", new Quantity("300m"))
                .addToRequests("memory", new Quantity("384Mi"))
                .addToLimits("memory", new Quantity("2Gi"))
                .build();
    }
}
