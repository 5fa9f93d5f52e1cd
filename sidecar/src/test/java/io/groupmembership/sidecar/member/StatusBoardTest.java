package io.groupmembership.sidecar.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.protocol.lease.Candidacy.Step;
import io.groupmembership.sidecar.ManualClock;
import io.groupmembership.sidecar.rules.AgentState;
import io.groupmembership.sidecar.rules.GroupEvent;
import io.groupmembership.sidecar.rules.MemberState;
import io.groupmembership.sidecar.rules.Self;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** The lease ends one second after it was confirmed. */
class StatusBoardTest {
    private static final Duration LEASE = Duration.ofSeconds(1);

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ManualClock clock = new ManualClock();
    private final StatusBoard board =
            new TestSettings().board(clock, new PrintStream(out, true, StandardCharsets.UTF_8)::println, _ -> {});

    /** The changes of the lease so far. */
    private List<String> told() {
        return board.apply(agent -> agent.changesAfter(0)).stream()
                .filter(change -> change.state() == MemberState.MEMBER || change.state() == MemberState.FENCED)
                .map(change -> (change.state() == MemberState.MEMBER ? "believes " : "fenced ") + change.incarnation())
                .toList();
    }

    private List<String> lines() {
        return out.toString(StandardCharsets.UTF_8).lines().toList();
    }

    private void confirm(long incarnation) {
        StatusBoardAccess.confirmed(board, incarnation, clock.nanos() + LEASE.toNanos(), DatagramPath.UDP);
    }

    private MemberState state() {
        return board.now().state();
    }

    @Test
    void beliefBeginsWithTheFirstConfirmation() {
        StatusBoardAccess.admit(board, 17, 3);
        StatusBoardAccess.view(board, 3, true, null);
        assertThat(state()).isEqualTo(MemberState.JOINING);
        assertThat(board.now().leads()).isFalse();
        assertThat(board.now().leaseRemainingMillis()).isNull();
        assertThat(told()).isEmpty();

        confirm(17);

        assertThat(state()).isEqualTo(MemberState.MEMBER);
        assertThat(board.now().leads()).isTrue();
        assertThat(board.now().leaseRemainingMillis()).isEqualTo(1_000);
        assertThat(board.now().leaseEndsNanos()).isEqualTo(clock.nanos() + LEASE.toNanos());
        assertThat(told()).containsExactly("believes 17");
        assertThat(lines())
                .containsExactly(
                        "joining payments/a",
                        "admitted payments/a incarnation 17 view 3 monitor node-1",
                        "member payments/a incarnation 17 view 3 monitor node-1",
                        "leading payments/a token 17");
    }

    @Test
    void aDrainedLeaderWaitsUntilWhatItToldItsApplicationHasExpired() {
        StatusBoardAccess.admit(board, 17, 3);
        StatusBoardAccess.view(board, 3, true, null);
        confirm(17);
        StatusBoardAccess.drained(board, 17);
        assertThat(StatusBoardAccess.next(board)).as("nobody has asked").isEqualTo(new Step.GiveUp(17));

        StatusBoardAccess.view(board, 5, true, new GroupEvent.Lead(false, true, 20));
        Self answer = StatusBoardAccess.toldTo(board, OptionalLong.empty());
        assertThat(answer).matches(Self::leads).extracting(Self::token).isEqualTo(20L);

        board.tell(AgentState::stepDown);
        assertThat(board.now().leads()).isFalse();
        assertThat(state()).isEqualTo(MemberState.MEMBER);
        assertThat(StatusBoardAccess.next(board))
                .as("although it asked by itself")
                .isInstanceOf(Step.Wait.class);
        clock.advance(LEASE.plusMillis(10));
        assertThat(StatusBoardAccess.next(board)).isEqualTo(new Step.GiveUp(20));

        StatusBoardAccess.view(board, 6, false, new GroupEvent.Lead(true, true, 0));
        assertThat(board.now().token()).as("a token never becomes smaller").isEqualTo(20);
        assertThat(board.now().incarnation()).isEqualTo(17);
        assertThat(lines())
                .filteredOn(line -> line.contains("leading"))
                .containsExactly(
                        "leading payments/a token 17",
                        "not-leading payments/a token 17",
                        "leading payments/a token 20",
                        "not-leading payments/a token 20");
    }

    @Test
    void aHeartbeatOfALaterEpochDoesNotReviveTheLead() {
        StatusBoardAccess.admit(board, 17, 3);
        StatusBoardAccess.view(board, 3, true, null);
        confirm(17);
        clock.advance(LEASE);

        board.tell(agent -> agent.heardOf(17, (1L << 40) + 1, 0, 0));
        confirm(17);

        assertThat(state()).as("as a new instance").isEqualTo(MemberState.JOINING);
        assertThat(board.now().leads()).isFalse();
    }

    @Test
    void aMemberWithoutALeaseNeverSaysThatItLeads() {
        StatusBoard without = TestSettings.withoutLease().board(BootClock.system());
        StatusBoardAccess.admit(without, 17, 3);
        StatusBoardAccess.view(without, 3, true, null);

        assertThat(without.now().leads()).isFalse();
    }

    @Test
    void aReaderSeesTheFenceBeforeTheTimerHasNoticedIt() {
        StatusBoardAccess.admit(board, 17, 3);
        StatusBoardAccess.view(board, 3, true, null);
        confirm(17);
        clock.advance(LEASE.minusNanos(1));
        assertThat(state()).isEqualTo(MemberState.MEMBER);
        clock.advance(Duration.ofNanos(1));
        assertThat(state()).isEqualTo(MemberState.FENCED);
        assertThat(board.now().leads()).isFalse();
        assertThat(board.now().leaseRemainingMillis()).isZero();
        assertThat(told()).containsExactly("believes 17", "fenced 17");
    }

    @Test
    void theFenceIsToldOnceAndAFreshConfirmationLiftsIt() {
        StatusBoardAccess.admit(board, 17, 3);
        confirm(17);
        board.tell(_ -> {});
        clock.advance(LEASE);
        board.tell(_ -> {});
        board.tell(_ -> {});
        confirm(17);
        confirm(17);
        assertThat(told()).containsExactly("believes 17", "fenced 17", "believes 17");
        assertThat(lines().subList(2, 5))
                .containsExactly(
                        "member payments/a incarnation 17 view 3 monitor node-1",
                        "fenced payments/a incarnation 17",
                        "member payments/a incarnation 17 view 3 monitor node-1");
    }

    @Test
    void afterAPauseTheFenceComesBeforeAllNews() {
        StatusBoardAccess.admit(board, 17, 3);
        confirm(17);
        clock.advance(Duration.ofHours(1));
        confirm(17);
        assertThat(told()).containsExactly("believes 17", "fenced 17", "believes 17");
        clock.advance(Duration.ofHours(1));
        StatusBoardAccess.removed(board, 4, "crashed");
        assertThat(lines().subList(5, 7))
                .containsExactly(
                        "fenced payments/a incarnation 17", "removed payments/a incarnation 17 view 4 reason crashed");
        assertThat(board.now().leaseEndsNanos()).isNull();
    }

    @Test
    void aConfirmationThatIsLateOrForAnotherIncarnationChangesNothing() {
        StatusBoardAccess.admit(board, 17, 3);
        StatusBoardAccess.confirmed(board, 17, clock.nanos(), DatagramPath.UDP);
        StatusBoardAccess.confirmed(board, 16, clock.nanos() + 1, DatagramPath.UDP);
        assertThat(state()).isEqualTo(MemberState.JOINING);
        confirm(17);
        StatusBoardAccess.removed(board, 4, "crashed");
        confirm(17);
        assertThat(state()).isEqualTo(MemberState.REMOVED);
        clock.advance(LEASE);
        StatusBoardAccess.admit(board, 18, 6);
        assertThat(state()).isEqualTo(MemberState.JOINING);
    }

    @Test
    void aWaitingReaderMissesNoChange() {
        long number = board.apply(agent -> agent.changesAfter(-1)).getFirst().number();
        StatusBoardAccess.admit(board, 17, 3);
        confirm(17);
        clock.advance(LEASE);
        confirm(17);
        List<AgentState.Change> changes = board.apply(agent -> agent.changesAfter(number));
        assertThat(changes)
                .extracting(AgentState.Change::state)
                .containsExactly(MemberState.JOINING, MemberState.MEMBER, MemberState.FENCED, MemberState.MEMBER);
    }

    @Test
    void withoutLeasesMembershipBeginsWithTheJoin() {
        StatusBoard without = TestSettings.withoutLease().board(clock);
        StatusBoardAccess.admit(without, 17, 3);
        assertThat(without.now().state()).isEqualTo(MemberState.MEMBER);
        assertThat(without.now().leaseRemainingMillis()).isNull();
        clock.advance(Duration.ofDays(1));
        assertThat(without.now().state()).isEqualTo(MemberState.MEMBER);
    }
}
