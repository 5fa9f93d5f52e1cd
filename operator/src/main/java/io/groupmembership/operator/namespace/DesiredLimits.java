package io.groupmembership.operator.namespace;

import io.fabric8.kubernetes.api.model.Quantity;
import io.groupmembership.crds.NamespaceLimitsSpec;
import io.groupmembership.protocol.NamespaceLimit;
import io.groupmembership.protocol.api.NamespaceLimits;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides which namespace limits the nodes should have. Limits in the spec replace those that were set with gm. If the
 * spec has none, those of gm stay.
 */
final class DesiredLimits {
    static final NamespaceLimits NONE = new NamespaceLimits(false, Map.of(), Map.of());

    private DesiredLimits() {}

    /** Converts the spec's limits to the form in which the nodes report them. */
    static NamespaceLimits of(@Nullable NamespaceLimitsSpec spec) {
        if (spec == null) {
            return NONE;
        }
        Map<String, @Nullable Long> defaults = spec.defaults() == null ? new HashMap<>() : byName(spec.defaults());
        Map<String, @Nullable Map<String, @Nullable Long>> namespaces = new HashMap<>();
        for (NamespaceLimitsSpec.OfNamespace namespace : spec.namespaces()) {
            Map<String, @Nullable Long> own = byName(namespace.limits());
            if (!own.isEmpty()) {
                namespaces.put(namespace.name(), own);
            }
        }
        return new NamespaceLimits(!defaults.isEmpty() || !namespaces.isEmpty(), defaults, namespaces);
    }

    static boolean mustReplace(NamespaceLimits wanted, NamespaceLimits present) {
        return wanted.equals(NONE) ? Boolean.TRUE.equals(present.managed()) : !wanted.equals(present);
    }

    private static Map<String, @Nullable Long> byName(NamespaceLimitsSpec.Limits limits) {
        Map<String, @Nullable Long> named = new HashMap<>();
        for (NamespaceLimit limit : NamespaceLimit.values()) {
            Number max = switch (limit) {
                case KEY_BYTES -> limits.keyBytes() == null ? null : Quantity.getAmountInBytes(limits.keyBytes());
                case GROUPS -> limits.groups();
                case MEMBERS -> limits.members();
                case SHARDS -> limits.shards();
                case HEARTBEATS -> limits.heartbeats();
            };
            if (max != null) {
                named.put(limit.word(), max.longValue());
            }
        }
        return named;
    }
}
