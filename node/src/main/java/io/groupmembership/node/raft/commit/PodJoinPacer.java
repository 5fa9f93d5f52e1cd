package io.groupmembership.node.raft.commit;

import io.groupmembership.membership.Command;
import io.groupmembership.protocol.PodRun;
import java.util.List;

/**
 * Lets the joins of new pods share log entries: a batch of only such joins follows the last batch that had one after
 * {@value #PERIOD_NANOS} ns at the earliest. So a lone pod does not wait, and any other request ends the wait. Not
 * thread-safe.
 */
final class PodJoinPacer {
    static final long PERIOD_NANOS = 100_000_000;

    private long dueNanos;

    PodJoinPacer(long nowNanos) {
        dueNanos = nowNanos;
    }

    /**
     * A handover may depend on a successor's join, or on a repeated one. The node adds a pod's run only to the metadata
     * of its first join.
     */
    static boolean mayWait(Command command) {
        return command instanceof Command.Join(var _, List<Command.Joiner> joiners)
                && joiners.size() == 1
                && joiners.getFirst().replaces().isEmpty()
                && joiners.getFirst().spec().metadata(PodRun.METADATA).isPresent();
    }

    /** Records that a batch with the join of a new pod is sent. */
    void onSent(long nowNanos) {
        dueNanos = nowNanos + PERIOD_NANOS;
    }

    long remainingNanos(long nowNanos) {
        return Math.max(0, dueNanos - nowNanos);
    }
}
