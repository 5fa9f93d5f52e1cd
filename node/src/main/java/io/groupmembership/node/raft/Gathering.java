package io.groupmembership.node.raft;

/**
 * How long the next batch waits for the callers that the last one has answered. Busy callers come back at once. Without
 * the wait they would just miss the next batch: half of them would always wait for the other half, and the log would
 * have twice as many entries. One or two callers never wait.
 *
 * @param expected the number of queued requests that ends the wait
 * @param untilNanos when it ends otherwise
 */
record Gathering(int expected, long untilNanos) {
    static final Gathering NONE = new Gathering(0, 0);

    private static final int FEWEST_CALLERS = 3;
    private static final long LONGEST_NANOS = 10_000_000;

    /** If the callers don't come back, the others lose at most half of the time that the last batch took. */
    static Gathering after(int answered, int queued, long sentNanos, long nowNanos) {
        int callers = Math.min(answered + queued, GroupCommit.MAX_REQUESTS);
        return callers < FEWEST_CALLERS
                ? NONE
                : new Gathering(callers, nowNanos + Math.min((nowNanos - sentNanos) / 2, LONGEST_NANOS));
    }

    /** Zero if the batch is due. */
    long leftNanos(int queued, long nowNanos) {
        return queued >= expected ? 0 : Math.max(0, untilNanos - nowNanos);
    }
}
