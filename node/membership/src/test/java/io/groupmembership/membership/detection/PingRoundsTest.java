package io.groupmembership.membership.detection;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.GroupPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rounds that begin at 2 s, 7 s, 12 s and so on; a part of one is a second. */
class PingRoundsTest {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;

    private final PingRounds rounds = new PingRounds(new GroupPolicy(5_000, 3, 1_000), 0, 2 * SECOND, false);

    /** Turns that come so many milliseconds after they are due, until then: "12 ping", "16 missed". */
    private List<String> turnsUntil(long seconds, long afterMillis, boolean unread) {
        List<String> done = new ArrayList<>();
        while (rounds.stepNanos() + afterMillis * MILLI <= seconds * SECOND) {
            long nowNanos = rounds.stepNanos() + afterMillis * MILLI;
            int wanted = rounds.tick(nowNanos, unread);
            say(done, nowNanos, wanted, MemberMonitor.ROUND_MISSED, "missed");
            say(done, nowNanos, wanted, MemberMonitor.PING, "ping");
        }
        return done;
    }

    private static void say(List<String> done, long nowNanos, int wanted, int bit, String word) {
        if ((wanted & bit) != 0) {
            done.add(nowNanos / SECOND + " " + word);
        }
    }

    @Test
    void aRoundIsFourPingsAFifthOfTheIntervalApartAndIsMissedAfterTheFourthFifth() {
        // given
        List<String> greeting = turnsUntil(1, 0, false);

        // when
        List<String> first = turnsUntil(6, 0, false);

        // then
        assertThat(greeting).containsExactly("0 ping", "1 ping");
        assertThat(first).containsExactly("2 ping", "3 ping", "4 ping", "5 ping", "6 missed");
        assertThat(turnsUntil(8, 0, false)).containsExactly("7 ping", "8 ping");
    }

    @Test
    void anAckEndsTheRepetitionsAndTheCount() {
        // given
        turnsUntil(8, 0, false);
        assertThat(rounds.missedRounds()).isEqualTo(1);
        assertThat(rounds.isRetry()).isTrue();

        // when
        rounds.onAck();

        // then
        assertThat(rounds.missedRounds()).isZero();
        assertThat(turnsUntil(13, 0, false)).containsExactly("12 ping", "13 ping");
    }

    @ParameterizedTest
    @CsvSource({
        "3, 5, false",
        "3, 6, false",
        "3, 11, true",
        "2, 6, true",
        "1, 5, false",
        "1, 6, true",
        "10, 42, false",
        "10, 46, true"
    })
    void silenceIsProvenByAllRoundsButTheOneThatTheLeaseEndsIn(int misses, long seconds, boolean proven) {
        // given
        rounds.setPolicy(new GroupPolicy(5_000, misses, 1_000));

        // when
        turnsUntil(seconds, 0, false);

        // then
        assertThat(rounds.provesSilence()).isEqualTo(proven);
        assertThat(rounds.missedEnough()).isEqualTo(proven);
    }

    /** As late as a part is not late. */
    @ParameterizedTest
    @CsvSource({"0, false, true", "1000, false, true", "1001, false, false", "0, true, false"})
    void aRoundInWhichTheMonitorWasLateOrHadNotReadAllProvesNothing(long afterMillis, boolean unread, boolean proven) {
        // when
        turnsUntil(13, afterMillis, unread);

        // then
        assertThat(rounds.missedRounds()).isEqualTo(2);
        assertThat(rounds.missedEnough()).isTrue();
        assertThat(rounds.provesSilence()).isEqualTo(proven);
    }

    @Test
    void aRoundOfWhichAPingCouldNotLeaveProvesNothing() {
        // given
        turnsUntil(7, 0, false);

        // when
        rounds.onSendFailed();

        // then
        assertThat(turnsUntil(11, 0, false)).containsExactly("8 ping", "9 ping", "10 ping", "11 missed");
        assertThat(rounds.missedEnough()).isTrue();
        assertThat(rounds.provesSilence()).isFalse();
    }

    /** Who waits for its turn to be connected to was not asked anything. */
    @Test
    void aRoundOfWhichHardlyAPingCouldLeaveIsNotCounted() {
        // given
        turnsUntil(7, 0, false);

        // when
        rounds.onSendFailed();
        turnsUntil(8, 0, false);
        rounds.onSendFailed();
        turnsUntil(9, 0, false);
        rounds.onSendFailed();

        // then
        assertThat(turnsUntil(11, 0, false)).containsExactly("10 ping");
        assertThat(rounds.missedRounds()).isEqualTo(1);
    }

    /** A node that is late now and then finds out all the same: what it missed while it was on time stays missed. */
    @Test
    void roundsThatProveSilenceNeedNotFollowEachOther() {
        // given
        turnsUntil(6, 0, false);
        turnsUntil(11, 0, true);
        assertThat(rounds.provesSilence()).isFalse();

        // when
        turnsUntil(16, 0, false);

        // then
        assertThat(rounds.provesSilence()).isTrue();
    }

    /** A node that loses its lease again and again finds out too, but never by what it missed before alone. */
    @Test
    void afterATimeWithoutPingsOneMoreRoundHasToBeMissed() {
        // given
        turnsUntil(11, 0, false);
        assertThat(rounds.provesSilence()).isTrue();

        // when
        rounds.idle(12 * SECOND);

        // then
        assertThat(rounds.provesSilence()).isFalse();
        turnsUntil(21, 0, false);
        assertThat(rounds.provesSilence()).isTrue();
    }

    @Test
    void anAckResetsTheMissedRounds() {
        // given
        turnsUntil(11, 0, true);
        assertThat(rounds.missedEnough()).isTrue();

        // when
        rounds.onAck();

        // then
        assertThat(rounds.missedEnough()).isFalse();
    }

    @Test
    void howeverLateTheLoopIsTheMemberKeepsItsPhase() {
        Random random = new Random(7);
        for (int turn = 0; turn < 10_000; turn++) {
            rounds.tick(rounds.stepNanos() + random.nextLong(20 * SECOND), false);

            assertThat(rounds.stepNanos() % SECOND).isZero();
        }
    }
}
