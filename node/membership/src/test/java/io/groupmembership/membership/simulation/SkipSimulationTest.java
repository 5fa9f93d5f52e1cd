package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupPolicy;
import org.junit.jupiter.api.Test;

/** A job with {@code --or-skip} runs once, although its stream combines the changes since its join. */
class SkipSimulationTest {
    private static final Parts TRUSTS_ITS_STREAM = new Parts() {
        @Override
        boolean readsEarlierTerms() {
            return false;
        }
    };

    @Test
    void aJobIsSkippedIfAnotherHasLedAndLeftBeforeItsFirstEvent() {
        Scenario.check(GroupPolicy.DEFAULT, TRUSTS_ITS_STREAM, group -> {
            Agent first = group.joinJob("a");
            assertThat(runsWithin(group, first, 10)).isTrue();
            Agent second = group.joinJob("b");
            group.dropHttp(second);
            group.amend(first, new Command.Amendment.Drained(true));
            assertThat(runsWithin(group, second, 4)).isFalse();
            assertThat(group.simulation.groundTruth.memberOf(first)).isEmpty();

            second.host.http = Host.Http.WORKS;

            assertThat(runsWithin(group, second, 20)).isFalse();
            assertThat(second.state.lifecycle().skipCheck().isSkipped()).isTrue();
        });
    }

    @Test
    void aJobRunsIfOthersHaveOnlyLedBeforeItsJoinOrJoinedAfterIt() {
        Scenario group = new Scenario(Parts.PRODUCTION, GroupPolicy.DEFAULT);
        Agent yesterday = group.joinJob("a");
        assertThat(runsWithin(group, yesterday, 10)).isTrue();
        group.amend(yesterday, new Command.Amendment.Drained(true));
        group.simulation.world.runUntil(group.simulation.world.now() + 5 * World.SECOND);
        Agent first = group.joinJob("b");
        group.dropHttp(first);
        Agent late = group.joinJob("c");
        assertThat(runsWithin(group, late, 2)).isFalse();

        first.host.http = Host.Http.WORKS;

        assertThat(runsWithin(group, first, 20)).isTrue();
    }

    private static boolean runsWithin(Scenario group, Agent job, int seconds) {
        World world = group.simulation.world;
        long endNanos = world.now() + seconds * World.SECOND;
        while (world.now() < endNanos && !job.state.commands().hasRuns()) {
            world.runUntil(world.now() + 10 * World.MILLI);
        }
        return job.state.commands().hasRuns();
    }
}
