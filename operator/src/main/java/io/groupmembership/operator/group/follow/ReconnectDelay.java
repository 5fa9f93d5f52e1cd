package io.groupmembership.operator.group.follow;

import java.time.Duration;

/**
 * How long to wait before connecting to the next node: not at all after a working stream; 100 ms after a failure,
 * doubled with each further one, up to 5 s. After a contradiction, the delay starts at 1 s and grows to 60 s, because a
 * node must then send all views again. Up to a fifth is subtracted at random, so that several operators don't connect
 * at once.
 */
final class ReconnectDelay {
    private static final Duration INITIAL = Duration.ofMillis(100);
    private static final Duration MAX = Duration.ofSeconds(5);
    private static final Duration INITIAL_AFTER_CONTRADICTION = Duration.ofSeconds(1);
    private static final Duration MAX_AFTER_CONTRADICTION = Duration.ofSeconds(60);
    private static final int MAX_DOUBLINGS = 10;

    private ReconnectDelay() {}

    /**
     * @param failures the number of consecutive failures; 0 after a working stream
     * @param contradictions the number of consecutive contradictions
     * @param random 0 to 1
     */
    static Duration of(int failures, int contradictions, double random) {
        Duration whole = contradictions > 0
                ? doubled(INITIAL_AFTER_CONTRADICTION, contradictions - 1, MAX_AFTER_CONTRADICTION)
                : failures == 0 ? Duration.ZERO : doubled(INITIAL, failures - 1, MAX);
        return Duration.ofNanos((long) (whole.toNanos() * (1 - random / 5)));
    }

    private static Duration doubled(Duration first, int times, Duration max) {
        Duration delay = first.multipliedBy(1L << Math.min(times, MAX_DOUBLINGS));
        return delay.compareTo(max) > 0 ? max : delay;
    }
}
