package io.groupmembership.sidecar.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.sidecar.ManualClock;
import io.groupmembership.sidecar.rules.lease.LocalMember;
import io.groupmembership.sidecar.rules.lease.MemberSnapshot;
import io.groupmembership.sidecar.rules.lease.MemberState;
import io.groupmembership.sidecar.rules.promise.Candidacy.Step;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** The lease ends one second after it was confirmed. */
class LockedAgentStateTest {
    private static final Duration LEASE = Duration.ofSeconds(1);

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ManualClock clock = new ManualClock();
    private final LockedAgentState state =
            new TestSettings().state(clock, new PrintStream(out, true, StandardCharsets.UTF_8)::println, _ -> {});

    /** The changes of the lease so far. */
    private List<String> told() {
        return state.apply(agent -> agent.member().changesAfter(0)).stream()
                .filter(change -> change.state() == MemberState.MEMBER || change.state() == MemberState.FENCED)
                .map(change -> (change.state() == MemberState.MEMBER ? "believes " : "fenced ") + change.incarnation())
                .toList();
    }

    private List<String> lines() {
        return out.toString(StandardCharsets.UTF_8).lines().toList();
    }

    private void confirm(long incarnation) {
        AgentStateDriver.confirmed(state, incarnation, clock.nanos() + LEASE.toNanos(), DatagramPath.UDP);
    }

    private MemberState state() {
        return state.snapshot().state();
    }

    @Test
    void beliefBeginsWithTheFirstConfirmation() {
        AgentStateDriver.admit(state, 17, 3);
        AgentStateDriver.view(state, 3, true);
        assertThat(state()).isEqualTo(MemberState.JOINING);
        assertThat(state.snapshot().leads()).isFalse();
        assertThat(state.snapshot().leaseRemainingMillis()).isNull();
        assertThat(told()).isEmpty();

        confirm(17);

        assertThat(state()).isEqualTo(MemberState.MEMBER);
        assertThat(state.snapshot().leads()).isTrue();
        assertThat(state.snapshot().leaseRemainingMillis()).isEqualTo(1_000);
        assertThat(state.snapshot().leaseEndsNanos()).isEqualTo(clock.nanos() + LEASE.toNanos());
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
        AgentStateDriver.admit(state, 17, 3);
        AgentStateDriver.view(state, 3, true);
        confirm(17);
        AgentStateDriver.drained(state, 17);
        assertThat(AgentStateDriver.next(state)).as("nobody has asked").isEqualTo(new Step.GiveUp(17));

        AgentStateDriver.view(state, 5, true, false, true, 20);
        MemberSnapshot answer = AgentStateDriver.answerTo(state, OptionalLong.empty());
        assertThat(answer)
                .matches(MemberSnapshot::leads)
                .extracting(MemberSnapshot::token)
                .isEqualTo(20L);

        state.update(agent -> agent.member().stepDown());
        assertThat(state.snapshot().leads()).isFalse();
        assertThat(state()).isEqualTo(MemberState.MEMBER);
        assertThat(AgentStateDriver.next(state))
                .as("although it asked by itself")
                .isInstanceOf(Step.Wait.class);
        clock.advance(LEASE.plusMillis(10));
        assertThat(AgentStateDriver.next(state)).isEqualTo(new Step.GiveUp(20));

        AgentStateDriver.view(state, 6, false, true, true, 0);
        assertThat(state.snapshot().token()).as("a token never becomes smaller").isEqualTo(20);
        assertThat(state.snapshot().incarnation()).isEqualTo(17);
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
        AgentStateDriver.admit(state, 17, 3);
        AgentStateDriver.view(state, 3, true);
        confirm(17);
        clock.advance(LEASE);

        state.update(agent -> agent.onHeartbeat(17, (1L << 40) + 1, 0, 0));
        confirm(17);

        assertThat(state()).as("as a new instance").isEqualTo(MemberState.JOINING);
        assertThat(state.snapshot().leads()).isFalse();
    }

    @Test
    void aMemberWithoutALeaseNeverSaysThatItLeads() {
        LockedAgentState without = TestSettings.withoutLease().state(BootClock.system());
        AgentStateDriver.admit(without, 17, 3);
        AgentStateDriver.view(without, 3, true);

        assertThat(without.snapshot().leads()).isFalse();
    }

    @Test
    void aReaderSeesTheFenceBeforeTheTimerHasNoticedIt() {
        AgentStateDriver.admit(state, 17, 3);
        AgentStateDriver.view(state, 3, true);
        confirm(17);
        clock.advance(LEASE.minusNanos(1));
        assertThat(state()).isEqualTo(MemberState.MEMBER);
        clock.advance(Duration.ofNanos(1));
        assertThat(state()).isEqualTo(MemberState.FENCED);
        assertThat(state.snapshot().leads()).isFalse();
        assertThat(state.snapshot().leaseRemainingMillis()).isZero();
        assertThat(told()).containsExactly("believes 17", "fenced 17");
    }

    @Test
    void theFenceIsToldOnceAndAFreshConfirmationLiftsIt() {
        AgentStateDriver.admit(state, 17, 3);
        confirm(17);
        state.update(_ -> {});
        clock.advance(LEASE);
        state.update(_ -> {});
        state.update(_ -> {});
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
        AgentStateDriver.admit(state, 17, 3);
        confirm(17);
        clock.advance(Duration.ofHours(1));
        confirm(17);
        assertThat(told()).containsExactly("believes 17", "fenced 17", "believes 17");
        clock.advance(Duration.ofHours(1));
        AgentStateDriver.removed(state, 4, "crashed");
        assertThat(lines().subList(5, 7))
                .containsExactly(
                        "fenced payments/a incarnation 17", "removed payments/a incarnation 17 view 4 reason crashed");
        assertThat(state.snapshot().leaseEndsNanos()).isNull();
    }

    @Test
    void aConfirmationThatIsLateOrForAnotherIncarnationChangesNothing() {
        AgentStateDriver.admit(state, 17, 3);
        AgentStateDriver.confirmed(state, 17, clock.nanos(), DatagramPath.UDP);
        AgentStateDriver.confirmed(state, 16, clock.nanos() + 1, DatagramPath.UDP);
        assertThat(state()).isEqualTo(MemberState.JOINING);
        confirm(17);
        AgentStateDriver.removed(state, 4, "crashed");
        confirm(17);
        assertThat(state()).isEqualTo(MemberState.REMOVED);
        clock.advance(LEASE);
        AgentStateDriver.admit(state, 18, 6);
        assertThat(state()).isEqualTo(MemberState.JOINING);
    }

    @Test
    void aWaitingReaderMissesNoChange() {
        long number =
                state.apply(agent -> agent.member().changesAfter(-1)).getFirst().number();
        AgentStateDriver.admit(state, 17, 3);
        confirm(17);
        clock.advance(LEASE);
        confirm(17);
        List<LocalMember.Change> changes = state.apply(agent -> agent.member().changesAfter(number));
        assertThat(changes)
                .extracting(LocalMember.Change::state)
                .containsExactly(MemberState.JOINING, MemberState.MEMBER, MemberState.FENCED, MemberState.MEMBER);
    }

    @Test
    void withoutLeasesMembershipBeginsWithTheJoin() {
        LockedAgentState without = TestSettings.withoutLease().state(clock);
        AgentStateDriver.admit(without, 17, 3);
        assertThat(without.snapshot().state()).isEqualTo(MemberState.MEMBER);
        assertThat(without.snapshot().leaseRemainingMillis()).isNull();
        clock.advance(Duration.ofDays(1));
        assertThat(without.snapshot().state()).isEqualTo(MemberState.MEMBER);
    }
}
