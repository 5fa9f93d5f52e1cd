package io.groupmembership.sidecar.command;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The variables of a command: those that the agent was given, byte for byte, and the agent's own.
 *
 * <p>The agent's start script changes a few variables for the JVM. It saves each original in {@code GM_GIVEN_NAME}:
 * an equals sign and the value, or nothing if it was not set.
 */
final class CommandEnvironment {
    /** The charset with which Java has decoded the arguments. */
    static final Charset ENCODING = Charset.forName(System.getProperty("sun.jnu.encoding"));

    private static final String GIVEN = "GM_GIVEN_";

    private CommandEnvironment() {}

    /** Returns a command's variables, with these added, as NAME=value. */
    static List<byte[]> with(Map<String, String> added) {
        Map<String, String> variables = new LinkedHashMap<>();
        for (String entry : readAgentVariables()) {
            int equals = entry.indexOf('=');
            if (equals > 0) {
                variables.putIfAbsent(entry.substring(0, equals), entry.substring(equals + 1));
            }
        }
        restore(variables);
        added.forEach((name, value) -> variables.put(name, asBytes(value)));
        List<byte[]> entries = new ArrayList<>();
        variables.forEach((name, value) -> entries.add((name + "=" + value).getBytes(StandardCharsets.ISO_8859_1)));
        return entries;
    }

    /** Returns the variables of the agent itself, as NAME=value. */
    static List<byte[]> unchanged() {
        return readAgentVariables().stream()
                .filter(entry -> !entry.isEmpty())
                .map(entry -> entry.getBytes(StandardCharsets.ISO_8859_1))
                .toList();
    }

    /** Undoes the changes of the script. */
    static void restore(Map<String, String> variables) {
        for (String name : List.copyOf(variables.keySet())) {
            if (name.startsWith(GIVEN)) {
                String was = Objects.requireNonNull(variables.remove(name));
                variables.compute(name.substring(GIVEN.length()), (_, _) -> was.isEmpty() ? null : was.substring(1));
            }
        }
    }

    /** Reads the agent's variables, with one character for each byte. */
    private static List<String> readAgentVariables() {
        try (InputStream in = new FileInputStream("/proc/self/environ")) {
            return List.of(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1).split("\0", -1));
        } catch (IOException e) {
            // a Java with capabilities may not read that file
            return System.getenv().entrySet().stream()
                    .map(entry -> asBytes(entry.toString()))
                    .toList();
        }
    }

    private static String asBytes(String text) {
        return new String(text.getBytes(ENCODING), StandardCharsets.ISO_8859_1);
    }
}
