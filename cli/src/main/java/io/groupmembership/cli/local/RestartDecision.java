package io.groupmembership.cli.local;

import java.time.Duration;

/**
 * Decides whether to restart a node that ended, and after what backoff.
 *
 * <p>A node exits with 3 if its configuration or identity is wrong, and with 4 if its storage is damaged. A restart
 * would not help, so it stays down and the user is told. After any other exit it is restarted, and also if Java
 * exits with 3 because it ran out of heap. The backoff doubles from
 * half a second to ten while the node keeps failing, and is short again once it has run for half a minute.
 */
public sealed interface RestartDecision {
    int CONFIGURATION_PROBLEM = 3;
    int STORAGE_DAMAGED = 4;

    /** How Java's last line begins with {@code -XX:+ExitOnOutOfMemoryError}. */
    String OUT_OF_MEMORY = "Terminating due to java.lang.OutOfMemoryError";

    Duration MIN_BACKOFF = Duration.ofMillis(500);
    Duration MAX_BACKOFF = Duration.ofSeconds(10);
    Duration STEADY_AFTER = Duration.ofSeconds(30);

    /** Restart it after the backoff. */
    record Restart(Duration backoff) implements RestartDecision {}

    /** Leave it down and report why. */
    record GiveUp() implements RestartDecision {}

    /**
     * @param exitStatus the exit status of the process
     * @param lastMessage its last message
     * @param ranFor how long it had run
     * @param lastBackoff the backoff before its last start, zero for the first
     */
    static RestartDecision after(int exitStatus, String lastMessage, Duration ranFor, Duration lastBackoff) {
        if ((exitStatus == CONFIGURATION_PROBLEM && !lastMessage.startsWith(OUT_OF_MEMORY))
                || exitStatus == STORAGE_DAMAGED) {
            return new GiveUp();
        }
        if (lastBackoff.isZero() || ranFor.compareTo(STEADY_AFTER) >= 0) {
            return new Restart(MIN_BACKOFF);
        }
        Duration doubled = lastBackoff.multipliedBy(2);
        return new Restart(doubled.compareTo(MAX_BACKOFF) > 0 ? MAX_BACKOFF : doubled);
    }
}
