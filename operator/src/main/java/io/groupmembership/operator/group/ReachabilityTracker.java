package io.groupmembership.operator.group;

import io.groupmembership.operator.group.status.GroupObservation.Reachability;
import java.time.Duration;

/**
 * Whether the nodes can be read. Ignores short interruptions, which are normal when the nodes elect a leader or restart
 * one by one. Times are nanoseconds from any origin.
 */
final class ReachabilityTracker {
    static final Duration LOST_AFTER = Duration.ofSeconds(5);

    private boolean connected;
    private long sinceNanos;

    /** There is no connection at the start. */
    ReachabilityTracker(long now) {
        this.sinceNanos = now;
    }

    synchronized void onConnectionChanged(boolean isConnected, long now) {
        if (connected != isConnected) {
            connected = isConnected;
            sinceNanos = now;
        }
    }

    synchronized Reachability at(long now) {
        if (connected) {
            return Reachability.CONNECTED;
        }
        return now - sinceNanos >= LOST_AFTER.toNanos() ? Reachability.LOST : Reachability.INTERRUPTED;
    }
}
