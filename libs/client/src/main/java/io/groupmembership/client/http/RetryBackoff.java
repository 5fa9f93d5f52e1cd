package io.groupmembership.client.http;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Computes the delay after all nodes have failed. It doubles with each round, and is random so that clients spread out.
 */
final class RetryBackoff {
    private static final int MAX_DOUBLINGS = 10;

    private RetryBackoff() {}

    /** Returns between half and all of the round's time. The first round is 1. */
    static Duration after(int round, Duration first, Duration max) {
        long nanos = Math.min(first.toNanos() << Math.min(round - 1, MAX_DOUBLINGS), max.toNanos());
        return Duration.ofNanos(ThreadLocalRandom.current().nextLong(nanos / 2, nanos));
    }
}
