package io.groupmembership.sidecar.rules.membership;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;

/**
 * Decides when an idle agent opens its stream for a change that the fingerprint does not show, such as new metadata. The
 * agent needs that metadata for its next join.
 *
 * <p>The rule: if one monitor's next ping has a later view and a later position, the member has just changed, and the
 * agent connects at once. The same holds if the very first ping has a later position than the answer to the join. A
 * monitor that is new or has restarted may also report a later position, for thousands of members, because it does not
 * know when they last changed. Their agents connect at a random time within an hour.
 */
public final class UnseenChanges {
    private static final long MIN_DELAY_NANOS = Duration.ofMinutes(10).toNanos();
    private static final long MAX_DELAY_NANOS = Duration.ofHours(1).toNanos();

    /**
     * What a ping says about changes.
     *
     * @param epoch grows with each change of the seat's monitor
     * @param position the log position of the last change of the member's state
     */
    public record Ping(int seat, int epoch, long view, long position) {}

    private final RandomGenerator random;
    private final Map<Integer, Ping> lastBySeat = new HashMap<>();
    private OptionalLong dueNanos = OptionalLong.empty();

    UnseenChanges(RandomGenerator random) {
        this.random = random;
    }

    /**
     * Records a ping, and returns whether to open the stream now.
     *
     * @param isMissed whether the agent has no stream, and knows only an earlier position than the pings
     */
    boolean onPing(Ping ping, boolean isMissed, long nowNanos) {
        boolean isFirst = lastBySeat.isEmpty();
        Ping last = lastBySeat.put(ping.seat, ping);
        if (!isMissed) {
            dueNanos = OptionalLong.empty();
            return false;
        }
        if (isFirst
                || (last != null
                        && last.epoch == ping.epoch
                        && last.view < ping.view
                        && last.position < ping.position)) {
            return true;
        }
        if (dueNanos.isEmpty()) {
            dueNanos = OptionalLong.of(nowNanos + random.nextLong(MIN_DELAY_NANOS, MAX_DELAY_NANOS));
        }
        return nowNanos - dueNanos.getAsLong() >= 0;
    }
}
