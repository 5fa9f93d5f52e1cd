package io.groupmembership.protocol.client;

/**
 * Converts the agent's times to this process's clock, which may count from another moment, as in an LXC container.
 *
 * <p>The agent wrote each answer after its request was sent, and before the answer was read. That bounds the offset.
 * The lowest offset that fits is used, so a lease ends early if in doubt, however late an answer is read. Thread-safe.
 */
final class ClockOffset {
    /** A reading of this process's clock may be ahead by this much. */
    private static final long TICK_NANOS = 10_000_000;

    private long offsetNanos = Long.MIN_VALUE;
    private boolean isPrecise = true;

    /** The first two times are by this process's clock, like the result. The other two are from the answer. */
    synchronized long leaseEnd(long sentNanos, long readNanos, long endsNanos, long remainingNanos) {
        if (remainingNanos <= 0) {
            isPrecise = true;
            return sentNanos;
        }
        long writtenNanos = endsNanos - remainingNanos;
        long highestNanos = readNanos - writtenNanos;
        offsetNanos = Math.max(sentNanos - writtenNanos, Math.min(offsetNanos, highestNanos));
        isPrecise = highestNanos - offsetNanos < remainingNanos / 10 + TICK_NANOS;
        return endsNanos + offsetNanos - TICK_NANOS;
    }

    /**
     * Returns false if the offset is uncertain by a tenth of the last lease. A request that is answered at once makes
     * it precise.
     */
    synchronized boolean isPrecise() {
        return isPrecise;
    }

    /** Discards the measured offset, because a new connection may reach another agent. */
    synchronized void forget() {
        offsetNanos = Long.MIN_VALUE;
    }
}
