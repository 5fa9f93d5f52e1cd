package io.groupmembership.bench;

import io.groupmembership.protocol.heartbeat.HeartbeatKey;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The keys of all the load tool's members, by incarnation. Clients add them from the responses to joins, and the
 * responder uses them. About 150 bytes per member, or 15 MB for 100,000. Thread-safe.
 */
final class MemberKeys {
    private static final byte[] INCARNATION = ascii("\"incarnation\":");
    private static final byte[] KEY_ID = ascii("\"keyId\":");
    private static final byte[] KEY = ascii("\"key\":\"");

    private final Map<Long, HeartbeatKey> keys = new ConcurrentHashMap<>();

    @Nullable HeartbeatKey find(long incarnation) {
        return keys.get(incarnation);
    }

    int size() {
        return keys.size();
    }

    /**
     * Extracts all keys from the response to a join or a batch: JSON as nodes write it, without spaces, with a member's
     * incarnation before its key.
     *
     * @param body only the first {@code length} bytes are used
     */
    void extractKeys(byte[] body, int length) {
        long incarnation = 0;
        int at = 0;
        while (true) {
            int quote = indexOf(body, at, length, (byte) '"');
            if (quote < 0) {
                return;
            }
            if (isAt(body, quote, length, INCARNATION)) {
                at = quote + INCARNATION.length;
                incarnation = number(body, at, length);
            } else if (isAt(body, quote, length, KEY_ID)) {
                at = extractKey(incarnation, body, quote + KEY_ID.length, length);
            } else {
                at = quote + 1;
            }
        }
    }

    /** @param at the position of the key's id; returns where to continue */
    private int extractKey(long incarnation, byte[] body, int at, int length) {
        long keyId = number(body, at, length);
        int key = at;
        while (key < length && body[key] != '"' && body[key] != '}') {
            key++;
        }
        if (incarnation < 1 || !isAt(body, key, length, KEY)) {
            return key;
        }
        int from = key + KEY.length;
        int end = indexOf(body, from, length, (byte) '"');
        if (end < 0) {
            return length;
        }
        try {
            String base64 = new String(body, from, end - from, StandardCharsets.US_ASCII);
            keys.put(incarnation, HeartbeatKey.of((int) keyId, base64));
        } catch (IllegalArgumentException _) {
            // the member won't answer heartbeats, so the test will show the problem
        }
        return end + 1;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static int indexOf(byte[] bytes, int from, int end, byte wanted) {
        for (int i = from; i < end; i++) {
            if (bytes[i] == wanted) {
                return i;
            }
        }
        return -1;
    }

    private static boolean isAt(byte[] bytes, int at, int end, byte[] text) {
        return at + text.length <= end && Arrays.equals(bytes, at, at + text.length, text, 0, text.length);
    }

    /** The digits from this position on. */
    private static long number(byte[] bytes, int from, int end) {
        long number = 0;
        for (int i = from; i < end && bytes[i] >= '0' && bytes[i] <= '9'; i++) {
            number = number * 10 + (bytes[i] - '0');
        }
        return number;
    }
}
