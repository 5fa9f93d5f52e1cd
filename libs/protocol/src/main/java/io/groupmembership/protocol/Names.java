package io.groupmembership.protocol;

import java.util.Optional;

/**
 * The rules for names. Each method returns what is wrong with its argument, as a phrase that follows the field's name
 * ("must not be empty"), or empty if the name is valid.
 *
 * <p>Namespaces are DNS labels in lower case (RFC 1123), as in Kubernetes; a group is one or more of them, separated by
 * dots. Member ids are ASCII letters, digits, {@code .}, {@code _} and {@code -}, and begin and end with a letter or
 * digit. Keys may have slashes, but no empty, {@code .} or {@code ..} segment, which would allow path traversal.
 */
public final class Names {
    private Names() {}

    public static Optional<String> namespaceProblem(String name) {
        return label(name, false);
    }

    public static Optional<String> groupProblem(String name) {
        return label(name, true);
    }

    public static Optional<String> memberIdProblem(String name) {
        Optional<String> length = lengthProblem(name, Limits.MEMBER_ID_CHARACTERS);
        if (length.isPresent()) {
            return length;
        }
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            boolean edge = i == 0 || i == name.length() - 1;
            if (!(alphanumeric(c) || (!edge && (c == '.' || c == '_' || c == '-')))) {
                return Optional.of(
                        "must be ASCII letters, digits, '.', '_' and '-', with a letter or digit at both ends");
            }
        }
        return Optional.empty();
    }

    /** Checks a fencing token that is given as text. */
    public static Optional<String> tokenProblem(String token) {
        boolean digits = token.length() <= 18 && token.chars().allMatch(c -> c >= '0' && c <= '9');
        return digits && !token.isEmpty() && token.charAt(0) != '0'
                ? Optional.empty()
                : Optional.of("must be a positive integer of at most 18 digits");
    }

    public static Optional<String> shardProblem(String shard) {
        return shard.matches("0|[1-9][0-9]{0,4}") && Integer.parseInt(shard) < Limits.SHARDS
                ? Optional.empty()
                : Optional.of("must be an integer from 0 to " + (Limits.SHARDS - 1));
    }

    public static Optional<String> keyProblem(String key) {
        Optional<String> length = lengthProblem(key, Limits.KEY_CHARACTERS);
        if (length.isPresent()) {
            return length;
        }
        if (key.startsWith("/") || key.endsWith("/")) {
            return Optional.of("must not " + (key.startsWith("/") ? "begin" : "end") + " with a slash");
        }
        int segmentStart = 0;
        for (int i = 0; i <= key.length(); i++) {
            if (i == key.length() || key.charAt(i) == '/') {
                String segment = key.substring(segmentStart, i);
                if (segment.isEmpty() || segment.equals(".") || segment.equals("..")) {
                    return Optional.of("must not have an empty, '.' or '..' segment between slashes");
                }
                segmentStart = i + 1;
            } else {
                char c = key.charAt(i);
                if (!alphanumeric(c) && "._:=-".indexOf(c) < 0) {
                    return Optional.of("must be ASCII letters, digits, '.', '_', ':', '=', '-' and '/'");
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Returns what is wrong with a key prefix. It may be empty, and may end with a character that a key may not end
     * with.
     */
    public static Optional<String> prefixProblem(String prefix) {
        return keyProblem(prefix.length() < Limits.KEY_CHARACTERS ? prefix + "a" : prefix);
    }

    private static Optional<String> label(String name, boolean dots) {
        Optional<String> length = lengthProblem(name, Limits.NAME_CHARACTERS);
        if (length.isPresent()) {
            return length;
        }
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            boolean good = isLower(c) || ((c == '-' || (dots && c == '.')) && isInner(name, i));
            if (!good) {
                return Optional.of("must be lower case letters, digits and '-'" + (dots ? " and single '.'" : "")
                        + ", with a letter or digit at both ends" + (dots ? " and around each '.'" : ""));
            }
        }
        return Optional.empty();
    }

    /** Whether this dash or dot is inside a label or separates two: only two dashes may be adjacent. */
    private static boolean isInner(String name, int at) {
        if (at == 0 || at == name.length() - 1) {
            return false;
        }
        char before = name.charAt(at - 1);
        char after = name.charAt(at + 1);
        return name.charAt(at) == '-' ? before != '.' && after != '.' : isLower(before) && isLower(after);
    }

    private static boolean isLower(char c) {
        return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
    }

    private static Optional<String> lengthProblem(String name, int most) {
        if (name.isEmpty()) {
            return Optional.of("must not be empty");
        }
        return name.length() > most
                ? Optional.of("must have at most " + most + " characters, not " + name.length())
                : Optional.empty();
    }

    private static boolean alphanumeric(char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
    }
}
