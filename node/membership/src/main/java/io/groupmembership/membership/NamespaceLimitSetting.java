package io.groupmembership.membership;

import io.groupmembership.protocol.NamespaceLimit;

/**
 * One limit of one namespace.
 *
 * @param namespace {@link #DEFAULTS} for all that don't have their own
 * @param max {@link #NONE} removes the limit
 */
public record NamespaceLimitSetting(String namespace, NamespaceLimit limit, long max) {
    public static final String DEFAULTS = "";
    public static final long NONE = -1;
}
