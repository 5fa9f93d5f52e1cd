package io.groupmembership.cli.local;

import java.time.Duration;

/**
 * Decides whether to restart a node that ended, and after what pause.
 *
 * <p>A node exits with 3 if its configuration or identity is wrong, and with 4 if its storage is damaged. A restart
 * would not help, so it stays down and the user is told. After any other exit it is restarted, and also if Java
 * exits with 3 because it ran out of heap. The pause doubles from
 * half a second to ten while the node keeps failing, and is short again once it has run for half a minute.
 */
sealed interface RestartRule {
    int CONFIGURATION_PROBLEM = 3;
    int STORAGE_DAMAGED = 4;

    /** How Java's last line begins with {@code -XX:+ExitOnOutOfMemoryError}. */
    String OUT_OF_MEMORY = "Terminating due to java.lang.OutOfMemoryError";

    Duration SHORTEST_PAUSE = Duration.ofMillis(500);
    Duration LONGEST_PAUSE = Duration.ofSeconds(10);
    Duration STEADY_AFTER = Duration.ofSeconds(30);

    /** Restart it after the pause. */
    record Restart(Duration pause) implements RestartRule {}

    /** Leave it down and report why. */
    record GiveUp() implements RestartRule {}

    /**
     * @param exitStatus of the process
     * @param lastWord its last message
     * @param ranFor how long it had run
     * @param lastPause the pause before its last start, zero for the first
     */
    static RestartRule after(int exitStatus, String lastWord, Duration ranFor, Duration lastPause) {
        if ((exitStatus == CONFIGURATION_PROBLEM && !lastWord.startsWith(OUT_OF_MEMORY))
                || exitStatus == STORAGE_DAMAGED) {
            return new GiveUp();
        }
        if (lastPause.isZero() || ranFor.compareTo(STEADY_AFTER) >= 0) {
            return new Restart(SHORTEST_PAUSE);
        }
        Duration doubled = lastPause.multipliedBy(2);
        return new Restart(doubled.compareTo(LONGEST_PAUSE) > 0 ? LONGEST_PAUSE : doubled);
    }
}
