package io.groupmembership.membership.detection;

import java.util.LinkedHashMap;

/**
 * When the own state of members has last changed. Heartbeats carry that position, so that an agent notices a stream that
 * has missed the change.
 *
 * <p>A node keeps this for all members, because it may become their monitor. It keeps only the latest changes: an
 * agent that has missed an earlier one notices that by its stream's silence. Not thread-safe.
 */
public final class LastChangeIndex {
    /** Not later than any state of a member. Older nodes send 0. */
    public static final long NONE = 1;

    static final int MAX_MEMBERS = 16_384;

    private final LinkedHashMap<Long, Long> positions = new LinkedHashMap<>();

    public void add(long incarnation, long position) {
        positions.putLast(incarnation, position);
        if (positions.size() > MAX_MEMBERS) {
            positions.pollFirstEntry();
        }
    }

    public void drainTo(LastChangeIndex target) {
        if (!positions.isEmpty()) {
            positions.forEach(target::add);
            positions.clear();
        }
    }

    public long positionOf(long incarnation) {
        return positions.getOrDefault(incarnation, NONE);
    }
}
