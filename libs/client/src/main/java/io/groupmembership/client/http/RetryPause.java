package io.groupmembership.client.http;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** The pause after all nodes have failed. It doubles with each round, and is random so that clients spread out. */
final class RetryPause {
    private static final int MAX_DOUBLINGS = 10;

    private RetryPause() {}

    /** Returns between half and all of the round's time. The first round is 1. */
    static Duration after(int round, Duration first, Duration longest) {
        long nanos = Math.min(first.toNanos() << Math.min(round - 1, MAX_DOUBLINGS), longest.toNanos());
        return Duration.ofNanos(ThreadLocalRandom.current().nextLong(nanos / 2, nanos));
    }
}
