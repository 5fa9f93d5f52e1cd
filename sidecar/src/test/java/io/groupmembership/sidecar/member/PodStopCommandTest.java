package io.groupmembership.sidecar.member;

import static org.assertj.core.api.Assertions.assertThat;
import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.sidecar.ManualClock;
import io.groupmembership.sidecar.rules.promise.Candidacy.Step;
import io.groupmembership.sidecar.rules.reader.ReaderRegistry;
import io.groupmembership.sidecar.rules.settings.StopMethod;
import io.groupmembership.sidecar.rules.settings.WhileLeaderOptions;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import io.groupmembership.protocol.lease.StopSignal;

/** How long a sidecar holds the lead for its launcher's stop command. The simulator has the other rules. */
class PodStopCommandTest {
    private final ManualClock clock = new ManualClock();

    @Test
    void aLauncherThatNeverAnswersHoldsTheLeadOnlyForTheTimeLimitAndALease() {
        TestSettings settings = new TestSettings();
        settings.isPod = true;
        settings.whileLeader = Optional.of(new WhileLeaderOptions(Duration.ofSeconds(2), false, false, Duration.ZERO));
        settings.stop = new StopMethod(StopSignal.TERM, false, Duration.ZERO, Optional.of("demote"), false);
        LockedAgentState state = settings.state(clock);
        ReaderRegistry.Reader launcher = state.apply(agent -> agent.readers().open("launcher", OptionalLong.empty()));
        var _ = state.apply(_ -> launcher.nextEvent(true));
        AgentStateDriver.member(state, 17, 3, "a");
        pass(1, state, launcher);

        AgentStateDriver.drained(state, 17);

        pass(70, state, launcher);
        assertThat(AgentStateDriver.next(state)).isInstanceOf(Step.Wait.class);
        pass(12, state, launcher);
        assertThat(AgentStateDriver.next(state)).isEqualTo(new Step.GiveUp(17));
    }

    private void pass(int seconds, LockedAgentState state, ReaderRegistry.Reader launcher) {
        for (int i = 0; i < seconds; i++) {
            clock.advance(Duration.ofSeconds(1));
            AgentStateDriver.confirmed(state, 17, clock.nanos() + Duration.ofSeconds(12).toNanos(), DatagramPath.UDP);
            var _ = state.apply(_ -> launcher.nextEvent(true));
        }
    }
}
