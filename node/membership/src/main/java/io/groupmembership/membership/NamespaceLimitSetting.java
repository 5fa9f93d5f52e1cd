package io.groupmembership.membership;

import io.groupmembership.protocol.NamespaceLimit;

/**
 * One limit of one namespace.
 *
 * @param namespace its name, or {@link #DEFAULTS} for all namespaces without a limit of their own
 * @param max the maximum, or {@link #NONE} to remove the limit
 */
public record NamespaceLimitSetting(String namespace, NamespaceLimit limit, long max) {
    public static final String DEFAULTS = "";
    public static final long NONE = -1;
}
