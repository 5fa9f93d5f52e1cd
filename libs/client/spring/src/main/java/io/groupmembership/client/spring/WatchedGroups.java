package io.groupmembership.client.spring;

import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What the health indicator needs from {@link GroupDiscoveryClient}, which can't be loaded without Spring Cloud.
 *
 * @param problems why groups are not followed now, by their names
 */
record WatchedGroups(Supplier<Map<String, String>> problems, Predicate<String> hasView) {}
