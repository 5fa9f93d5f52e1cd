package io.groupmembership.membership.kv;

/**
 * A value of the key-value store. The array is never changed.
 *
 * @param version grows with each write in the cluster, so no version of any key is ever repeated
 */
@SuppressWarnings("ArrayRecordComponent") // never compared or changed, and copying 512 KiB is expensive
public record KvEntry(byte[] value, long version) {}
