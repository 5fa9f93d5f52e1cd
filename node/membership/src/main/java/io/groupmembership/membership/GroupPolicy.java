package io.groupmembership.membership;

import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.lease.Drift;

/**
 * How a group's members are monitored, and how large it may grow.
 *
 * @param intervalMillis the time between two heartbeats, {@value #MIN_INTERVAL_MILLIS} to {@value #MAX_INTERVAL_MILLIS}
 * @param misses how many unanswered heartbeats in a row count as a crash, 1 to {@value #MAX_MISSES}
 * @param maxMembers how many members the group may have, 1 to a million
 * @param seats chosen by the node that accepts the policy, because the choice depends on its settings
 * @param preempts whether a member with a higher priority takes the lead back
 * @param outlastMillis how long work goes on while all nodes are down; 0 unless the policy was chosen by that time
 */
public record GroupPolicy(
        long intervalMillis, int misses, int maxMembers, Seats seats, boolean preempts, long outlastMillis) {
    public static final long MIN_INTERVAL_MILLIS = 100;
    public static final long MAX_INTERVAL_MILLIS = 60_000;
    public static final int MAX_MISSES = 10;
    public static final long MIN_OUTLAST_MILLIS = 10_000;
    public static final long MAX_OUTLAST_MILLIS = 420_000;
    public static final GroupPolicy DEFAULT = new GroupPolicy(5_000, 3, Limits.DEFAULT_MAX_MEMBERS);

    /** The cluster's budget of heartbeats per second for all members with three seats. */
    public static final int MAX_SEAT_HEARTBEATS = 6_000;

    /** The part of that budget that is reserved for members that can't work with one seat. */
    public static final int RESERVED_SEAT_HEARTBEATS = 1_500;

    /** With an interval of a second, a lease of this length outlasts an election and the change of a monitor. */
    private static final int SLOW_MISSES = 7;

    private static final long SLOW_INTERVAL_MILLIS = 1_000;

    /** A command with the default stop time is stopped this long before its lease ends, in a pod with a CPU limit. */
    private static final long STOP_MILLIS = 3_700;

    /** How many monitors a member gets if its agent supports three. The order is part of the formats. */
    public enum Seats {
        ONE,
        /**
         * Three monitors are preferred, but one is enough unless the Raft leader dies. Members beyond the heartbeat
         * budget get one.
         */
        THREE_IF_ROOM,
        /**
         * Three monitors are required, because with one, members would be fenced whenever a node dies. Members beyond
         * the heartbeat budget are refused.
         */
        THREE
    }

    public GroupPolicy(long intervalMillis, int misses, int maxMembers) {
        this(intervalMillis, misses, maxMembers, Seats.ONE);
    }

    public GroupPolicy(long intervalMillis, int misses, int maxMembers, Seats seats) {
        this(intervalMillis, misses, maxMembers, seats, false, 0);
    }

    /**
     * Returns the policy with the shortest lease that keeps commands running through an outage of this length. It
     * allows for an outage that begins one interval after the last heartbeat, and for the loss of the first ping
     * afterwards. The interval is the default, or the next longer one that works.
     */
    public static GroupPolicy outlasting(long millis, int maxMembers) {
        for (long interval = DEFAULT.intervalMillis; interval <= MAX_INTERVAL_MILLIS; interval += 1_000) {
            long misses = Math.ceilDiv(Drift.BOUND.waited(millis + interval + interval / 5 + STOP_MILLIS), interval);
            if (misses <= MAX_MISSES) {
                return new GroupPolicy(interval, (int) misses, maxMembers, Seats.ONE, false, millis);
            }
        }
        throw new IllegalArgumentException("no lease outlasts " + millis + " ms");
    }

    /**
     * Returns whether the policy was chosen to outlast outages. Agents then keep their promises short, so that a
     * failover waits for the long lease only if the member is silent.
     */
    public boolean outlasts() {
        return outlastMillis > 0;
    }

    public GroupPolicy with(Seats otherSeats) {
        return new GroupPolicy(intervalMillis, misses, maxMembers, otherSeats, preempts, outlastMillis);
    }

    public GroupPolicy preempting(boolean enabled) {
        return new GroupPolicy(intervalMillis, misses, maxMembers, seats, enabled, outlastMillis);
    }

    /** Returns whether this member gets three seats, if there is room. */
    public boolean wantsSeatsFor(MemberSpec member) {
        return seats != Seats.ONE && member.supportsSeats();
    }

    /**
     * Returns the policy by which this member is monitored: a slower one, if the lease is too short for its only
     * monitor.
     */
    public GroupPolicy forMember(MemberSpec member) {
        boolean fits = switch (seats) {
            case ONE -> true;
            case THREE_IF_ROOM -> member.supportsSeats() || member.mode() != HeartbeatMode.UDP;
            case THREE -> member.supportsSeats();
        };
        return fits ? this : singleSeatFallback();
    }

    /** Returns the policy of the members that can't have three seats. */
    public GroupPolicy singleSeatFallback() {
        return seats == Seats.ONE || leaseMillis() >= SLOW_INTERVAL_MILLIS * SLOW_MISSES
                ? this
                : new GroupPolicy(SLOW_INTERVAL_MILLIS, SLOW_MISSES, maxMembers);
    }

    /** Returns the lease: how long each confirmation from a monitor lets a member act as one. */
    public long leaseMillis() {
        return intervalMillis * misses;
    }
}
