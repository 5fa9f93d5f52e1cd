package io.groupmembership.protocol.heartbeat;

/**
 * Seals datagrams, and verifies seals: HMAC-SHA256 over the first 64 bytes, truncated to 16. One object per thread
 * serves any number of members; a key takes 32 bytes and nothing else. Both operations take about 0.3 µs, without
 * garbage. Not thread-safe.
 */
public final class DatagramSeal {
    private final HmacSha256 hmac = new HmacSha256();
    private final byte[] signature = new byte[HmacSha256.BYTES];

    public void seal(Datagram datagram, HeartbeatKey key) {
        byte[] bytes = datagram.bytes();
        hmac.sign(key.bytes(), bytes, Datagram.HMAC_OFFSET, signature);
        System.arraycopy(signature, 0, bytes, Datagram.HMAC_OFFSET, Datagram.HMAC_BYTES);
    }

    /** Verifies the HMAC in constant time. */
    public boolean isAuthentic(Datagram datagram, HeartbeatKey key) {
        byte[] bytes = datagram.bytes();
        hmac.sign(key.bytes(), bytes, Datagram.HMAC_OFFSET, signature);
        int difference = 0;
        for (int i = 0; i < Datagram.HMAC_BYTES; i++) {
            difference |= signature[i] ^ bytes[Datagram.HMAC_OFFSET + i];
        }
        return difference == 0;
    }
}
