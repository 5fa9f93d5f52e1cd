package io.groupmembership.protocol.api;

import org.jspecify.annotations.Nullable;

/**
 * A request to divide a group's work.
 *
 * @param count 0 ends sharding
 */
public record ShardSettings(@Nullable Integer count) {}
