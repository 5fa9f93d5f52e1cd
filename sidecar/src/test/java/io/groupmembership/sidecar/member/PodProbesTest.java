package io.groupmembership.sidecar.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.sidecar.ManualClock;
import io.groupmembership.sidecar.rules.DeclaredProbe;
import io.groupmembership.sidecar.rules.DeclaredProbe.Kind;
import io.groupmembership.sidecar.rules.Errand;
import io.groupmembership.sidecar.rules.Life;
import io.groupmembership.sidecar.rules.PodProbes;
import io.groupmembership.sidecar.rules.Readers;
import io.groupmembership.sidecar.rules.StopMethod;
import io.groupmembership.sidecar.rules.WhileLeader;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A container that may take 60 s to start, and is ready from 5 s on. */
class PodProbesTest {
    private static final Optional<String> FAILS = Optional.of("refused");
    private static final Optional<String> PASSES = Optional.empty();

    private final ManualClock clock = new ManualClock();
    private StatusBoard board;

    private static DeclaredProbe probe(Kind kind, int delay, int failures) {
        return new DeclaredProbe(
                "app",
                kind,
                Optional.of(new DeclaredProbe.Target("tcp://pod:80", List.of())),
                Duration.ofSeconds(delay),
                Duration.ofSeconds(10),
                Duration.ofSeconds(1),
                1,
                failures);
    }

    @BeforeEach
    void standByForAnHour() {
        TestSettings settings = new TestSettings();
        settings.probes = List.of(probe(Kind.STARTUP, 0, 6), probe(Kind.LIVENESS, 0, 3), probe(Kind.READINESS, 5, 2));
        settings.trial = Optional.of(Duration.ofSeconds(10));
        settings.whileLeader = Optional.of(new WhileLeader.Options(Duration.ofSeconds(2), false, false, Duration.ZERO));
        settings.stop =
                new StopMethod(StopMethod.USUAL.signal(), false, Duration.ofSeconds(30), Optional.empty(), false);
        board = settings.board(clock);
        StatusBoardAccess.member(board, 17, 3, "b");
        StatusBoardAccess.confirmed(
                board, 17, clock.nanos() + Duration.ofDays(1).toNanos(), DatagramPath.UDP);
        after(3_600);
    }

    private void after(int seconds) {
        clock.advance(Duration.ofSeconds(seconds));
    }

    private void leads(long view, boolean leads) {
        StatusBoardAccess.view(board, view, leads, null);
        Optional<Kind> _ = due();
    }

    /** What the kubelet hears if the application would give this result. */
    private Optional<String> asked(Kind kind, Optional<String> result) {
        return board.apply(agent -> switch (agent.probes().asked("app", kind).orElseThrow()) {
            case PodProbes.Verdict verdict -> verdict.failure();
            case PodProbes.Attempt attempt ->
                agent.probes().finished(attempt, result).failure();
        });
    }

    private Optional<Kind> due() {
        return board.apply(agent -> agent.probes().due())
                .map(attempt -> attempt.probe().kind());
    }

    private boolean isReady() {
        return board.apply(agent -> agent.application().isPassing());
    }

    private boolean isPassed() {
        return board.apply(agent -> agent.trial().isPassed());
    }

    @Test
    void theSidecarJoinsOnlyOnceAllLaunchersHaveStarted() {
        TestSettings settings = new TestSettings();
        settings.isPod = true;
        settings.launchers = 2;
        settings.board(clock).tell(agent -> {
            agent.life().begin(new Life.Links() {});
            ((Errand.ChooseAddress) agent.life().next().orElseThrow()).joining().chose(StatusBoardAccess.ADDRESSES);
            Readers.Reader _ = agent.readers().open("first", OptionalLong.of(clock.nanos()));
            assertThat(agent.life().next()).isEmpty();

            Readers.Reader _ = agent.readers().open("second", OptionalLong.of(clock.nanos()));

            assertThat(agent.life().next()).containsInstanceOf(Errand.Join.class);
        });
    }

    @Test
    void aStandbyPassesButServesNothing() {
        assertThat(asked(Kind.LIVENESS, FAILS)).isEmpty();
        assertThat(asked(Kind.READINESS, FAILS)).isEmpty();
        assertThat(due()).isEmpty();
        assertThat(isReady()).isFalse();
        assertThat(isPassed()).isFalse();
        assertThat(board.apply(agent -> agent.probes().asked("other", Kind.LIVENESS))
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
    void aCommandThatWasReadyGetsItsGraceTimeAlthoughItIsNoLongerProbed() {
        leads(4, true);
        after(5);
        asked(Kind.LIVENESS, PASSES);
        asked(Kind.READINESS, PASSES);
        Readers.Reader launcher = board.apply(agent -> agent.readers().open("launcher", OptionalLong.empty()));
        assertThat(board.apply(_ -> launcher.news(true)).orElseThrow().self().leads())
                .isTrue();

        StatusBoardAccess.drained(board, 17);
        assertThat(due()).isEmpty();

        assertThat(board.apply(_ -> launcher.news(true)).orElseThrow().graceEndsNanos())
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
