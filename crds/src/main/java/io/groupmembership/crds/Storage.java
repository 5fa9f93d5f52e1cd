package io.groupmembership.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.fabric8.kubernetes.api.model.Quantity;
import org.jspecify.annotations.Nullable;

/**
 * The volume that contains a node's data and votes. Once the cluster is formed, the class can't be changed, and the
 * size can't fall below that of the smallest volume.
 *
 * @param whenScaled what to do with the volume of a node that is removed by scaling down
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Storage(
        @Nullable Quantity size,
        @Nullable String storageClassName,
        @Nullable WhenScaled whenScaled) {
    public static final Quantity DEFAULT_SIZE = new Quantity("1Gi");
    public static final Storage DEFAULT = new Storage(DEFAULT_SIZE, null, WhenScaled.RETAIN);

    /** What to do with the volume of a node that is removed by scaling down. */
    public enum WhenScaled {
        @JsonProperty("Retain")
        RETAIN,
        @JsonProperty("Delete")
        DELETE
    }

    public Quantity sizeOrDefault() {
        return size == null ? DEFAULT_SIZE : size;
    }

    public WhenScaled whenScaledOrDefault() {
        return whenScaled == null ? WhenScaled.RETAIN : whenScaled;
    }
}
