package io.groupmembership.protocol.client;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An agent's answer to {@code POST /v1/shards}.
 *
 * @param tokens the fencing token of each shard
 * @param endsNanos when the agent's promise ends, by the boot clock
 * @param graceNanos how long a planned move waits for a shard to stop
 */
record ShardsAnswer(long version, int count, Map<Integer, Long> tokens, long endsNanos, long graceNanos) {
    static final ShardsAnswer NONE = new ShardsAnswer(0, 0, Map.of(), 0, 0);
    private static final Pattern GRANT = Pattern.compile("\\{\"shard\":(\\d{1,5}),\"token\":(\\d{1,18})[,}]");

    static ShardsAnswer read(String json) throws IOException {

        Map<Integer, Long> tokens = new TreeMap<>();
        Matcher grant = GRANT.matcher(json);
        while (grant.find()) {
            tokens.put(Integer.valueOf(grant.group(1)), Long.valueOf(grant.group(2)));
        }
        return new ShardsAnswer(
                Long.parseLong(field(json, "version", "\"(\\d{1,18})\"")),
                Integer.parseInt(field(json, "count", "(\\d{1,5})")),
                tokens,
                Long.parseLong(field(json, "leaseEndsBoottimeNanos", "(-?\\d{1,18})")),
                SelfAnswer.nanosOf(json, "stopGraceMillis"));
    }

    ShardsAnswer endingAt(long ownEndsNanos) {
        return new ShardsAnswer(version, count, tokens, ownEndsNanos, graceNanos);
    }

    private static String field(String json, String name, String value) throws IOException {
        return SelfAnswer.field(json, name, value)
                .orElseThrow(() -> new IOException("the agent's answer lacks " + name));
    }

    /** The shards on which the process may work at this time. */
    Map<Integer, Long> at(long nowNanos) {
        return endsNanos - nowNanos > 0 ? tokens : Map.of();
    }

    /** Compares two answers by age, because answers to two requests may overtake each other. */
    boolean isNewerThan(ShardsAnswer other) {
        return version == other.version ? endsNanos - other.endsNanos > 0 : version > other.version;
    }
}
