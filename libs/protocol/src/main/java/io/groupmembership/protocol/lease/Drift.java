package io.groupmembership.protocol.lease;

/**
 * The largest difference between the rates of two clocks: while one advances by 1, the other advances by at most
 * {@code 1 + perMille/1000}. The holder of a lease shortens it by this factor, and a node that waits for the end of a
 * term measured elsewhere extends it, so the holder always finishes first.
 *
 * @param perMille 0 to 1000
 */
public record Drift(int perMille) {
    /** Covers two clocks that chrony slews in opposite directions at its default maximum rate. */
    public static final Drift BOUND = new Drift(200);

    private static final int WHOLE = 1_000;

    public Drift {
        if (perMille < 0 || perMille > WHOLE) {
            throw new IllegalArgumentException("perMille must be 0 to 1000, not " + perMille);
        }
    }

    /** The part of a term that its holder may count on, by the holder's own clock. */
    public long held(long termNanos) {
        return Math.multiplyExact(termNanos, WHOLE) / (WHOLE + perMille);
    }

    /** The time to wait, by this side's own clock, until a term measured by another clock has surely ended. */
    public long waited(long termNanos) {
        // rounds up
        return -Math.floorDiv(-Math.multiplyExact(termNanos, WHOLE + perMille), WHOLE);
    }
}
