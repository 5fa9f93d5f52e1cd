package io.groupmembership.node.api.members;

import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.protocol.LeadPriority;
import io.groupmembership.protocol.Limits;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Validates a member's metadata: keys of printable ASCII, values of any text, together at most 4 KiB in UTF-8. */
final class MetadataValidation {
    private MetadataValidation() {}

    /** Returns the metadata as sent, or none. Throws a problem that names the first invalid entry. */
    static Map<String, String> check(String field, @Nullable Map<String, @Nullable String> metadata) {
        if (metadata == null) {
            return Map.of();
        }
        if (metadata.size() > Limits.METADATA_ENTRIES) {
            throw Problems.invalidField(
                    field, "must have at most " + Limits.METADATA_ENTRIES + " entries, not " + metadata.size());
        }
        long bytes = 0;
        for (Map.Entry<String, @Nullable String> entry : metadata.entrySet()) {
            String key = entry.getKey();
            if (key.isEmpty() || !key.chars().allMatch(c -> c > ' ' && c <= '~')) {
                throw Problems.invalidField(field, "must have non-empty keys of printable ASCII without spaces");
            }
            String value = entry.getValue();
            if (value == null) {
                throw Problems.invalidField(field + "." + shortened(key), "must not be null");
            }
            long valueBytes = utf8Bytes(value);
            if (valueBytes < 0) {
                throw Problems.invalidField(field + "." + shortened(key), "must be valid Unicode text");
            }
            if (key.equals(LeadPriority.KEY)) {
                LeadPriority.problem(value).ifPresent(problem -> {
                    throw Problems.invalidField(field + "." + key, problem);
                });
            }
            bytes += key.length() + valueBytes;
        }
        if (bytes > Limits.METADATA_BYTES) {
            throw Problems.invalidField(
                    field, "must have at most " + Limits.METADATA_BYTES + " bytes in UTF-8, not " + bytes);
        }
        @SuppressWarnings("NullAway") // null values were rejected above
        Map<String, String> checked = metadata;
        return checked;
    }

    /** The text's length in UTF-8; -1 if it has half of a surrogate pair. */
    static long utf8Bytes(String text) {
        long bytes = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < 0x80) {
                bytes++;
            } else if (c < 0x800) {
                bytes += 2;
            } else if (!Character.isSurrogate(c)) {
                bytes += 3;
            } else if (Character.isHighSurrogate(c)
                    && i + 1 < text.length()
                    && Character.isLowSurrogate(text.charAt(i + 1))) {
                bytes += 4;
                i++;
            } else {
                return -1;
            }
        }
        return bytes;
    }

    private static String shortened(String key) {
        return key.length() <= 64 ? key : key.substring(0, 64) + "…";
    }
}
