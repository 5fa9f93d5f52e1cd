package io.groupmembership.node.raft.progress;

import io.groupmembership.node.raft.ratis.ElectionTimeout;
import io.groupmembership.protocol.api.RaftState;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls a node's progress, and carries out what {@link StallDetector} and {@link BlockedLeaderDetector} decide. It has a thread of its own, and needs
 * neither the disk nor the replicated state, because those may be what is stuck.
 */
public final class ProgressWatchdog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProgressWatchdog.class);

    private final Map<Subsystem, Long> dueNanos = new ConcurrentHashMap<>();
    private volatile boolean closed;
    private volatile boolean fitToLead = true;
    private volatile Optional<RaftState.Stall> stall = Optional.empty();
    private long steppedDownInTerm = -1;
    private int starvationFactor = 1;

    /** After it has stepped down, this node lets the others elect a leader, although its log may be the longest. */
    private long abstainUntilNanos = System.nanoTime();

    /**
     * @param startingNanos for how long this node has been catching up since its start; 0 once it has
     * @param stepDown ends this node's term as the leader; must return at once
     */
    public void start(
            RaftServer.Division division, PeerConditions conditions, LongSupplier startingNanos, Runnable stepDown) {
        Thread.ofPlatform().name("watchdog").daemon().start(() -> run(division, conditions, startingNanos, stepDown));
    }

    /** Records that a loop has run, and how soon it should run again. */
    public void recordLoopIteration(Subsystem loop, Duration period) {
        dueNanos.put(loop, System.nanoTime() + period.toNanos());
    }

    public boolean isFitToLead() {
        return fitToLead;
    }

    /** Returns why this node makes no progress; empty if it does, or is idle. */
    public Optional<RaftState.Stall> stall() {
        return stall;
    }

    private void run(
            RaftServer.Division division, PeerConditions conditions, LongSupplier startingNanos, Runnable stepDown) {
        StallDetector stalls = new StallDetector(System.nanoTime());
        CpuStarvation starvation = new CpuStarvation(CpuWaitTime::waitedNanos, System.nanoTime());
        try {
            while (!closed) {
                reportStarvation(starvation.onWakeUp(System.nanoTime()));
                int startFactor = ElectionTimeout.factorWhileStarting(division, startingNanos.getAsLong());
                ElectionTimeout.setFactor(division, Math.max(starvationFactor, startFactor));
                try {
                    check(division, conditions, stalls, stepDown);
                    starvation.onCommitIndex(division.getRaftLog().getLastCommittedIndex(), System.nanoTime());
                } catch (IllegalStateException e) {
                    LOG.debug("the log is closed", e);
                }
                Thread.sleep(StallDetector.PERIOD);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void check(
            RaftServer.Division division, PeerConditions conditions, StallDetector stalls, Runnable stepDown) {
        RaftLog log = division.getRaftLog();
        long last = log.getNextIndex() - 1;
        long flushed = log.getFlushIndex();
        long committed = log.getLastCommittedIndex();
        long applied = division.getInfo().getLastAppliedIndex();
        long nowNanos = System.nanoTime();
        stalls.beginCheck(nowNanos);
        stalls.recordProgress(Subsystem.DISK, flushed, last > flushed);
        stalls.recordProgress(Subsystem.MAJORITY, committed, flushed > committed);
        stalls.recordProgress(Subsystem.STATE_MACHINE, applied, committed > applied);
        dueNanos.forEach((loop, due) -> stalls.recordProgress(loop, due, nowNanos - due > 0));
        stalls.recordLeader(division.getInfo().getLeaderId() != null);
        fitToLead = stalls.unfitSubsystem().isEmpty() && nowNanos - abstainUntilNanos >= 0;
        report(stalls.reportableStall());

        long term = division.getInfo().getCurrentTerm();
        long[] matchIndices = division.getInfo().getFollowerMatchIndices();
        if (matchIndices == null) {
            stalls.resetFollowerTiming();
            return;
        }
        Optional<String> reason = conditions.check(stalls, nowNanos);
        if (stalls.checkStepDown(
                last, matchIndices, division.getRaftConf().getCurrentPeers().size())) {
            reason = stalls.unfitSubsystem()
                    .map(Subsystem::reason)
                    .or(() -> Optional.of("its disk is much slower than those of the other nodes"));
        }
        if (reason.isPresent() && term != steppedDownInTerm) {
            steppedDownInTerm = term;
            abstainUntilNanos = nowNanos + StallDetector.LAST_RESORT_AFTER.toNanos();
            stepDown.run();
            LOG.warn("this node gives up the lead: {}", reason.get());
        }
    }

    private void reportStarvation(int factor) {
        if (factor != starvationFactor) {
            starvationFactor = factor;
            LOG.warn(
                    factor == 1
                            ? "this node has enough processor time again"
                            : "this node lacks processor time, so it waits up to " + factor
                                    + " times as long for the others");
        }
    }

    private void report(Optional<RaftState.Stall> now) {
        Optional<RaftState.Stall> before = stall;
        stall = now;
        if (!now.map(RaftState.Stall::part).equals(before.map(RaftState.Stall::part))) {
            LOG.warn(now.map(found -> "this node makes no progress: " + found.reason())
                    .orElse("this node makes progress again"));
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
