package io.groupmembership.sidecar.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.sidecar.ManualClock;
import io.groupmembership.sidecar.rules.promise.Candidacy.Step;
import io.groupmembership.sidecar.rules.reader.ReaderRegistry;
import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** When a sidecar gives up the lead because its application has ended. */
class ApplicationPresenceTest {
    private final ManualClock clock = new ManualClock();
    private final OptionalLong started = OptionalLong.of(clock.nanos());
    private final TestSettings settings = new TestSettings();
    private LockedAgentState state = settings.state(clock);

    /** Returns the stream of one container. */
    private ReaderRegistry.Reader lead(int launchers) {
        settings.isPod = true;
        settings.launchers = launchers;
        state = settings.state(clock);
        ReaderRegistry.Reader first = connect("first", launchers > 0);
        if (launchers > 1) {
            connect("second", true);
        }
        clock.advance(Duration.ofSeconds(1));
        AgentStateDriver.member(state, 17, 3, "a");
        pass(1);
        return first;
    }

    private ReaderRegistry.Reader connect(String name, boolean isLauncher) {
        return state.apply(agent -> {
            ReaderRegistry.Reader reader = agent.readers().open(name, started);
            var _ = reader.nextEvent(isLauncher);
            return reader;
        });
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            clock.advance(Duration.ofSeconds(1));
            AgentStateDriver.confirmed(
                    state, 17, clock.nanos() + Duration.ofSeconds(12).toNanos(), DatagramPath.UDP);
        }
    }

    @Test
    void aLauncherThatReconnectsWithinItsLeaseKeepsTheLead() {
        ReaderRegistry.Reader launcher = lead(1);
        state.update(_ -> launcher.onDisconnected());
        pass(10);
        connect("first", true);
        pass(60);

        assertThat(state.snapshot().leads()).isTrue();
    }

    @Test
    void anotherReaderDoesNotStandInForOneOfTwoLaunchers() {
        ReaderRegistry.Reader launcher = lead(2);
        connect("library", false);
        state.update(_ -> launcher.onDisconnected());
        pass(13);

        assertThat(AgentStateDriver.next(state)).isEqualTo(new Step.GiveUp(17));
    }

    @Test
    void aLibraryThatHasGoneCostsTheLeadOnlyWhileTheNodesCannotDecide() {
        ReaderRegistry.Reader library = lead(0);
        state.update(_ -> library.onDisconnected());
        pass(60);
        state.update(agent -> agent.presence().onCheckResponse(200));
        assertThat(state.snapshot().leads()).isTrue();

        state.update(agent -> agent.presence().onCheckResponse(503));
        assertThat(AgentStateDriver.next(state)).isEqualTo(new Step.GiveUp(17));
        state.update(agent -> agent.member().candidacy().listed(false, 0));
        assertThat(AgentStateDriver.next(state)).isEqualTo(new Step.Nothing());

        state.update(agent -> agent.presence().onCheckResponse(200));
        assertThat(AgentStateDriver.next(state)).isEqualTo(new Step.AskForToken());
    }

    @Test
    void onlyAStreamThatBreaksPutsTheApplicationInDoubt() {
        lead(0);
        state.update(agent -> agent.readers().close("first"));
        pass(60);
        assertThat(AgentStateDriver.CHECKED).doesNotContain(state);

        ReaderRegistry.Reader library = connect("second", false);
        state.update(_ -> library.onDisconnected());
        pass(60);
        assertThat(AgentStateDriver.CHECKED).contains(state);
    }

    @Test
    void anApplicationThatStillAsksKeepsTheLeadWhateverTheNodesSay() {
        lead(0);
        state.update(agent -> agent.presence().onCheckResponse(503));
        pass(60);

        assertThat(state.snapshot().leads()).isTrue();
    }
}
