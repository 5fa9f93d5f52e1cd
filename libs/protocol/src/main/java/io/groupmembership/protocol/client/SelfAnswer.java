package io.groupmembership.protocol.client;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The lease in an agent's answer to {@code GET /v1/self}. The agent writes one flat object whose texts contain no
 * quotes, so the fields can be found without a JSON parser, which this module does not have.
 *
 * @param clock the name of the agent's clock
 * @param leader whether the member leads its group
 */
record SelfAnswer(String state, long incarnation, long leaseEndsNanos, String clock, boolean leader) {
    private static final String MEMBER = "member";

    /** Parses the agent's answer. Returns empty if the answer has no lease, or is invalid. */
    static Optional<SelfAnswer> read(String json) {
        Optional<String> state = field(json, "state", "\"([a-z]+)\"");
        Optional<String> incarnation = field(json, "incarnation", "(\\d{1,18})");
        Optional<String> ends = field(json, "leaseEndsBoottimeNanos", "(-?\\d{1,18})");
        Optional<String> clock = field(json, "clock", "\"([a-z_]+)\"");
        if (state.isEmpty() || incarnation.isEmpty() || ends.isEmpty() || clock.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new SelfAnswer(
                state.get(),
                Long.parseLong(incarnation.get()),
                Long.parseLong(ends.get()),
                clock.get(),
                field(json, "leader", "(true)").isPresent()));
    }

    /** What an event asks its reader to send once it has stopped leading; empty if it asks for nothing. */
    static String receipt(String json) {
        return field(json, "acknowledge", "\"([0-9a-f]{1,16})\"").orElse("");
    }

    /** The value of a field with milliseconds; 0 if it has none. */
    static long nanosOf(String json, String name) {
        return field(json, name, "(\\d{1,12})")
                .map(millis -> Long.parseLong(millis) * 1_000_000)
                .orElse(0L);
    }

    static Optional<String> field(String json, String name, String value) {
        Matcher matcher = Pattern.compile("\"" + name + "\"\\s*:\\s*" + value + "\\s*[,}]")
                .matcher(json);
        return matcher.find() ? Optional.of(matcher.group(1)) : Optional.empty();
    }

    boolean isMember() {
        return state.equals(MEMBER);
    }
}
