package io.groupmembership.client.http;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A request that can be sent to any server.
 *
 * @param path starts with a slash, includes the query, percent-encoded
 * @param body null if there is none; JSON unless a header says otherwise
 */
@SuppressWarnings("ArrayRecordComponent")
public record Request(String method, String path, Map<String, String> headers, byte @Nullable [] body) {
    public static final String IDEMPOTENCY_KEY = "Idempotency-Key";
    private static final String UNRESERVED = "-._~:=/";

    public static Request get(String path) {
        return new Request("GET", path, Map.of(), null);
    }

    /** A write with a new idempotency key: it is applied once, even if it is sent again or to another server. */
    public static Request write(String method, String path, byte @Nullable [] body) {
        return new Request(
                method, path, Map.of(IDEMPOTENCY_KEY, UUID.randomUUID().toString()), body);
    }

    /** The idempotency key; empty if the request changes nothing, or can safely be repeated. */
    public Optional<String> idempotencyKey() {
        return Optional.ofNullable(headers.get(IDEMPOTENCY_KEY));
    }

    /** The headers to send: a body needs its type. */
    public Map<String, String> allHeaders() {
        return body == null || headers.containsKey("Content-Type")
                ? headers
                : header("Content-Type", "application/json").headers;
    }

    /** Returns a copy with one more header. */
    public Request header(String name, String value) {
        Map<String, String> more = new LinkedHashMap<>(headers);
        more.put(name, value);
        return new Request(method, path, more, body);
    }

    /** Returns a copy with another query parameter; the value needs no encoding. */
    public Request query(String name, String value) {
        return new Request(
                method, path + (path.indexOf('?') < 0 ? "?" : "&") + name + "=" + encoded(value), headers, body);
    }

    /** Encodes a name or key for a path. Slashes stay, because keys contain them and names don't. */
    public static String encoded(String text) {
        StringBuilder path = new StringBuilder(text.length());
        for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
            char c = (char) (b & 0xFF);
            boolean plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
            if (plain || UNRESERVED.indexOf(c) >= 0) {
                path.append(c);
            } else {
                path.append('%').append(hex(c >> 4)).append(hex(c & 0xF));
            }
        }
        return path.toString();
    }

    private static char hex(int digit) {
        return Character.toUpperCase(Character.forDigit(digit, 16));
    }
}
