package io.groupmembership.node.raft.ratis;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;

/**
 * Reports the end of the threads whose failure Ratis 3.3.1 only logs, or not even that. Without them, a node looks
 * alive, but never stands for election or never writes again.
 *
 * <p>The other threads need no check. A failure of the leader's event thread is an uncaught exception, one of the state
 * machine's closes the division, and {@link AppenderReplacement} replaces an appender.
 */
public final class ThreadSupervisor implements Runnable {
    public static final Duration PERIOD = Duration.ofSeconds(1);

    private final RaftServer.Division division;
    private final Consumer<String> onEnded;
    private volatile boolean hasLogWriterEnded;
    private boolean wasMissing;

    /** @param onEnded gets a description of the failure */
    public ThreadSupervisor(RaftServer.Division division, Consumer<String> onEnded) {
        this.division = division;
        this.onEnded = onEnded;
        // this task waits in the queue for as long as the writer runs
        RatisInternals.logExecutor(division.getRaftLog()).execute(() -> hasLogWriterEnded = true);
    }

    /**
     * Reports a thread that is missing twice in a row. A joining node's timer can expire just before its elections
     * resume, and it is then a candidate without a thread until the next heartbeat.
     */
    @Override
    public void run() {
        Optional<String> missing = missingThread().flatMap(_ -> missingBetweenRoleChanges());
        if (missing.isPresent() && wasMissing) {
            onEnded.accept("the thread that " + missing.get() + " has ended");
        }
        wasMissing = missing.isPresent();
    }

    /** Ratis holds this lock while it changes its role, which may wait for the disk. */
    private Optional<String> missingBetweenRoleChanges() {
        synchronized (division) {
            return missingThread();
        }
    }

    private Optional<String> missingThread() {
        DivisionInfo info = division.getInfo();
        Optional<String> missing = Optional.empty();
        if (hasLogWriterEnded) {
            missing = Optional.of("writes the Raft log");
        } else if (info.isFollower()
                && RatisInternals.electionTimer(division)
                        .filter(ThreadSupervisor::hasEnded)
                        .isPresent()) {
            missing = Optional.of("starts Raft elections");
        } else if (info.isCandidate()
                && RatisInternals.electionThread(division)
                        .map(ThreadSupervisor::hasEnded)
                        .orElseGet(() -> !RatisInternals.areElectionsPaused(division))) {
            missing = Optional.of("asks for Raft votes");
        }
        // checked last, because a division that closes ends its threads without that lock
        return missing.filter(_ -> info.isAlive());
    }

    private static boolean hasEnded(Thread thread) {
        return thread.getState() == Thread.State.TERMINATED;
    }
}
