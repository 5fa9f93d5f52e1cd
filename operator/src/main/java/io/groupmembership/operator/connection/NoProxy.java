package io.groupmembership.operator.connection;

import java.util.Arrays;
import java.util.regex.Pattern;

/** Rewrites the entries of {@code NO_PROXY} for Fabric8, which throws at wildcards, blanks and brackets. */
final class NoProxy {
    private static final Pattern SUPPORTED = Pattern.compile("[-\\da-zA-Z./:]+");

    /** The port of a name or an IPv4 address. With it, Fabric8 would never match the entry. */
    private static final Pattern PORT = Pattern.compile("^([^:]+):\\d+$");

    private static final Pattern BRACKETS = Pattern.compile("^\\[(.*)](:\\d+)?$");

    private NoProxy() {}

    /** Drops empty entries, which Fabric8 would match with every host, and those that it can't read. */
    static String[] normalize(String[] entries) {
        return Arrays.stream(entries)
                .flatMap(entry -> Arrays.stream(entry.split("[\\s;|]+")))
                .map(entry -> PORT.matcher(entry).replaceFirst("$1"))
                .map(entry -> BRACKETS.matcher(entry).replaceFirst("$1"))
                .filter(entry -> entry.equals("*")
                        || SUPPORTED.matcher(withoutWildcard(entry)).matches())
                .map(NoProxy::withoutWildcard)
                .toArray(String[]::new);
    }

    /** Fabric8 compares the end of the host. So "*" becomes the empty entry, which matches all. */
    private static String withoutWildcard(String entry) {
        return entry.startsWith("*") ? entry.substring(1) : entry;
    }
}
