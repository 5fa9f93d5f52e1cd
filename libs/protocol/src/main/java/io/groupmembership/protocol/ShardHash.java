package io.groupmembership.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Maps keys to shards. All callers of a group must agree on this, so it never changes. */
public final class ShardHash {
    private ShardHash() {}

    /** The first four bytes of SHA-256 of the key's UTF-8, unsigned and big-endian, modulo the count. */
    public static int shardOf(String key, int count) {
        if (count < 1) {
            throw new IllegalArgumentException("count must be positive");
        }
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(key.getBytes(StandardCharsets.UTF_8));
            return Integer.remainderUnsigned(ByteBuffer.wrap(hash).getInt(), count);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }
}
