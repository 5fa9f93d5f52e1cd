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
class StallsTest {
    private static final long LOOK_MILLIS = Stalls.PERIOD.toMillis();
    private static final long FAULT_MILLIS = 10_000;
    private static final long END_MILLIS = 600_000;

    private final Stalls stalls = new Stalls(0);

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
            lookAt(millis, Part.DISK, leader.applyAsLong(millis), last > leader.applyAsLong(millis));
            if (stalls.givesWay(last, stored, followers.length + 1)) {
                return OptionalLong.of(millis - FAULT_MILLIS);
            }
        }
        return OptionalLong.empty();
    }

    private void lookAt(long millis, Part part, long done, boolean hasWork) {
        stalls.look(millis * 1_000_000);
        stalls.saw(part, done, hasWork);
    }

    @Test
    void aLeaderWhoseDiskHangsGivesWayAfterTwoSeconds() {
        assertThat(givesWayAfter(StallsTest::hangs, StallsTest::quick, StallsTest::quick)
                        .orElseThrow())
                .isBetween(1_900L, 2_100L);
    }

    @ParameterizedTest
    @ValueSource(longs = {700, 1_000})
    void aLeaderWhoseDiskStaysSlowGivesWay(long flushMillis) {
        assertThat(givesWayAfter(slow(flushMillis, 0), StallsTest::quick, StallsTest::quick)
                        .orElseThrow())
                .isBetween(2 * flushMillis, 6 * flushMillis);
    }

    @Test
    void aLeaderWhoseDiskIsSlowNowAndThenStays() {
        LongUnaryOperator twoSlowWrites =
                millis -> millis % 5_000 < 2_000 ? quick(millis - millis % 1_000 - 1) : quick(millis);

        assertThat(givesWayAfter(twoSlowWrites, StallsTest::quick, StallsTest::quick))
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
        assertThat(givesWayAfter(StallsTest::hangs, slow(500, 0), slow(500, 200))
                        .orElseThrow())
                .isBetween(4_000L, 11_000L);
    }

    @Test
    void aLeaderStaysIfTheOthersAreNoMajority() {
        assertThat(givesWayAfter(StallsTest::hangs, StallsTest::quick, StallsTest::hangs))
                .isEmpty();
    }

    @Test
    void twoOfFiveNodesMayHang() {
        assertThat(givesWayAfter(
                        StallsTest::hangs, StallsTest::quick, StallsTest::hangs, StallsTest::quick, StallsTest::quick))
                .isPresent();
    }

    @Test
    void oneOfTwoNodesCannotGiveWay() {
        assertThat(givesWayAfter(StallsTest::hangs, StallsTest::quick)).isEmpty();
    }

    @Test
    void anIdleNodeIsHealthy() {
        for (long millis = 0; millis < END_MILLIS; millis += LOOK_MILLIS) {
            lookAt(millis, Part.DISK, 7, false);
        }

        assertThat(stalls.unhealthy()).isEmpty();
        assertThat(stalls.unfit()).isEmpty();
    }

    @Test
    void aPauseOfTheProcessIsNoStall() {
        lookAt(100, Part.DISK, 7, true);
        lookAt(60_000, Part.DISK, 7, true);

        assertThat(stalls.unfit()).isEmpty();
    }

    /** Looks at a stalled part from one time until another. */
    private void stall(Part part, long fromMillis, long untilMillis, boolean leaderKnown) {
        for (long millis = fromMillis; millis < untilMillis; millis += LOOK_MILLIS) {
            lookAt(millis, part, 7, true);
            stalls.sawLeader(leaderKnown);
        }
    }

    @Test
    void aNodeWithAStuckMonitorLeadsOnlyIfNoOtherIsElected() {
        stall(Part.MONITOR, 0, 60_000, true);
        stall(Part.MONITOR, 60_000, 64_000, false);
        stall(Part.MONITOR, 64_000, 65_000, true);
        stall(Part.MONITOR, 65_000, 69_000, false);
        assertThat(stalls.unfit()).contains(Part.MONITOR);

        stall(Part.MONITOR, 69_000, 70_000, false);
        stall(Part.MONITOR, 70_000, 80_000, true);
        assertThat(stalls.unfit()).isEmpty();
        assertThat(stalls.unhealthy()).isPresent();

        lookAt(80_000, Part.MONITOR, 7, false);
        stalls.sawLeader(true);
        stall(Part.MONITOR, 80_100, 83_000, true);
        assertThat(stalls.unfit()).as("in its next stall").contains(Part.MONITOR);
    }

    @ParameterizedTest
    @EnumSource(names = {"DISK", "STATE_MACHINE", "LEADER_LOOP"})
    void anyOtherStallKeepsANodeFromLeadingEvenIfNobodyLeads(Part part) {
        stall(part, 0, 60_000, false);

        assertThat(stalls.unfit()).contains(part);
    }

    @ParameterizedTest
    @EnumSource
    void aStalledPartIsNamedUntilItMakesProgress(Part part) {
        for (long millis = 0; millis <= 6_000; millis += LOOK_MILLIS) {
            lookAt(millis, part, 7, true);
        }
        assertThat(stalls.unhealthy()).contains(new RaftState.Stall(part.word(), 6_000, part.reason()));
        assertThat(stalls.unfit().isPresent()).isEqualTo(part != Part.MAJORITY);

        lookAt(6_100, part, 8, true);

        assertThat(stalls.unhealthy()).isEmpty();
        assertThat(stalls.unfit()).isEmpty();
    }
}
