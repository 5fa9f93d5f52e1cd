package io.groupmembership.node.raft.commit;

/**
 * How long the next batch waits for more requests from the callers of the previous one. Busy callers send their next
 * request as soon as they have an answer. Without the wait they would just miss the next batch: half of them would
 * always wait for the other half, and the log would have twice as many entries. One or two callers never wait.
 *
 * <p>A caller can't send again before its answer is written, and reading its next request takes about as long again. On
 * a node with time to spare that is next to nothing. On a busy one it makes batches larger, which saves processor time.
 *
 * @param expected the number of queued requests that ends the wait
 * @param committedNanos when the last batch was committed
 * @param graceNanos how long the callers themselves may take
 * @param writingNanos how long it took to write their answers
 */
record BatchLinger(int expected, long committedNanos, long graceNanos, long writingNanos) {
    static final BatchLinger NONE = new BatchLinger(0, 0, 0, 0);

    private static final int MIN_CALLERS = 3;
    private static final long MAX_GRACE_NANOS = 10_000_000;
    private static final long MAX_LINGER_NANOS = 50_000_000;

    /**
     * Returns the linger to use while the answers are being written. The grace is half of the time that the last batch
     * took.
     */
    static BatchLinger after(int answered, int queued, long sentNanos, long nowNanos) {
        int callers = Math.min(answered + queued, GroupCommit.MAX_REQUESTS);
        return callers < MIN_CALLERS
                ? NONE
                : new BatchLinger(
                        callers, nowNanos, Math.min((nowNanos - sentNanos) / 2, MAX_GRACE_NANOS), MAX_LINGER_NANOS);
    }

    /** Returns the linger to use once all answers are written. */
    BatchLinger afterWriting(long nowNanos) {
        return new BatchLinger(expected, committedNanos, graceNanos, nowNanos - committedNanos);
    }

    /** Returns how much longer to wait; zero if the batch is due. */
    long remainingNanos(int queued, long nowNanos) {
        long waitNanos = Math.min(graceNanos + 2 * writingNanos, MAX_LINGER_NANOS);
        return queued >= expected ? 0 : Math.max(0, committedNanos + waitNanos - nowNanos);
    }
}
