package io.groupmembership.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The sidecar that is injected into the pods of a cluster's members. A pod's annotation overrides readiness.
 *
 * @param image defaults to that of the operator's release
 * @param imagePullSecrets for the image, in the namespace of each pod
 * @param startup has no effect: the application's containers wait for the sidecar, and the pod joins once they run
 * @param readiness what the pod's readiness requires in addition to the application's own probe
 * @param readyOnceJoined whether all pods are ready only from their first join on, unless readiness requires more
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record SidecarTemplate(
        @Nullable String image,
        @Nullable ImagePullPolicy imagePullPolicy,
        List<LocalObjectReference> imagePullSecrets,
        @Nullable ResourceRequirements resources,
        @Nullable Startup startup,
        @Nullable Readiness readiness,
        @Nullable Boolean readyOnceJoined) {
    public static final SidecarTemplate EMPTY = new SidecarTemplate(null, null, List.of(), null, null, null, null);

    private static final String CPU_LIMIT_IF_REQUIRED = "cpuLimitIfRequired";

    public SidecarTemplate(
            @Nullable String image,
            @Nullable ImagePullPolicy imagePullPolicy,
            @Nullable List<LocalObjectReference> imagePullSecrets,
            @Nullable ResourceRequirements resources,
            @Nullable Startup startup,
            @Nullable Readiness readiness,
            @Nullable Boolean readyOnceJoined) {
        this.image = image;
        this.imagePullPolicy = imagePullPolicy;
        this.imagePullSecrets = imagePullSecrets == null ? List.of() : List.copyOf(imagePullSecrets);
        this.resources = resources;
        this.startup = startup;
        this.readiness = readiness;
        this.readyOnceJoined = readyOnceJoined;
    }

    /** Both values make the application's containers wait until the agent answers. */
    public enum Startup {
        @JsonProperty("member")
        MEMBER,
        @JsonProperty("agent")
        AGENT
    }

    /** Whether the pod is ready only while it is a member. */
    public enum Readiness {
        @JsonProperty("none")
        NONE,
        @JsonProperty("member")
        MEMBER
    }

    public ImagePullPolicy imagePullPolicyOrDefault() {
        return imagePullPolicy == null ? ImagePullPolicy.IF_NOT_PRESENT : imagePullPolicy;
    }

    public ResourceRequirements resourcesOrDefault() {
        return resources == null ? defaultResources() : resources;
    }

    public Startup startupOrDefault() {
        return startup == null ? Startup.MEMBER : startup;
    }

    public Readiness readinessOrDefault() {
        return readiness == null ? Readiness.NONE : readiness;
    }

    /** Returns a new object each time, because it is mutable. */
    public static ResourceRequirements defaultResources() {
        return new ResourceRequirementsBuilder()
                .addToRequests("cpu", new Quantity("10m"))
                .addToRequests("memory", new Quantity("48Mi"))
                .addToLimits("memory", new Quantity("96Mi"))
                .addToAdditionalProperties(CPU_LIMIT_IF_REQUIRED, "500m")
                .build();
    }

    /** Reads the CPU limit for pods whose containers all have one. Kubernetes' own type has no such field. */
    public static Optional<Quantity> cpuLimitIfRequired(ResourceRequirements resources) {
        return Optional.ofNullable(resources.getAdditionalProperties().get(CPU_LIMIT_IF_REQUIRED))
                .map(amount -> new Quantity(amount.toString()));
    }
}
