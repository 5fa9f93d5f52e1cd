package io.groupmembership.protocol.api;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keys of a namespace, in order.
 *
 * @param more whether there are more after the last one
 */
public record Keys(String namespace, List<Key> keys, boolean more) {
    /**
     * One key. If values were asked for, it has either {@code value} or {@code valueBase64}.
     *
     * @param bytes the size of the value
     * @param value the value, if it was requested and is text: UTF-8 without control characters, except tabs and line
     *     breaks
     * @param valueBase64 the value in Base64, if it was requested and is not such text
     */
    public record Key(
            String key,
            long version,
            int bytes,
            @Nullable String value,
            @Nullable String valueBase64) {

        public static Key withValue(String key, long version, byte[] value) {
            String text = text(value);
            return new Key(
                    key,
                    version,
                    value.length,
                    text,
                    text == null ? Base64.getEncoder().encodeToString(value) : null);
        }

        /** The bytes of the value; empty if the node did not send it. */
        public Optional<byte[]> content() {
            return value != null
                    ? Optional.of(value.getBytes(StandardCharsets.UTF_8))
                    : Optional.ofNullable(valueBase64).map(Base64.getDecoder()::decode);
        }

        private static @Nullable String text(byte[] value) {
            for (byte b : value) {
                // JSON would take six bytes for each
                if (b >= 0 && b < ' ' && b != '\t' && b != '\n' && b != '\r') {
                    return null;
                }
            }
            try {
                return StandardCharsets.UTF_8
                        .newDecoder()
                        .decode(ByteBuffer.wrap(value))
                        .toString();
            } catch (CharacterCodingException e) {
                return null;
            }
        }
    }
}
