package io.groupmembership.protocol.heartbeat;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Proves that one HTTP request comes from the holder of an incarnation's heartbeat key, without revealing the key.
 *
 * <pre>
 * HMAC-SHA256(key, "groupmembership request 1\n" method "\n" target "\n" bodyHash)
 * </pre>
 *
 * The key already belongs to one cluster, group, member and incarnation. The text is longer than the sealed part of a
 * datagram, so neither seal can stand in for the other.
 *
 * @param bodyHash SHA-256 in hexadecimal. It lets a node check the seal before it reads the body
 * @param seal in hexadecimal
 */
public record RequestProof(String memberId, long incarnation, int keyId, String bodyHash, String seal) {
    /** The header that carries the proof. */
    public static final String HEADER = "Gm-Member-Proof";

    private static final String PURPOSE = "groupmembership request 1\n";
    private static final Pattern TEXT =
            Pattern.compile("(\\S{1,256}) ([0-9]{1,18}) ([0-9]{1,5}) ([0-9a-f]{64}) ([0-9a-f]{64})");

    /** @param target the path from {@code /v1} on, with its query */
    public static RequestProof of(
            HeartbeatKey key, String memberId, long incarnation, String method, String target, byte[] body) {
        String bodyHash = hash(body);
        return new RequestProof(memberId, incarnation, key.id(), bodyHash, seal(key, method, target, bodyHash));
    }

    /** Parses a proof. Returns empty if the header's value is malformed. */
    public static Optional<RequestProof> parse(String value) {
        Matcher words = TEXT.matcher(value);
        return words.matches()
                ? Optional.of(new RequestProof(
                        words.group(1),
                        Long.parseLong(words.group(2)),
                        Integer.parseInt(words.group(3)),
                        words.group(4),
                        words.group(5)))
                : Optional.empty();
    }

    /** The value of the header. */
    public String text() {
        return memberId + " " + incarnation + " " + keyId + " " + bodyHash + " " + seal;
    }

    /** Verifies the HMAC in constant time. */
    public boolean isAuthentic(HeartbeatKey key, String method, String target) {
        return MessageDigest.isEqual(
                seal.getBytes(StandardCharsets.UTF_8),
                seal(key, method, target, bodyHash).getBytes(StandardCharsets.UTF_8));
    }

    public boolean covers(byte[] body) {
        return bodyHash.equals(hash(body));
    }

    private static String hash(byte[] body) {
        return HexFormat.of().formatHex(HmacSha256.sha256().digest(body));
    }

    private static String seal(HeartbeatKey key, String method, String target, String bodyHash) {
        byte[] message = (PURPOSE + method + "\n" + target + "\n" + bodyHash).getBytes(StandardCharsets.UTF_8);
        byte[] seal = new byte[HmacSha256.BYTES];
        new HmacSha256().sign(key.bytes(), message, message.length, seal);
        return HexFormat.of().formatHex(seal);
    }

    /** Leaves out the HMAC, with which the request could be replayed. */
    @Override
    public String toString() {
        return "RequestProof of " + memberId + " incarnation " + incarnation;
    }
}
