package io.groupmembership.e2e.chaos;

import io.groupmembership.protocol.Limits;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** Writes so much that a node that is down can't catch up from the log. */
final class Backlog {
    private static final String KEY = "/v1/namespaces/default/kv/backlog";
    private static final List<String> OCTETS = List.of("Content-Type", "application/octet-stream");

    /**
     * A node purges only whole segments of 32 MB, and keeps 1,000 entries: so large writes come first, then small ones.
     */
    private static final int LARGE_WRITES = 70;

    private Backlog() {}

    /** Writes until the running nodes have purged the present end of the log; false if other faults prevent that. */
    static boolean outrun(ChaosCluster rig) throws InterruptedException {
        RequestSender caller = new RequestSender(rig::apis, new SplittableRandom());
        long deadlineNanos = System.nanoTime() + ChaosCluster.REPAIR_TIMEOUT.toNanos();
        Optional<ChaosNode> leader = write(caller, 1) ? rig.leader() : Optional.empty();
        if (leader.isEmpty()) {
            return false;
        }
        try {
            long end = leader.get().raft().required("lastLogIndex").asLong();
            for (int writes = 0; !rig.hasPurged(end); writes++) {
                if (System.nanoTime() - deadlineNanos > 0
                        || !write(caller, writes < LARGE_WRITES ? Limits.VALUE_BYTES : 1)) {
                    return false;
                }
            }
            return true;
        } catch (IOException _) {
            // another fault has ended the leader
            return false;
        }
    }

    private static boolean write(RequestSender caller, int bytes) throws InterruptedException {
        if (caller.persist("PUT", KEY, new byte[bytes], OCTETS) instanceof RequestSender.Outcome.Answered answer) {
            KeyWorkloadClient.expect(answer, 200, 201);
            return true;
        }
        return false;
    }
}
