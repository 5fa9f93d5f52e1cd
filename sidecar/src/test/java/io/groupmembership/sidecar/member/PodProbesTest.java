package io.groupmembership.sidecar.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.sidecar.ManualClock;
import io.groupmembership.sidecar.rules.membership.LifecycleAction;
import io.groupmembership.sidecar.rules.membership.MemberLifecycle;
import io.groupmembership.sidecar.rules.pod.PodProbes;
import io.groupmembership.sidecar.rules.reader.ReaderRegistry;
import io.groupmembership.sidecar.rules.settings.DeclaredProbe;
import io.groupmembership.sidecar.rules.settings.DeclaredProbe.Kind;
import io.groupmembership.sidecar.rules.settings.StopMethod;
import io.groupmembership.sidecar.rules.settings.WhileLeaderOptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A container that may take 60 s to start, and is ready from 5 s on. */
class PodProbesTest {
    private static final Optional<String> FAILS = Optional.of("refused");
    private static final Optional<String> PASSES = Optional.empty();

    private final ManualClock clock = new ManualClock();
    private LockedAgentState state;

    private static DeclaredProbe probe(Kind kind, int delay, int failures) {
        return new DeclaredProbe(
                "app",
                kind,
                Optional.of(new DeclaredProbe.Target("tcp://pod:80", List.of())),
                Duration.ofSeconds(delay),
                Duration.ofSeconds(10),
                Duration.ofSeconds(1),
                1,
                failures,
                true);
    }

    @BeforeEach
    void standByForAnHour() {
        standBy(List.of(probe(Kind.STARTUP, 0, 6), probe(Kind.LIVENESS, 0, 3), probe(Kind.READINESS, 5, 2)), List.of());
    }

    private void standBy(List<DeclaredProbe> probes, List<DeclaredProbe> hooks) {
        TestSettings settings = new TestSettings();
        settings.probes = probes;
        settings.hooks = hooks;
        settings.trial = Optional.of(Duration.ofSeconds(10));
        settings.whileLeader = Optional.of(new WhileLeaderOptions(Duration.ofSeconds(2), false, false, Duration.ZERO));
        settings.stop =
                new StopMethod(StopMethod.DEFAULT.signal(), false, Duration.ofSeconds(30), Optional.empty(), false);
        state = settings.state(clock);
        AgentStateDriver.member(state, 17, 3, "b");
        AgentStateDriver.confirmed(state, 17, clock.nanos() + Duration.ofDays(1).toNanos(), DatagramPath.UDP);
        after(3_600);
    }

    private void after(int seconds) {
        clock.advance(Duration.ofSeconds(seconds));
    }

    private void leads(long view, boolean leads) {
        AgentStateDriver.view(state, view, leads);
        Optional<Kind> _ = due();
    }

    /** What the kubelet hears if the application would give this result. */
    private Optional<String> asked(Kind kind, Optional<String> result) {
        return state.apply(
                agent -> switch (agent.probes().onRequest("app", kind).orElseThrow()) {
                    case PodProbes.Pending _ -> throw new AssertionError("the kubelet does not wait");
                    case PodProbes.Verdict verdict -> verdict.failure();
                    case PodProbes.Attempt attempt ->
                        agent.probes().onResult(attempt, result).failure();
                });
    }

    private Optional<Kind> due() {
        return state.apply(agent -> agent.probes().nextAttempt())
                .map(attempt -> attempt.probe().kind());
    }

    private boolean isReady() {
        return state.apply(agent -> agent.application().isPassing());
    }

    private boolean isPassed() {
        return state.apply(agent -> agent.trial().pollPassed());
    }

    @Test
    void theSidecarJoinsOnlyOnceAllLaunchersHaveStarted() {
        TestSettings settings = new TestSettings();
        settings.isPod = true;
        settings.launchers = 2;
        settings.state(clock).update(agent -> {
            agent.lifecycle().begin(new MemberLifecycle.Network() {});
            ((LifecycleAction.ChooseAddress) agent.lifecycle().next().orElseThrow())
                    .joinStage()
                    .onAddressChosen(AgentStateDriver.ADDRESSES);
            ReaderRegistry.Reader _ = agent.readers().open("first", OptionalLong.of(clock.nanos()));
            assertThat(agent.lifecycle().next()).isEmpty();

            ReaderRegistry.Reader _ = agent.readers().open("second", OptionalLong.of(clock.nanos()));

            assertThat(agent.lifecycle().next()).containsInstanceOf(LifecycleAction.Join.class);
        });
    }

    @Test
    void aStandbyPassesButServesNothing() {
        assertThat(asked(Kind.LIVENESS, FAILS)).isEmpty();
        assertThat(asked(Kind.READINESS, FAILS)).isEmpty();
        assertThat(due()).isEmpty();
        assertThat(isReady()).isFalse();
        assertThat(isPassed()).isFalse();
        assertThat(state.apply(agent -> agent.probes().onRequest("other", Kind.LIVENESS))
                        .isPresent())
                .isFalse();
    }

    @Test
    void eachRunHasTheWholeTimeToStart() {
        leads(4, true);
        after(59);
        assertThat(asked(Kind.LIVENESS, FAILS)).isEmpty();
        assertThat(asked(Kind.READINESS, PASSES)).contains("the command is still starting");
        after(1);
        assertThat(asked(Kind.LIVENESS, FAILS)).isEqualTo(FAILS);

        leads(5, false);
        leads(6, true);

        assertThat(asked(Kind.LIVENESS, FAILS)).isEmpty();
        assertThat(asked(Kind.LIVENESS, PASSES)).isEmpty();
        assertThat(asked(Kind.LIVENESS, FAILS)).as("once it has started").isEqualTo(FAILS);
    }

    @Test
    void readinessIsAwaitedEagerlyAndThenFollowsItsThreshold() {
        leads(4, true);
        after(1);
        assertThat(due()).contains(Kind.STARTUP);
        asked(Kind.LIVENESS, PASSES);
        assertThat(due()).contains(Kind.LIVENESS);
        asked(Kind.LIVENESS, PASSES);
        assertThat(due()).isEmpty();
        after(4);
        assertThat(due()).contains(Kind.READINESS);

        asked(Kind.READINESS, PASSES);
        after(1);

        assertThat(due()).isEmpty();
        assertThat(asked(Kind.READINESS, FAILS)).isEqualTo(FAILS);
        assertThat(isReady()).isTrue();
        asked(Kind.READINESS, FAILS);
        assertThat(isReady()).isFalse();
    }

    @Test
    void aStartupProbeThatHangsGetsTheTimeOfAllItsAttempts() {
        standBy(
                List.of(new DeclaredProbe(
                        "app",
                        Kind.STARTUP,
                        Optional.empty(),
                        Duration.ZERO,
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(5),
                        1,
                        20,
                        true)),
                List.of());
        leads(4, true);

        after(99);
        assertThat(asked(Kind.LIVENESS, FAILS)).isEmpty();
        after(1);
        assertThat(asked(Kind.LIVENESS, FAILS)).isEqualTo(FAILS);
    }

    @Test
    void aHookRunsOnceAndTheMemberIsReadyUntilItEnds() {
        DeclaredProbe hook = probe(Kind.PRESTOP, 0, 1);
        Supplier<PodProbes.Step> ask = () -> state.apply(agent -> agent.hooks().onRequest(hook));
        standBy(List.of(probe(Kind.READINESS, 0, 1)), List.of(hook));
        assertThat(ask.get()).as("in a standby").isInstanceOf(PodProbes.Verdict.class);
        leads(4, true);
        asked(Kind.READINESS, PASSES);
        state.update(
                agent -> agent.readers().open("launcher", OptionalLong.empty()).nextEvent(true));

        AgentStateDriver.drained(state, 17);
        PodProbes.Attempt attempt = (PodProbes.Attempt) ask.get();
        assertThat(ask.get()).isInstanceOf(PodProbes.Pending.class);
        assertThat(due()).isEmpty();
        assertThat(isReady()).isTrue();

        state.update(agent -> agent.hooks().onResult(attempt, PASSES));
        assertThat(ask.get()).isInstanceOf(PodProbes.Verdict.class);
        assertThat(due()).isEmpty();
        assertThat(isReady()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCommandGetsItsGraceTimeWhetherOrNotItWasReady(boolean wasReady) {
        leads(4, true);
        after(5);
        asked(Kind.LIVENESS, PASSES);
        asked(Kind.READINESS, wasReady ? PASSES : FAILS);
        ReaderRegistry.Reader launcher = state.apply(agent -> agent.readers().open("launcher", OptionalLong.empty()));
        assertThat(state.apply(_ -> launcher.nextEvent(true))
                        .orElseThrow()
                        .self()
                        .leads())
                .isTrue();

        AgentStateDriver.drained(state, 17);
        assertThat(due()).isEmpty();

        assertThat(state.apply(_ -> launcher.nextEvent(true)).orElseThrow().graceEndsNanos())
                .hasValue(clock.nanos() + Duration.ofSeconds(30).toNanos());
    }

    @Test
    void aTrialBeginsAgainAfterABreakAndStaysPassed() {
        leads(4, true);
        after(5);
        asked(Kind.LIVENESS, PASSES);
        for (Optional<String> result : List.of(PASSES, FAILS, PASSES)) {
            asked(Kind.READINESS, result);
            asked(Kind.READINESS, result);
            assertThat(isPassed()).isFalse();
            after(9);
        }
        assertThat(isPassed()).isFalse();

        after(1);
        assertThat(isPassed()).as("the liveness probe has not run").isFalse();
        asked(Kind.LIVENESS, FAILS);
        assertThat(isPassed()).isFalse();
        asked(Kind.LIVENESS, PASSES);

        assertThat(isPassed()).isTrue();
        leads(5, false);
        assertThat(isPassed()).isTrue();
    }
}
