package io.groupmembership.protocol;

import java.util.Optional;

/** The header in which a stream announces after how many seconds of silence its client should use another node. */
public final class IdleTimeoutHeader {
    public static final String NAME = "Gm-Idle-Timeout";

    private IdleTimeoutHeader() {}

    /** Returns the announced timeout, or the maximum if the value is missing, invalid or longer. */
    public static long parseMillis(Optional<String> value, long maxMillis) {
        return value.filter(text -> text.matches("[1-9][0-9]{0,5}"))
                .map(text -> Math.min(1_000 * Long.parseLong(text), maxMillis))
                .orElse(maxMillis);
    }
}
