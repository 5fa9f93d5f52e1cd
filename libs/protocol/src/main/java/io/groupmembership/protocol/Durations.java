package io.groupmembership.protocol;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Durations as people type them: {@code 250ms}, {@code 5s}, {@code 1.5s}, {@code 2m}, {@code 1h}, {@code 90d}. */
public final class Durations {
    private static final Pattern FORM = Pattern.compile("(\\d{1,8})(?:\\.(\\d{1,3}))?(ms|s|m|h|d)");

    private Durations() {}

    /** @throws IllegalArgumentException if the text is not a positive duration */
    public static long millis(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not a duration: use for example 500ms, 5s or 2m");
        }
        long unitMillis = switch (form.group(3)) {
            case "ms" -> 1;
            case "s" -> 1_000;
            case "m" -> 60_000;
            case "h" -> 3_600_000;
            default -> 86_400_000;
        };
        String fraction = form.group(2) == null ? "" : form.group(2);
        long thousandths = Long.parseLong(form.group(1)) * 1_000 + Long.parseLong((fraction + "000").substring(0, 3));
        long millis = thousandths * unitMillis / 1_000;
        if (millis == 0) {
            throw new IllegalArgumentException("'" + text + "' must be at least 1ms");
        }
        return millis;
    }

    /** The shortest exact form: {@code 5s}, {@code 250ms}. */
    public static String text(long millis) {
        if (millis % 3_600_000 == 0 && millis > 0) {
            return millis / 3_600_000 + "h";
        }
        if (millis % 60_000 == 0 && millis > 0) {
            return millis / 60_000 + "m";
        }
        return millis % 1_000 == 0 ? millis / 1_000 + "s" : millis + "ms";
    }
}
