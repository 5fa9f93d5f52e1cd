package io.groupmembership.protocol;

import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A number in a member's metadata. Of the members that can lead, the one with the largest is next. */
public final class LeadPriority {
    /** The key in the metadata. */
    public static final String KEY = "groupmembership.io/priority";

    private static final int MAX = 1_000;
    private static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,4}");

    private LeadPriority() {}

    /** A phrase that follows the field's name; empty if the text is valid. */
    public static Optional<String> problem(String text) {
        return NUMBER.matcher(text).matches() && Math.abs(Integer.parseInt(text)) <= MAX
                ? Optional.empty()
                : Optional.of("must be a whole number from -" + MAX + " to " + MAX);
    }

    /** 0 if there is none. An older node may have accepted an invalid one, which counts as none. */
    public static int of(@Nullable String text) {
        return text == null || problem(text).isPresent() ? 0 : Integer.parseInt(text);
    }
}
