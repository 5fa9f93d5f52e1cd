package io.groupmembership.protocol;

import java.util.HexFormat;
import java.util.Optional;

/** Keeps control characters out of names and paths, and away from terminals. They include U+0080 to U+009F. */
public final class ControlCharacters {
    private ControlCharacters() {}

    /** Returns what is wrong with a name or a path, as a phrase that follows the field's name. */
    public static Optional<String> problem(String text) {
        String shown = escape(text, "");
        return shown.equals(text)
                ? Optional.empty()
                : Optional.of("must not have a control character: '" + shown + "'");
    }

    /** Writes each control character as JSON does, so that the text stays on one line. */
    public static String escapeAll(String text) {
        return escape(text, "");
    }

    /** Like {@link #escapeAll}, but keeps line feeds and tabs. JSON keeps its meaning. */
    public static String escapeInLines(String text) {
        return escape(text, "\n\t");
    }

    private static String escape(String text, String kept) {
        StringBuilder shown = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (Character.isISOControl(c) && kept.indexOf(c) < 0) {
                shown.append('\\').append('u').append(HexFormat.of().toHexDigits(c));
            } else {
                shown.append(c);
            }
        }
        return shown.toString();
    }
}
