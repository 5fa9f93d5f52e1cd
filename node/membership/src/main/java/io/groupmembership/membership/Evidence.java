package io.groupmembership.membership;

import io.groupmembership.protocol.api.CommandResult;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Why a monitor considers a member gone. Truncated, because it is kept for many removals and some of its texts come
 * from outside.
 *
 * @param lastAckMillisAgo how long the member had been silent, -1 if it never answered
 * @param probes the attempts to reach it, the first {@value #MAX_PROBES}
 * @param monitorHealth the monitor's own condition in numbers, the first {@value #MAX_FIGURES} by name
 */
public record Evidence(long lastAckMillisAgo, List<Probe> probes, Map<String, Long> monitorHealth) {
    public static final int MAX_PROBES = 32;
    public static final int MAX_FIGURES = 16;

    /** The maximum length of each text, in characters. */
    public static final int MAX_TEXT = 64;

    public static final Evidence NONE = new Evidence(-1, List.of(), Map.of());

    private static final String EXIT_CODE = "exitCode";
    private static final String RAN_MILLIS = "ranMillis";

    public Evidence {
        probes = List.copyOf(probes.size() > MAX_PROBES ? probes.subList(0, MAX_PROBES) : probes);
        monitorHealth = figures(monitorHealth);
    }

    private static Map<String, Long> figures(Map<String, Long> given) {
        if (given.isEmpty()) {
            return Map.of();
        }
        TreeMap<String, Long> figures = new TreeMap<>();
        new TreeMap<>(given).forEach((name, figure) -> {
            if (figures.size() < MAX_FIGURES) {
                figures.put(truncate(name), figure);
            }
        });
        return Collections.unmodifiableMap(figures);
    }

    /**
     * Shortens a long text. Short texts are interned, because after a mass failure the leader holds the same few for
     * every member.
     */
    private static String truncate(String text) {
        if (text.length() <= MAX_TEXT) {
            return text.intern();
        }
        int end = Character.isHighSurrogate(text.charAt(MAX_TEXT - 1)) ? MAX_TEXT - 1 : MAX_TEXT;
        return text.substring(0, end);
    }

    /** One attempt: the node, the path, and the result. */
    public record Probe(String by, String path, String result) {
        public Probe {
            by = truncate(by);
            path = truncate(path);
            result = truncate(result);
        }
    }

    /** Returns the evidence of a member that left because its command had ended. */
    public static Evidence of(CommandResult command) {
        return new Evidence(
                -1, List.of(), Map.of(EXIT_CODE, (long) command.exitCode(), RAN_MILLIS, command.ranMillis()));
    }

    /** Returns the command result that {@link #of} has stored, if any. */
    public Optional<CommandResult> command() {
        return Optional.ofNullable(monitorHealth.get(EXIT_CODE))
                .map(code -> new CommandResult(code.intValue(), monitorHealth.getOrDefault(RAN_MILLIS, 0L)));
    }

    /** Returns the number of probes and figures. */
    public int itemCount() {
        return probes.size() + monitorHealth.size();
    }
}
