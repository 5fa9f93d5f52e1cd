package io.groupmembership.protocol.lease;

/**
 * One term of a shard's ownership.
 *
 * @param token larger than that of every earlier owner of the shard
 */
public record Grant(int shard, long token) {}
