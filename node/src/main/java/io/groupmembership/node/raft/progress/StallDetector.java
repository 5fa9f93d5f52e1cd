package io.groupmembership.node.raft.progress;

import io.groupmembership.protocol.api.RaftState;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the subsystems of a node that have work, but make no progress. Pure, and not thread-safe.
 *
 * <ol>
 *   <li>A subsystem is stalled while it has work and its counter stands still. An idle subsystem is never stalled. Only
 *       time in which the watchdog was running counts, so a pause of the whole process is no stall.
 *   <li>A node is unfit to lead if one of its own subsystems has been stalled for two seconds.
 *   <li>An unfit leader steps down if the others can do better: the stall has lasted ten times as long as a majority
 *       without the leader needs to store an entry. If all disks are slow, an election would only make things worse: a
 *       vote needs several writes, so it might never end.
 *   <li>A leader also steps down if three writes in a row have each taken half a second, and three times as long as the
 *       others need. A request waits for several writes, so with such a disk all requests may time out.
 *   <li>A node with a stuck monitor can still commit, so it is better than no leader. After five seconds without a
 *       leader, that stall no longer makes it unfit. Otherwise a bug that blocks all monitors would stop all writes.
 * </ol>
 */
final class StallDetector {
    static final Duration PERIOD = Duration.ofMillis(100);

    /** A stall this long makes a node unfit to lead. Together with an election, it is shorter than a node's lease. */
    static final Duration UNFIT_AFTER = Duration.ofSeconds(2);

    /**
     * A stall this long makes a node unready. It is longer, because a node that is not ready gets no requests: that
     * must not happen to all nodes on slow disks.
     */
    static final Duration UNHEALTHY_AFTER = Duration.ofSeconds(5);

    /**
     * After this long without a leader, a node with a stuck monitor may lead. It spans several elections, so that every
     * other node has had its chance.
     */
    static final Duration LAST_RESORT_AFTER = Duration.ofSeconds(5);

    private static final int SLOWER_THAN_OTHERS = 10;
    private static final long SLOW_WRITE_NANOS = Duration.ofMillis(500).toNanos();
    private static final int SLOW_WRITES = 3;
    private static final int WRITES_SLOWER_THAN_OTHERS = 3;
    private static final long MAX_STEP_NANOS = 3 * PERIOD.toNanos();

    private static final class Counter {
        private long value;
        private long stalledNanos;
    }

    private final Map<Subsystem, Counter> counters = new EnumMap<>(Subsystem.class);
    private long lastCheckNanos;
    private long stepNanos;

    /** The entry that measures the followers' speed, and how long they have taken for it so far. */
    private long timedIndex = -1;

    private long timedNanos;
    private boolean timing;

    /** How long the others took for the previous timed entry. */
    private long othersNanos;

    /** How many writes in a row were slow, and how long the last one took. */
    private int slowWrites;

    private long writeNanos;
    private long leaderlessNanos;

    /** Whether this node may lead until its monitor's present stall ends. */
    private boolean lastResort;

    StallDetector(long nowNanos) {
        lastCheckNanos = nowNanos;
    }

    /** Begins a check of the node. The calls that follow record its observations. */
    void beginCheck(long nowNanos) {
        stepNanos = Math.min(nowNanos - lastCheckNanos, MAX_STEP_NANOS);
        lastCheckNanos = nowNanos;
    }

    /** @param done a counter that changes whenever the subsystem finishes something */
    void recordProgress(Subsystem subsystem, long done, boolean hasWork) {
        Counter counter = counters.computeIfAbsent(subsystem, _ -> new Counter());
        if (subsystem == Subsystem.DISK && done != counter.value) {
            writeNanos = counter.stalledNanos + stepNanos;
            slowWrites = writeNanos >= SLOW_WRITE_NANOS ? slowWrites + 1 : 0;
        }
        counter.stalledNanos = hasWork && done == counter.value ? counter.stalledNanos + stepNanos : 0;
        counter.value = done;
    }

    /** Records whether this node knows a leader. Call it after {@link #recordProgress}. */
    void recordLeader(boolean known) {
        leaderlessNanos = known ? 0 : leaderlessNanos + stepNanos;
        lastResort =
                stalledNanos(Subsystem.MONITOR) > 0 && (lastResort || leaderlessNanos >= LAST_RESORT_AFTER.toNanos());
    }

    /**
     * Times the followers of a leader, and returns whether it should step down.
     *
     * @param matchIndices the last entry on the disk of each follower
     * @param peers the size of the configuration, with the leader
     */
    boolean checkStepDown(long lastIndex, long[] matchIndices, int peers) {
        timedNanos += stepNanos;
        boolean majorityStored =
                Arrays.stream(matchIndices).filter(index -> index >= timedIndex).count() > peers / 2;
        if (majorityStored) {
            // without a new entry, there was nothing to time
            othersNanos = timing ? timedNanos : othersNanos;
            timing = lastIndex > timedIndex;
            timedIndex = lastIndex;
            timedNanos = 0;
        }
        long neededNanos = Math.max(othersNanos, timedNanos);
        return unfitSubsystem()
                        .filter(subsystem -> stalledNanos(subsystem) >= SLOWER_THAN_OTHERS * neededNanos)
                        .isPresent()
                || (slowWrites >= SLOW_WRITES && writeNanos >= WRITES_SLOWER_THAN_OTHERS * neededNanos);
    }

    /** Forgets the followers of an earlier term, whose entries may have been replaced. */
    void resetFollowerTiming() {
        timedIndex = -1;
        timedNanos = 0;
        timing = false;
        slowWrites = 0;
    }

    /** Returns the subsystem that makes this node unfit to lead. */
    Optional<Subsystem> unfitSubsystem() {
        return counters.keySet().stream()
                .filter(subsystem -> subsystem.isLocal() && stalledNanos(subsystem) >= UNFIT_AFTER.toNanos())
                .filter(subsystem -> !(subsystem == Subsystem.MONITOR && lastResort))
                .findFirst();
    }

    /** Returns the stall that has lasted long enough to make this node unhealthy. */
    Optional<RaftState.Stall> reportableStall() {
        return counters.keySet().stream()
                .filter(subsystem -> stalledNanos(subsystem) >= UNHEALTHY_AFTER.toNanos())
                .findFirst()
                .map(subsystem -> new RaftState.Stall(
                        subsystem.word(),
                        Duration.ofNanos(stalledNanos(subsystem)).toMillis(),
                        subsystem.reason()));
    }

    /** Returns the time since the previous check, without pauses of the process. */
    long stepNanos() {
        return stepNanos;
    }

    long stalledNanos(Subsystem subsystem) {
        Counter counter = counters.get(subsystem);
        return counter == null ? 0 : counter.stalledNanos;
    }
}
