package io.groupmembership.sidecar.localapi;

import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.api.ShardFailure;
import io.groupmembership.sidecar.rules.promise.Promises;
import io.groupmembership.sidecar.rules.reader.ReaderRegistry;
import io.groupmembership.sidecar.rules.settings.AgentSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The parameters of {@code /v1/self} and {@code /v1/shards}. Unknown ones are ignored, so that newer applications work
 * with this agent.
 */
final class LocalApiQuery {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(1);
    private static final int MAX_TIMEOUT_SECONDS = 3_000;
    /** Tolerance, because clocks have a limited resolution: a new process may seem to start slightly in the future. */
    private static final Duration MAX_AHEAD = Duration.ofSeconds(1);

    /** A parameter is invalid. The message names it. */
    static final class InvalidException extends Exception {
        private static final long serialVersionUID = 1L;

        InvalidException(String message) {
            super(message);
        }
    }

    private final Map<String, String> values = new HashMap<>();

    LocalApiQuery(String query) {
        // these are the only characters of a valid value that URL encoders escape
        for (String part :
                query.replaceAll("%2[cC]", ",").replaceAll("%3[aA]", ":").split("&", -1)) {
            int equals = part.indexOf('=');
            values.putIfAbsent(
                    equals < 0 ? part : part.substring(0, equals), equals < 0 ? "" : part.substring(equals + 1));
        }
    }

    boolean has(String name) {
        return values.containsKey(name);
    }

    boolean watches() throws InvalidException {
        return isTrue("watch");
    }

    boolean isClosing() throws InvalidException {
        return isTrue("closing");
    }

    private boolean isTrue(String name) throws InvalidException {
        return get(name, "true|false", "true or false").equals(Optional.of("true"));
    }

    /** Returns the reader's name, or {@link Promises#UNNAMED} if there is none. */
    String reader() throws InvalidException {
        return name("reader").orElse(Promises.UNNAMED);
    }

    ReaderRegistry.Work work() throws InvalidException {
        if (has("job") && (!has("reader") || has("wait"))) {
            throw new InvalidException("job requires reader, and can't be combined with wait");
        }
        return new ReaderRegistry.Work(name("job"), isTrue("grace") && has("reader"));
    }

    private Optional<String> name(String parameter) throws InvalidException {
        return get(parameter, "[A-Za-z0-9._-]{1,64}", "1 to 64 letters, digits, dots, hyphens or underscores");
    }

    Set<Integer> failingShards() throws InvalidException {
        String rule = "at most " + ShardFailure.MAX + " shards, separated by commas";
        return parseShards(get("failing", shardsPattern(ShardFailure.MAX), rule).orElse(""));
    }

    /** The reader has acted on the answer with this version, but is still stopping these shards. */
    record Stopping(long version, Set<Integer> shards) {}

    Optional<Stopping> stopping() throws InvalidException {
        String rule = "the version of an answer, a colon, and at most " + Limits.STOPPING_SHARDS
                + " shards, separated by commas";
        return get("stopping", "[0-9]{1,18}:" + shardsPattern(Limits.STOPPING_SHARDS), rule)
                .map(text -> text.split(":", -1))
                .map(parts -> new Stopping(Long.parseLong(parts[0]), parseShards(parts[1])));
    }

    private static String shardsPattern(int maxShards) {
        return "([0-9]{1,5}(,[0-9]{1,5}){0," + (maxShards - 1) + "}+)?";
    }

    private static Set<Integer> parseShards(String list) {
        return list.isEmpty()
                ? Set.of()
                : Stream.of(list.split(",", -1)).map(Integer::valueOf).collect(Collectors.toSet());
    }

    String requiredReader() throws InvalidException {
        if (!has("reader")) {
            throw new InvalidException("reader is required: the name in /v1/self?watch=true&reader=NAME");
        }
        return reader();
    }

    long receipt() throws InvalidException {
        return Long.parseUnsignedLong(
                get("acknowledge", "[0-9a-f]{1,16}", "the value of that field in an event")
                        .orElseThrow(),
                16);
    }

    long token(String name) throws InvalidException {
        return Long.parseLong(get(name, "[0-9]{1,18}", "a fencing token").orElseThrow());
    }

    int capacity() throws InvalidException {
        String rule = "0 to " + Limits.SHARDS;
        int capacity =
                get("capacity", "[0-9]{1,5}", rule).map(Integer::parseInt).orElse(Limits.SHARDS);
        if (capacity > Limits.SHARDS) {
            throw new InvalidException("capacity must be " + rule);
        }
        return capacity;
    }

    /** Reads a version. An empty value counts as none, so that a client's first request can look like the others. */
    OptionalLong version(String name) throws InvalidException {
        return get(name, "[0-9]{0,18}", "the version of an answer").stream()
                .filter(text -> !text.isEmpty())
                .mapToLong(Long::parseLong)
                .findFirst();
    }

    /** Returns what the request waits for: "member" or "leader". */
    Optional<String> waitsFor() throws InvalidException {
        Optional<String> goal = get("wait", "member|leader", "member or leader");
        if (goal.isPresent() && watches()) {
            throw new InvalidException("wait can't be combined with watch");
        }
        return goal;
    }

    Duration timeout() throws InvalidException {
        String rule = "0 to " + MAX_TIMEOUT_SECONDS + " seconds, as in timeout=30";
        Duration timeout = get("timeout", "[0-9]{1,4}s?", rule)
                .map(text -> Duration.ofSeconds(Long.parseLong(text.replace("s", ""))))
                .orElse(DEFAULT_TIMEOUT);
        if (timeout.toSeconds() > MAX_TIMEOUT_SECONDS) {
            throw new InvalidException("timeout must be " + rule);
        }
        return timeout;
    }

    /**
     * Returns when the caller's run of the application started. A value that is not a number is ignored, as in earlier
     * releases. So is any value outside a pod, where the application may have another clock.
     */
    OptionalLong startedNanos(AgentSettings settings, long nowNanos) throws InvalidException {
        String text = values.getOrDefault("started", "");
        if (!settings.isSidecar() || !text.matches("[0-9]{1,18}")) {
            return OptionalLong.empty();
        }
        long started = Long.parseLong(text);
        if (started - nowNanos > MAX_AHEAD.toNanos()) {
            throw new InvalidException("started must not be later than now, in nanoseconds of CLOCK_BOOTTIME");
        }
        return OptionalLong.of(started);
    }

    private Optional<String> get(String name, String pattern, String rule) throws InvalidException {
        String value = values.get(name);
        if (value != null && !value.matches(pattern)) {
            throw new InvalidException(name + " must be " + rule);
        }
        return Optional.ofNullable(value);
    }
}
