package io.groupmembership.sidecar.rules.membership;

import io.groupmembership.protocol.api.JoinResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Decides how long a member stays out after the nodes have admitted it and never reached it. If it joined again at
 * once, it would be in the view nearly all the time, and might lead without working.
 *
 * <p>The delay is one lease, and doubles with each such incarnation in a row, up to {@value #MAX_LEASES} leases or five
 * minutes. It is randomly up to a quarter shorter, so that agents behind one firewall don't return together. Not
 * thread-safe.
 */
public final class UnreachableBackoff {
    private static final int MAX_LEASES = 8;
    private static final Duration MAX_DELAY = Duration.ofMinutes(5);

    /** What the agent knows about the heartbeats of an incarnation. */
    enum HeartbeatOutcome {
        CONFIRMED,
        NEVER_CONFIRMED,
        /** The application answers the heartbeats itself, and the nodes have removed the member for its silence. */
        REMOVED_AS_CRASHED,
        /** The membership has ended for another reason. */
        UNKNOWN
    }

    private final RandomGenerator random;
    private int leases = 1;

    UnreachableBackoff(RandomGenerator random) {
        this.random = random;
    }

    /**
     * Returns how long to stay out after an incarnation has ended; empty if the nodes may have reached it.
     *
     * @param lasted the time since its admission
     */
    Optional<Duration> delayAfter(HeartbeatOutcome outcome, Duration lasted, JoinResponse.Lease policy) {
        Duration interval = Duration.ofMillis(policy.intervalMillis());
        Duration lease = interval.multipliedBy(policy.misses());
        // an incarnation that has ended within an interval has had no chance
        boolean unreached = lasted.compareTo(interval) >= 0
                && switch (outcome) {
                    case NEVER_CONFIRMED -> true;
                    case REMOVED_AS_CRASHED -> lasted.compareTo(lease.multipliedBy(2)) < 0;
                    case CONFIRMED, UNKNOWN -> false;
                };
        if (!unreached) {
            leases = 1;
            return Optional.empty();
        }
        long millis = Math.min(lease.multipliedBy(leases).toMillis(), MAX_DELAY.toMillis());
        leases = Math.min(2 * leases, MAX_LEASES);
        return Optional.of(Duration.ofMillis(millis - random.nextLong(millis / 4 + 1)));
    }
}
