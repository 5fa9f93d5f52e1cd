package io.groupmembership.protocol.api;

import java.util.Locale;

/**
 * How the command ended whose end made an agent leave.
 *
 * @param exitCode 128 plus the signal's number if a signal ended it
 */
public record CommandResult(int exitCode, long ranMillis) {
    /** For example "exited with 7 after 3.2 s". */
    public String words() {
        long seconds = ranMillis / 1_000;
        String time = seconds < 60
                ? String.format(Locale.ROOT, "%.1f s", ranMillis / 1_000.0)
                : seconds < 3_600
                        ? seconds / 60 + " min " + seconds % 60 + " s"
                        : seconds / 3_600 + " h " + seconds / 60 % 60 + " min";
        return "exited with " + exitCode + " after " + time;
    }
}
