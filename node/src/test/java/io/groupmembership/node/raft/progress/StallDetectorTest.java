package io.groupmembership.node.raft.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.api.RaftState;
import java.util.OptionalLong;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** In virtual time. The leader appends an entry every 500 ms. */
class StallDetectorTest {
    private static final long LOOK_MILLIS = StallDetector.PERIOD.toMillis();
    private static final long FAULT_MILLIS = 10_000;
    private static final long END_MILLIS = 600_000;

    private final StallDetector stalls = new StallDetector(0);

    private static long quick(long millis) {
        return millis / 500;
    }

    private static long hangs(long millis) {
        return quick(Math.min(millis, FAULT_MILLIS - 1));
    }

    /** From the fault on, a disk flushes for so long, again and again, what was appended when the flush began. */
    private static LongUnaryOperator slow(long flushMillis, long phaseMillis) {
        return millis ->
                Math.max(hangs(millis), quick(millis - Math.floorMod(millis + phaseMillis, flushMillis) - flushMillis));
    }

    /** How long after the fault the leader gives way. The arguments say which entry a disk has at a time. */
    private OptionalLong givesWayAfter(LongUnaryOperator leader, LongUnaryOperator... followers) {
        for (long millis = LOOK_MILLIS; millis < END_MILLIS; millis += LOOK_MILLIS) {
            long last = quick(millis);
            long[] stored = new long[followers.length];
            for (int i = 0; i < stored.length; i++) {
                stored[i] = followers[i].applyAsLong(millis);
            }
            lookAt(millis, Subsystem.DISK, leader.applyAsLong(millis), last > leader.applyAsLong(millis));
            if (stalls.checkStepDown(last, stored, followers.length + 1)) {
                return OptionalLong.of(millis - FAULT_MILLIS);
            }
        }
        return OptionalLong.empty();
    }

    private void lookAt(long millis, Subsystem part, long done, boolean hasWork) {
        stalls.beginCheck(millis * 1_000_000);
        stalls.recordProgress(part, done, hasWork);
    }

    @Test
    void aLeaderWhoseDiskHangsGivesWayAfterTwoSeconds() {
        assertThat(givesWayAfter(StallDetectorTest::hangs, StallDetectorTest::quick, StallDetectorTest::quick)
                        .orElseThrow())
                .isBetween(1_900L, 2_100L);
    }

    @ParameterizedTest
    @ValueSource(longs = {700, 1_000})
    void aLeaderWhoseDiskStaysSlowGivesWay(long flushMillis) {
        assertThat(givesWayAfter(slow(flushMillis, 0), StallDetectorTest::quick, StallDetectorTest::quick)
                        .orElseThrow())
                .isBetween(2 * flushMillis, 6 * flushMillis);
    }

    @Test
    void aLeaderWhoseDiskIsSlowNowAndThenStays() {
        LongUnaryOperator twoSlowWrites =
                millis -> millis % 5_000 < 2_000 ? quick(millis - millis % 1_000 - 1) : quick(millis);

        assertThat(givesWayAfter(twoSlowWrites, StallDetectorTest::quick, StallDetectorTest::quick))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {700, 1_000, 2_500, 5_000, 20_000})
    void disksThatAreSlowOnAllNodesCauseNoElection(long flushMillis) {
        assertThat(givesWayAfter(slow(flushMillis, 0), slow(flushMillis, 700), slow(flushMillis, 1_900)))
                .isEmpty();
    }

    @Test
    void aLeaderGivesWayLaterToFollowersThatAreSlow() {
        assertThat(givesWayAfter(StallDetectorTest::hangs, slow(500, 0), slow(500, 200))
                        .orElseThrow())
                .isBetween(4_000L, 11_000L);
    }

    @Test
    void aLeaderStaysIfTheOthersAreNoMajority() {
        assertThat(givesWayAfter(StallDetectorTest::hangs, StallDetectorTest::quick, StallDetectorTest::hangs))
                .isEmpty();
    }

    @Test
    void twoOfFiveNodesMayHang() {
        assertThat(givesWayAfter(
                        StallDetectorTest::hangs,
                        StallDetectorTest::quick,
                        StallDetectorTest::hangs,
                        StallDetectorTest::quick,
                        StallDetectorTest::quick))
                .isPresent();
    }

    @Test
    void oneOfTwoNodesCannotGiveWay() {
        assertThat(givesWayAfter(StallDetectorTest::hangs, StallDetectorTest::quick))
                .isEmpty();
    }

    @Test
    void anIdleNodeIsHealthy() {
        for (long millis = 0; millis < END_MILLIS; millis += LOOK_MILLIS) {
            lookAt(millis, Subsystem.DISK, 7, false);
        }

        assertThat(stalls.reportableStall()).isEmpty();
        assertThat(stalls.unfitSubsystem()).isEmpty();
    }

    @Test
    void aPauseOfTheProcessIsNoStall() {
        lookAt(100, Subsystem.DISK, 7, true);
        lookAt(60_000, Subsystem.DISK, 7, true);

        assertThat(stalls.unfitSubsystem()).isEmpty();
    }

    /** Looks at a stalled part from one time until another. */
    private void stall(Subsystem part, long fromMillis, long untilMillis, boolean leaderKnown) {
        for (long millis = fromMillis; millis < untilMillis; millis += LOOK_MILLIS) {
            lookAt(millis, part, 7, true);
            stalls.recordLeader(leaderKnown);
        }
    }

    @Test
    void aNodeWithAStuckMonitorLeadsOnlyIfNoOtherIsElected() {
        stall(Subsystem.MONITOR, 0, 60_000, true);
        stall(Subsystem.MONITOR, 60_000, 64_000, false);
        stall(Subsystem.MONITOR, 64_000, 65_000, true);
        stall(Subsystem.MONITOR, 65_000, 69_000, false);
        assertThat(stalls.unfitSubsystem()).contains(Subsystem.MONITOR);

        stall(Subsystem.MONITOR, 69_000, 70_000, false);
        stall(Subsystem.MONITOR, 70_000, 80_000, true);
        assertThat(stalls.unfitSubsystem()).isEmpty();
        assertThat(stalls.reportableStall()).isPresent();

        lookAt(80_000, Subsystem.MONITOR, 7, false);
        stalls.recordLeader(true);
        stall(Subsystem.MONITOR, 80_100, 83_000, true);
        assertThat(stalls.unfitSubsystem()).as("in its next stall").contains(Subsystem.MONITOR);
    }

    @ParameterizedTest
    @EnumSource(names = {"DISK", "STATE_MACHINE", "LEADER_LOOP"})
    void anyOtherStallKeepsANodeFromLeadingEvenIfNobodyLeads(Subsystem part) {
        stall(part, 0, 60_000, false);

        assertThat(stalls.unfitSubsystem()).contains(part);
    }

    @ParameterizedTest
    @EnumSource
    void aStalledPartIsNamedUntilItMakesProgress(Subsystem part) {
        for (long millis = 0; millis <= 6_000; millis += LOOK_MILLIS) {
            lookAt(millis, part, 7, true);
        }
        assertThat(stalls.reportableStall()).contains(new RaftState.Stall(part.word(), 6_000, part.reason()));
        assertThat(stalls.unfitSubsystem().isPresent()).isEqualTo(part != Subsystem.MAJORITY);

        lookAt(6_100, part, 8, true);

        assertThat(stalls.reportableStall()).isEmpty();
        assertThat(stalls.unfitSubsystem()).isEmpty();
    }
}
