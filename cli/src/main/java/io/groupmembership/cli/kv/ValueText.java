package io.groupmembership.cli.kv;

import io.groupmembership.cli.show.Table;
import io.groupmembership.protocol.api.Keys;

/** A value on one line, for people. */
final class ValueText {
    private static final int MAX_CHARACTERS = 200;

    private ValueText() {}

    static String of(Keys.Key key) {
        String value = key.value();
        if (value == null) {
            return "(" + key.bytes() + " bytes, not text)";
        }
        if (value.isEmpty()) {
            return "(empty)";
        }
        String shown = value.codePointCount(0, value.length()) > MAX_CHARACTERS
                ? value.substring(0, value.offsetByCodePoints(0, MAX_CHARACTERS)) + "… (" + key.bytes() + " bytes)"
                : value;
        return Table.printable(shown.replace("\n", "\\n").replace("\r", "\\r").replace("\t", "\\t"));
    }
}
