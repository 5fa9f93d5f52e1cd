package io.groupmembership.cli.show;

import io.groupmembership.protocol.Durations;
import java.time.Duration;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads durations in options, and shows them to people. */
public final class DurationText implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String value) {
        return parse(value);
    }

    /** Parses a duration, which must be positive. */
    public static Duration parse(String text) {
        try {
            return Duration.ofMillis(Durations.millis(text));
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }

    /** The shortest exact form: {@code 5s}, {@code 250ms}. */
    public static String of(long millis) {
        return Durations.text(millis);
    }

    /** Seconds with one decimal: {@code 3.2 s}. */
    public static String seconds(Duration duration) {
        return String.format(Locale.ROOT, "%.1f s", duration.toNanos() / 1e9);
    }

    /** A rough age, as kubectl shows it: {@code 45s}, {@code 12m}, {@code 3h}, {@code 9d}. */
    public static String age(Duration age) {
        long seconds = Math.max(0, age.toSeconds());
        if (seconds < 120) {
            return seconds + "s";
        }
        if (seconds < 120 * 60) {
            return seconds / 60 + "m";
        }
        return seconds < 48 * 3600 ? seconds / 3600 + "h" : seconds / 86400 + "d";
    }
}
