package io.groupmembership.protocol.lease;

/**
 * One term of a shard's ownership.
 *
 * @param token the fencing token, which is larger than that of every earlier owner of the shard
 */
public record Grant(int shard, long token) {}
