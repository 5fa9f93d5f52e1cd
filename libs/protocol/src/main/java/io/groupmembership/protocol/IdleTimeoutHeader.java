package io.groupmembership.protocol;

import java.time.Duration;
import java.util.Optional;

/** The header in which a stream announces after how many seconds of silence its client should use another node. */
public final class IdleTimeoutHeader {
    public static final String NAME = "Gm-Idle-Timeout";

    private IdleTimeoutHeader() {}

    /** Returns the announced timeout, or {@code max} if the value is missing, invalid or longer. */
    public static Duration parse(Optional<String> value, Duration max) {
        return value.filter(text -> text.matches("[1-9][0-9]{0,5}"))
                .map(text -> Duration.ofSeconds(Long.parseLong(text)))
                .filter(timeout -> timeout.compareTo(max) < 0)
                .orElse(max);
    }
}
