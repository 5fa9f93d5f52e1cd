package io.groupmembership.cli.show;

import java.util.regex.Pattern;

/** Quotes text in a printed command, so that a shell reads it as one word. */
public final class ShellWord {
    private static final Pattern PLAIN = Pattern.compile("[-\\w./:,=@%+]+");

    private ShellWord() {}

    public static String of(String text) {
        return PLAIN.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
