package io.groupmembership.membership.detection;

import java.util.LinkedHashMap;

/**
 * Records the log position at which each member's own state last changed. Heartbeats carry that position, so that an
 * agent notices if its stream has missed the change.
 *
 * <p>A node records this for all members, because it may become their monitor. It keeps only the latest changes. An
 * agent that has missed an earlier one notices that its stream is silent. Not thread-safe.
 */
public final class LastChangeIndex {
    /** The position if no change is recorded. No state of a member is older than this. */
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
