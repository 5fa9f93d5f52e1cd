package io.groupmembership.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How much of a cluster each namespace may use. Each limit of a namespace is its own, or else the default, or else
 * there is none.
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record NamespaceLimitsSpec(@Nullable Limits defaults, List<OfNamespace> namespaces) {
    public NamespaceLimitsSpec(@Nullable Limits defaults, @Nullable List<OfNamespace> namespaces) {
        this.defaults = defaults;
        this.namespaces = namespaces == null ? List.of() : List.copyOf(namespaces);
    }

    /** The limits of one namespace. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record OfNamespace(String name, Limits limits) {}

    /**
     * A set of limits. Absent fields set no limit.
     *
     * @param heartbeats how many heartbeats per second the members with three seats may cause
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Limits(
            @Nullable Quantity keyBytes,
            @Nullable Integer groups,
            @Nullable Integer members,
            @Nullable Integer shards,
            @Nullable Integer heartbeats) {}
}
