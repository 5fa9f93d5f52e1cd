package io.groupmembership.protocol.api;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A page of the namespaces that have groups or keys, by name.
 *
 * @param next the parameter {@code after} for the next page; null on the last one
 */
public record Namespaces(List<Usage> namespaces, @Nullable String next) {
    /**
     * Both maps have the names in {@link io.groupmembership.protocol.NamespaceLimit}.
     *
     * @param limits the limits that apply: the namespace's own, or else the defaults
     */
    public record Usage(String namespace, Map<String, Long> used, Map<String, Long> limits) {}
}
