package io.groupmembership.node.watch;

import java.time.Duration;

/**
 * Decides whether this node is in contact with a majority of the nodes.
 *
 * <p>An applied entry proves contact, because a majority has committed it, and so does a read barrier. The leader's
 * ticks are entries, so a healthy node needs nothing else. After half of the timeout without proof, the node requests a
 * barrier: ticks also stop while the leader takes a snapshot. After the whole timeout, contact is lost until the next
 * proof. The leader that Raft reports proves nothing: a follower may hear it and still apply nothing.
 *
 * <p>A majority that answers and has no leader proves contact too. The election is slow then, and clients would gain
 * nothing at another node.
 *
 * <p>Time is counted in checks, so a process that was paused has the rest of the timeout to catch up. Thread-safe.
 */
final class MajorityContact {
    static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(3);

    /** The timeout in election timeouts: enough for two election rounds of up to two each, and for the first entry. */
    private static final int ELECTION_TIMEOUTS = 6;

    /** How long writing a snapshot suspends the timeout. This is limited, because the disk may hang. */
    private static final Duration SNAPSHOT_ALLOWANCE = Duration.ofSeconds(10);

    /** What to do after a check. */
    enum Step {
        NOTHING,
        REQUEST_BARRIER,
        END_STREAMS
    }

    private final Duration timeout;
    private final long timeoutChecks;
    private long checksWithoutProof;
    private long snapshotChecksLeft;

    MajorityContact(Duration electionTimeout) {
        Duration election = electionTimeout.multipliedBy(ELECTION_TIMEOUTS);
        this.timeout = election.compareTo(MIN_TIMEOUT) > 0 ? election : MIN_TIMEOUT;
        this.timeoutChecks = timeout.dividedBy(CHECK_INTERVAL);
    }

    Duration timeout() {
        return timeout;
    }

    synchronized void onApplied() {
        checksWithoutProof = 0;
        snapshotChecksLeft = 0;
    }

    synchronized void onBarrierPassed() {
        checksWithoutProof = 0;
    }

    /** Keeps the contact alive, but does not restore a lost one, because a new stream could not start yet. */
    synchronized void onMajorityElecting() {
        if (!isLost()) {
            checksWithoutProof = 0;
        }
    }

    /** Until its snapshot is written, this node applies nothing, and so passes no barrier either. */
    synchronized void onSnapshotStarted() {
        snapshotChecksLeft = SNAPSHOT_ALLOWANCE.dividedBy(CHECK_INTERVAL);
    }

    /** Call it once per {@link #CHECK_INTERVAL}. Returns {@link Step#END_STREAMS} once for each loss of contact. */
    synchronized Step check() {
        if (snapshotChecksLeft > 0) {
            snapshotChecksLeft--;
            return Step.NOTHING;
        }
        checksWithoutProof++;
        if (checksWithoutProof == timeoutChecks + 1) {
            return Step.END_STREAMS;
        }
        return checksWithoutProof > timeoutChecks / 2 ? Step.REQUEST_BARRIER : Step.NOTHING;
    }

    synchronized boolean isLost() {
        return checksWithoutProof > timeoutChecks;
    }
}
