package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Member;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.sidecar.rules.settings.StopMethod;
import io.groupmembership.sidecar.rules.settings.WhileLeaderOptions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** Three nodes and one group, with faults that a test chooses. {@link LivenessChecks} apply all the time. */
final class Scenario {
    /** With this seed, the agents "a" to "d" are of the current release. */
    private static final long SEED = 4;

    final Simulation simulation;

    Scenario(Parts parts, GroupPolicy policy) {
        simulation =
                new Simulation(new Plan(SEED, 3, false, policy, Plan.Ending.NOTHING_HEALS, List.of()), parts, null);
        simulation.hasApplications = true;
        simulation.hasCommands = true;
        simulation.hasChoices = true;
        simulation.start();
        simulation.world.runUntil(5 * World.SECOND);
        propose(new Command.PutPolicy(Faults.PAYMENTS, policy));
        run(1);
    }

    /** Runs the steps with the product, where they must pass, and with the mutation, where they must fail. */
    static void check(GroupPolicy policy, Parts mutation, Consumer<Scenario> steps) {
        steps.accept(new Scenario(Parts.PRODUCTION, policy));
        assertThatThrownBy(() -> steps.accept(new Scenario(mutation, policy)))
                .isInstanceOfAny(AssertionError.class, Violation.class);
    }

    void setShards(int count) {
        simulation.hasShards = true;
        propose(new Command.PutShards(Faults.PAYMENTS, count));
    }

    /** Adds a member whose application asks for the lead, and for shards if the group has some. */
    Agent joinApplication(String memberId) {
        return join(memberId, false);
    }

    Agent joinPerShard(String memberId) {
        return join(memberId, true);
    }

    /** Starts a job with {@code --or-skip}, and returns as soon as it has the answer to its join. */
    Agent joinJob(String memberId) {
        WhileLeaderOptions once = new WhileLeaderOptions(Duration.ofSeconds(2), false, true, Duration.ZERO);
        Agent agent = start(memberId, Optional.of(once), false);
        for (int millis = 0; millis < 5_000 && agent.state.snapshot().incarnation() == 0; millis++) {
            simulation.world.runUntil(simulation.world.now() + World.MILLI / 10);
        }
        assertThat(agent.state.snapshot().incarnation()).isPositive();
        return agent;
    }

    /** Adds a member on a machine whose command has the default options, and runs for each shard or on the leader. */
    Agent joinCommand(String memberId, boolean perShard) {
        WhileLeaderOptions always = new WhileLeaderOptions(Duration.ofSeconds(2), false, false, Duration.ZERO);
        Agent agent = start(
                memberId,
                Optional.of(always).filter(_ -> !perShard),
                perShard,
                StopMethod.DEFAULT.withDefaultMoveGrace());
        run(1);
        return agent;
    }

    private Agent join(String memberId, boolean perShard) {
        Agent agent = start(memberId, Optional.empty(), perShard);
        run(1);
        return agent;
    }

    private Agent start(String memberId, Optional<WhileLeaderOptions> whileLeader, boolean perShard) {
        return start(memberId, whileLeader, perShard, StopMethod.DEFAULT);
    }

    private Agent start(String memberId, Optional<WhileLeaderOptions> whileLeader, boolean perShard, StopMethod stop) {
        simulation.agentOptions = drawn -> new SimulatedAgentOptions(
                drawn.group(),
                memberId,
                false,
                drawn.nodeCount(),
                HeartbeatMode.UDP,
                perShard || whileLeader.isPresent(),
                whileLeader,
                Optional.of(Duration.ofSeconds(2)).filter(_ -> perShard),
                stop,
                Optional.empty(),
                Optional.empty());
        Agent agent = (Agent) simulation
                .addClient(100L * simulation.agents().size(), Faults.PAYMENTS, memberId)
                .orElseThrow();
        assertThat(agent.isReleased).isFalse();
        return agent;
    }

    void run(int seconds) {
        simulation.liveness.orElseThrow().runUntil(simulation.world.now() + seconds * World.SECOND);
    }

    void propose(Command command) {
        simulation.raft.propose(simulation.nodes().getFirst(), command);
    }

    void amend(Agent agent, Command.Amendment amendment) {
        propose(new Command.Amend(Faults.PAYMENTS, agent.memberId, OptionalLong.empty(), List.of(amendment)));
    }

    void putMetadata(Agent agent, String key, long value) {
        Map<String, String> metadata = new HashMap<>(member(agent).spec().metadata());
        metadata.put(key, Long.toString(value));
        amend(agent, new Command.Amendment.Described(metadata));
    }

    Member member(Agent agent) {
        return simulation.groundTruth.memberOf(agent).orElseThrow();
    }

    void resign(Agent agent) {
        agent.deliverLocalInput(
                0, state -> state.application().resign(state.snapshot().token(), Duration.ZERO));
    }

    /** Drops the agent's packets to the nodes' API from now on. */
    void dropHttp(Agent agent) {
        agent.host.http = Host.Http.DROPPED;
        agent.host.changedNanos = simulation.world.now();
        agent.silenceStream();
    }
}
