package io.groupmembership.protocol.api;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The limits of namespaces, by their names in {@link io.groupmembership.protocol.NamespaceLimit}. In a request, null
 * stands for no limit.
 *
 * @param managed only in answers: whether they were set as a whole, and so can't be changed one by one
 * @param defaults the limits of each namespace that does not have its own
 * @param namespaces the limits of single namespaces
 */
public record NamespaceLimits(
        @Nullable Boolean managed,
        @Nullable Map<String, @Nullable Long> defaults,
        @Nullable Map<String, @Nullable Map<String, @Nullable Long>> namespaces) {}
