package io.groupmembership.membership.detection;

import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.protocol.lease.Drift;
import java.util.Optional;

/**
 * The timing settings of a whole cluster, in milliseconds.
 *
 * @param nodeLeaseMillis how long a node may confirm members after the cluster last confirmed the node
 * @param tickMillis the time between two beats of a node, and between two ticks
 * @param nodeTimeoutMillis how long a node may be without a beat before it is declared down
 * @param drift the largest difference between the rates of two clocks
 */
public record ClusterTiming(long nodeLeaseMillis, long tickMillis, long nodeTimeoutMillis, Drift drift) {
    /**
     * The node lease, which must be the same on all nodes: if one node waited for less time than another one confirms,
     * it would remove members that still believe in their membership.
     */
    public static final long NODE_LEASE_MILLIS = 4_000;

    public static final ClusterTiming DEFAULT = new ClusterTiming(NODE_LEASE_MILLIS, 500, 2_000, Drift.BOUND);

    /** The timing for groups with an interval of one second. */
    public static final ClusterTiming FAST = new ClusterTiming(NODE_LEASE_MILLIS, 250, 1_000, Drift.BOUND);

    /** The longest expected time without a leader, including the time to commit an entry. */
    static final long ELECTION_MILLIS = 1_200;

    /** The longest measured election, counted until the next write. */
    private static final long SLOW_ELECTION_MILLIS = 2_000;

    /** With fewer misses, a single late round would fence a member, however many seats it has. */
    private static final int MIN_MISSES_FOR_SEATS = 3;

    private static final long COMMIT_AND_HOPS_MILLIS = 100;
    private static final long NANOS_PER_MILLI = 1_000_000;

    /**
     * Validates the timing.
     *
     * @throws IllegalArgumentException if one lost beat could count as a death, or if a healthy node would lose its
     *     lease during an election
     */
    public ClusterTiming {
        if (tickMillis < 1 || nodeTimeoutMillis < 2 * tickMillis) {
            throw new IllegalArgumentException("a node timeout of " + nodeTimeoutMillis
                    + " ms is shorter than two ticks of " + tickMillis + " ms");
        }
        if (nodeLeaseMillis <= tickMillis + ELECTION_MILLIS) {
            throw new IllegalArgumentException("a node lease of " + nodeLeaseMillis + " ms does not outlast a tick of "
                    + tickMillis + " ms and an election of " + ELECTION_MILLIS + " ms");
        }
    }

    long nodeLeaseNanos() {
        return nodeLeaseMillis * NANOS_PER_MILLI;
    }

    long tickNanos() {
        return tickMillis * NANOS_PER_MILLI;
    }

    long nodeTimeoutNanos() {
        return nodeTimeoutMillis * NANOS_PER_MILLI;
    }

    /**
     * Returns how many seats a policy needs. One is enough if a member's lease survives the death of its monitor, even
     * if that is the Raft leader.
     */
    public GroupPolicy.Seats seatsFor(GroupPolicy policy) {
        long slackMillis = slackMillis(policy);
        if (slackMillis > SLOW_ELECTION_MILLIS || policy.misses() < MIN_MISSES_FOR_SEATS) {
            return GroupPolicy.Seats.ONE;
        }
        return slackMillis > 0 ? GroupPolicy.Seats.THREE_IF_ROOM : GroupPolicy.Seats.THREE;
    }

    /**
     * Explains why a policy does not work with one seat in this cluster; empty if it does. It works if the members of a
     * dead follower get another monitor before their leases expire.
     */
    public Optional<String> refusalReason(GroupPolicy policy) {
        if (slackMillis(policy) > 0) {
            return Optional.empty();
        }
        long heldMillis = drift.held(policy.leaseMillis());
        return Optional.of("members would be fenced whenever a node dies: with a lease of " + policy.intervalMillis()
                + " ms x " + policy.misses() + " a member counts on " + heldMillis + " ms, of which "
                + Math.max(0, heldMillis - policy.intervalMillis()) + " ms are left when its next heartbeat is due, but"
                + " replacing its monitor takes " + monitorReplacementMillis()
                + " ms. Allow more misses");
    }

    private long monitorReplacementMillis() {
        return nodeTimeoutMillis + tickMillis + COMMIT_AND_HOPS_MILLIS;
    }

    /**
     * Returns the time that the next monitor has for its first ping before members are fenced; not positive if they
     * always are.
     */
    private long slackMillis(GroupPolicy policy) {
        return drift.held(policy.leaseMillis()) - policy.intervalMillis() - monitorReplacementMillis();
    }
}
