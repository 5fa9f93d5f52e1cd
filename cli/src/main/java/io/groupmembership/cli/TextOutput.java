package io.groupmembership.cli;

import io.groupmembership.protocol.ControlCharacters;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Escapes the control characters in all that gm prints as text or as JSON, because names, metadata and errors come from
 * others. Only bytes pass unchanged: a key's value, and a backup.
 */
class TextOutput extends PrintStream {
    TextOutput(OutputStream target) {
        super(target, true, StandardCharsets.UTF_8);
    }

    static PrintStream around(PrintStream stream) {
        return stream instanceof TextOutput ? stream : new TextOutput(stream);
    }

    /** In a subclass, println and printf call this method too. */
    @Override
    public void print(@Nullable String text) {
        super.print(ControlCharacters.escapeInLines(String.valueOf(text)));
    }

    @Override
    public void print(@Nullable Object value) {
        print(String.valueOf(value));
    }
}
