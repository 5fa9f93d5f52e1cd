package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.protocol.lease.StopTime;
import io.groupmembership.sidecar.rules.promise.CommandDeadline;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A drain or a move gives a command on a machine 30 s to stop, unless its lease ends earlier. The checks for overlaps and
 * for the bounds of handovers apply all the time.
 */
@Tag("slow")
class MoveGraceSimulationTest {
    private static final Parts NO_GRACE = new Parts() {
        @Override
        CommandDeadline deadline(long promiseEndsNanos, StopTime time) {
            return new CommandDeadline(promiseEndsNanos, time) {
                @Override
                public void stop(long nowNanos, long graceNanos) {
                    super.stop(nowNanos, 0);
                }
            };
        }
    };

    private static final Parts GRACE_IGNORES_LEASE = new Parts() {
        @Override
        CommandDeadline deadline(long promiseEndsNanos, StopTime time) {
            return new CommandDeadline(promiseEndsNanos, time) {
                @Override
                public void extend(long endsNanos, StopTime newTime, long nowNanos) {
                    super.extend(endsNanos + (isStopping(nowNanos) ? 30 * World.SECOND : 0), newTime, nowNanos);
                }
            };
        }
    };

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDrainedCommandThatIgnoresItsSignalIsKilledAfterThirtySeconds(boolean perShard) {
        Scenario.check(GroupPolicy.DEFAULT, NO_GRACE, group -> {
            Agent first = startStubborn(group, perShard, 1);
            Agent next = group.joinCommand("b", perShard);
            group.run(5);

            group.amend(first, new Command.Amendment.Drained(true));

            assertHandsOverAfterThirtySeconds(group, next);
        });
    }

    @Test
    void soIsThatOfAShardWhichMovesToANewMember() {
        Scenario.check(GroupPolicy.DEFAULT, NO_GRACE, group -> {
            startStubborn(group, true, 2);

            assertHandsOverAfterThirtySeconds(group, group.joinCommand("b", true));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theEndOfTheLeaseCutsTheGraceTimeShort(boolean perShard) {
        Scenario.check(GroupPolicy.DEFAULT, GRACE_IGNORES_LEASE, group -> {
            Agent first = startStubborn(group, perShard, 1);
            Agent next = group.joinCommand("b", perShard);
            group.run(5);
            group.amend(first, new Command.Amendment.Drained(true));
            group.run(1);

            first.host.heartbeatsAreCut = true;
            group.dropHttp(first);
            group.run(23);

            assertThat(first.launchers).isEmpty();
            assertThat(next.launchers).hasSize(1);
        });
    }

    /** The schedules of {@link LivenessSimulationTest}, in which all commands on machines get the default. */
    @Test
    void theBoundsHoldWhileFaultsLast() {
        for (long seed = 0; seed < LivenessSimulationTest.QUICK_SEEDS; seed++) {
            Simulation simulation = new Simulation(Plan.ofLiveness(seed), Parts.PRODUCTION, null);
            simulation.agentOptions = drawn -> new SimulatedAgentOptions(
                    drawn.group(),
                    drawn.memberId(),
                    drawn.isPod(),
                    drawn.nodeCount(),
                    drawn.heartbeat(),
                    drawn.hasCommand(),
                    drawn.whileLeader(),
                    drawn.perShard(),
                    drawn.hasCommand() && drawn.hasDeadlines() ? drawn.stop().withDefaultMoveGrace() : drawn.stop(),
                    drawn.check(),
                    drawn.standbyCheck());

            assertThat(Simulation.run(simulation).violation())
                    .as("seed " + seed)
                    .isEmpty();
        }
    }

    private static Agent startStubborn(Scenario group, boolean perShard, int shards) {
        if (perShard) {
            group.setShards(shards);
        }
        Agent agent = group.joinCommand("a", perShard);
        group.run(10);
        assertThat(agent.launchers).hasSize(shards);
        agent.launchers.forEach(launcher -> launcher.ignoresStopSignal = true);
        return agent;
    }

    private static void assertHandsOverAfterThirtySeconds(Scenario group, Agent next) {
        group.run(27);
        assertThat(next.launchers).isEmpty();
        group.run(7);
        assertThat(next.launchers).hasSize(1);
    }
}
