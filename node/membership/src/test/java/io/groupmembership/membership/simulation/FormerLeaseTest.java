package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupPolicy;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Members have leases of 50 s when their policy becomes one of 3 s, nobody reaches them any more, and a node dies. They
 * live, and believe for 40 s yet. Drawn policies differ by less than what a takeover waits for anyway.
 */
class FormerLeaseTest {
    private static final int MEMBERS = 12;

    private Simulation simulation;

    @BeforeEach
    void begin() {
        simulation = simulationOf(Parts.PRODUCTION);
    }

    private static Simulation simulationOf(Parts parts) {
        GroupPolicy policy = new GroupPolicy(5_000, 10, 1_000);
        return new Simulation(new Plan(1, 3, true, policy, Plan.Ending.ALL_IS_WELL, List.of()), parts, null);
    }

    private void shortenThePolicyOfMembersThatNobodyReaches() {
        World world = simulation.world;
        simulation.start();
        Faults.setUp(simulation);
        world.runUntil(4 * World.SECOND);
        for (int number = 0; number < MEMBERS; number++) {
            assertThat(simulation.addClient(number, Faults.PAYMENTS, "m" + number))
                    .isPresent();
        }
        world.runUntil(40 * World.SECOND);
        for (Client client : simulation.clients()) {
            assertThat(client.believesItIsMember()).isEqualTo(client.hasLease());
            for (Node node : simulation.nodes()) {
                world.cut(node.place, client.place, true);
                world.cut(client.place, node.place, true);
            }
        }
        Node leader = simulation.nodes().get(simulation.log.leader);
        simulation.raft.propose(leader, new Command.PutPolicy(Faults.PAYMENTS, Plan.POLICIES.getFirst()));
        world.runUntil(41 * World.SECOND);
        simulation.nodes().get((leader.place + 1) % 3).crash(false);
    }

    @Test
    void nobodyIsRemovedWhileALongerLeaseByTheFormerPolicyRuns() {
        shortenThePolicyOfMembersThatNobodyReaches();

        simulation.world.runUntil(120 * World.SECOND);

        assertThat(simulation.checks.removals()).isEqualTo(MEMBERS);
    }

    @Test
    void forgettingTheFormerPolicyAtOnceRemovesMembersThatStillHoldALease() {
        simulation = simulationOf(MutantParts.monitor(MutantMonitors.ForgetsFormerLeases::new));
        shortenThePolicyOfMembersThatNobodyReaches();

        assertThatThrownBy(() -> simulation.world.runUntil(120 * World.SECOND))
                .isInstanceOf(Violation.class)
                .hasMessageContaining("accuracy");
    }
}
