package io.groupmembership.node.raft.ratis;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.Context;

/**
 * Holds back each chunk of a snapshot until the follower has applied its committed entries.
 *
 * <p>Ratis 3.3.1 writes {@code raft-meta.conf} with each chunk, and from another thread whenever it applies a
 * configuration. So a node that is still applying earlier entries could overwrite the snapshot's configuration with an
 * older one, and would count the wrong peers after its next restart. If both write at once, the division closes.
 */
final class EarlySnapshotPatch {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

    private EarlySnapshotPatch() {}

    /**
     * @param mayCommitMore whether an earlier request may still raise the commit index
     * @throws IOException after the timeout, or if the leader has cancelled the transfer
     */
    static void awaitApplied(RaftServer.Division division, BooleanSupplier mayCommitMore) throws IOException {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (mayCommitMore.getAsBoolean() || isApplying(division)) {
            if (System.nanoTime() - deadlineNanos > 0 || Context.current().isCancelled()) {
                throw new IOException("it is still applying its own log");
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private static boolean isApplying(RaftServer.Division division) {
        return division.getInfo().getLastAppliedIndex() < division.getRaftLog().getLastCommittedIndex();
    }
}
