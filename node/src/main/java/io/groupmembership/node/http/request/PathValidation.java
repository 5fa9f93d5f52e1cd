package io.groupmembership.node.http.request;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks the syntax of paths. A valid path means the same before and after decoding and normalizing, so it can't reach
 * a resource other than the one it seems to name: no {@code .} or {@code ..} segment and no empty one, no encoded
 * slash, backslash, dot or control character, no path parameters (RFC 3986, sections 3.3 and 6.2.2).
 *
 * <p>Only a key may have encoded slashes, as generated clients send them. It is the rest of the path, so they can't
 * move any other name.
 */
public final class PathValidation {
    private static final Pattern BEFORE_KEY =
            Pattern.compile("/v1/namespaces/[^/%]+(/groups/[^/%]+/(if-leader|if-owner/[^/%]+)/[^/%]+)?/kv/");

    private PathValidation() {}

    /** Returns what is wrong with a raw path (without its query), as a phrase that follows "the path". */
    public static Optional<String> problem(String sent) {
        String path = sent.indexOf('%') < 0 ? sent : withSlashesOfKey(sent);
        int length = path.length();
        if (length == 0 || path.charAt(0) != '/') {
            return Optional.of("must begin with a slash");
        }
        for (int i = 0; i < length; i++) {
            char c = path.charAt(i);
            switch (c) {
                case '/' -> {
                    boolean last = i + 1 == length;
                    if (last && length > 1) {
                        return Optional.of("must not end with a slash");
                    }
                    if (!last && path.charAt(i + 1) == '/') {
                        return Optional.of("must not have two slashes in a row");
                    }
                    if (isDotSegment(path, i + 1)) {
                        return Optional.of("must not have a '.' or '..' segment");
                    }
                }
                case '%' -> {
                    int code = i + 2 < length ? hex(path.charAt(i + 1)) * 16 + hex(path.charAt(i + 2)) : -1;
                    if (code < 0) {
                        return Optional.of("has a percent sign without two hexadecimal digits after it");
                    }
                    if (code <= ' ' || code == 0x7F || "/\\.;%".indexOf(code) >= 0) {
                        return Optional.of(
                                "must not have " + path.substring(i, i + 3) + ": don't encode the characters of names");
                    }
                }
                case '\\', ';' -> {
                    return Optional.of("must not have '" + c + "'");
                }
                default -> {
                    if (c <= ' ' || c >= 0x7F) {
                        return Optional.of("must be printable ASCII");
                    }
                }
            }
        }
        return Optional.empty();
    }

    private static String withSlashesOfKey(String path) {
        Matcher before = BEFORE_KEY.matcher(path);
        return before.lookingAt() ? path.replace("%2F", "/").replace("%2f", "/") : path;
    }

    private static boolean isDotSegment(String path, int start) {
        int end = start;
        while (end < path.length() && path.charAt(end) == '.') {
            end++;
        }
        int dots = end - start;
        return (dots == 1 || dots == 2) && (end == path.length() || path.charAt(end) == '/');
    }

    /**
     * Returns the value of a hexadecimal digit, or else a number so negative that the whole escape becomes negative.
     */
    private static int hex(char c) {
        int digit = Character.digit(c, 16);
        return digit < 0 ? -1_000 : digit;
    }
}
