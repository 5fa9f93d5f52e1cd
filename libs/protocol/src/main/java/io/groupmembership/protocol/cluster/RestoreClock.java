package io.groupmembership.protocol.cluster;

/**
 * Derives the numbers of a restored cluster from the time of its restore, so that a later restore has larger ones. Two
 * clusters from one backup know nothing else of each other.
 */
public final class RestoreClock {

    /** The start of 2026, in UTC. */
    private static final long START_MILLIS = 1_767_225_600_000L;

    private static final long DAY_MILLIS = 86_400_000;

    /** A day in 2047. The remaining epochs are left for forced recoveries, even if a clock is far ahead. */
    private static final long MAX_EPOCH = 8_000;

    /** A day in 2057. This leaves a tenth of an epoch's 2^40 numbers. */
    private static final long MAX_COUNT = 1_000_000_000_000L;

    private RestoreClock() {}

    /** Returns the lowest recovery epoch of a restore at this time: the days since 2026. */
    public static long epoch(long atMillis) {
        return Math.min(sinceStart(atMillis) / DAY_MILLIS, MAX_EPOCH);
    }

    /**
     * Returns where the numbers within the epoch begin: at the milliseconds since 2026. They begin at 0 if the epoch
     * does not come from the clock, because the founders of such a stored restore may have started from 0 already.
     */
    public static long firstCount(long recoveryEpoch, long atMillis) {
        // the day may have ended since the epoch was chosen
        return recoveryEpoch >= epoch(atMillis) - 1 ? Math.min(sinceStart(atMillis), MAX_COUNT) : 0;
    }

    private static long sinceStart(long atMillis) {
        return Math.max(0, atMillis - START_MILLIS);
    }
}
