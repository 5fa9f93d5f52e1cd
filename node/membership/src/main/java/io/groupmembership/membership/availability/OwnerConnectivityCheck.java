package io.groupmembership.membership.availability;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.ShardSummary;
import io.groupmembership.protocol.heartbeat.Availability;
import java.util.ArrayList;
import java.util.List;

/**
 * One round of probes that tests a group's shard owners for a common fault. The check fails if at least two of them, and
 * over half, are disconnected.
 *
 * <p>The monitors' reports are not enough: an owner whose stream is still open does not know that it is disconnected
 * until it has to send a request. So an owner that answers counts as disconnected unless it is stopping, or has passed
 * its own check of the API. Not thread-safe.
 */
final class OwnerConnectivityCheck {

    /** If there are more owners, the check probes this many, evenly spaced in the order of their joins. */
    private static final int MAX_PROBES = 64;

    private final GroupKey group;
    private final ShardSummary shards;
    private final AvailabilityProber prober;
    private final List<Runnable> waiting = new ArrayList<>();
    private boolean isStarted;

    /** How many more of the probed owners must turn out not to be disconnected. */
    private int needed;

    OwnerConnectivityCheck(GroupKey group, ShardSummary shards, AvailabilityProber prober) {
        this.group = group;
        this.shards = shards;
        this.prober = prober;
    }

    /**
     * Starts the probes, so that they run in parallel with the caller's own. Returns a task that runs the action as soon
     * as the check has passed, and never if it fails.
     */
    Runnable guard(Runnable action) {
        if (!isStarted) {
            isStarted = true;
            start();
        }
        return () -> {
            waiting.add(action);
            runIfPassed();
        };
    }

    private void start() {
        List<Member> owners = shards.takers().stream()
                .filter(taker -> taker.held() > 0)
                .map(ShardSummary.Taker::member)
                .toList();
        int probes = Math.min(owners.size(), MAX_PROBES);
        needed = probes - Math.max(1, probes / 2);
        for (int i = 0; i < probes; i++) {
            prober.check(group, owners.get(i * owners.size() / probes), answer -> {
                needed -= countsAsDisconnected(answer) ? 0 : 1;
                runIfPassed();
            });
        }
    }

    private static boolean countsAsDisconnected(Availability answer) {
        return switch (answer) {
            case AVAILABLE, CONNECTING, DISCONNECTED, WAITS_FOR_SHARDS, WAITS_FOR_LEAD -> true;
            case RESPONSIVE, STOPPING, SILENT -> false;
        };
    }

    private void runIfPassed() {
        while (needed <= 0 && !waiting.isEmpty()) {
            waiting.removeFirst().run();
        }
    }
}
