package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupPolicy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The machine of the Raft leader is lost, with the members on it. */
class LostMachineTest {
    private static final long LOSS_NANOS = 40 * World.SECOND;

    static LongStream seeds() {
        return LongStream.range(0, 20);
    }

    /** The members on one machine, without those whose agents don't name it. */
    private static List<Client> loseMachine(Simulation simulation, GroupPolicy policy, int members) {
        World world = simulation.world;
        simulation.start();
        world.runUntil(3 * World.SECOND);
        simulation.raft.propose(simulation.nodes().getFirst(), new Command.PutPolicy(Faults.PAYMENTS, policy));
        for (int i = 0; i < members; i++) {
            long number = world.random.nextLong();
            world.after(
                    world.between(0, 5 * World.SECOND),
                    () -> simulation.addClient(number, Faults.PAYMENTS, "m" + number));
        }
        world.runUntil(LOSS_NANOS);
        Node node = simulation.nodes().get(simulation.log.leader);
        List<Client> lost = simulation.clients().stream()
                .filter(client -> client.machine == node.place
                        && client.memberIn(node.state).orElseThrow().spec().supportsSeats())
                .toList();
        lost.forEach(Client::die);
        node.crash(false);
        return lost;
    }

    private static void assertOneViewAndNoFence(long seed, GroupPolicy policy, long withinMillis) {
        List<Fault> current = List.of(new Fault(Fault.Kind.CURRENT_AGENTS, 0, 0));
        Simulation simulation = new Simulation(
                new Plan(seed, 3, false, policy, Plan.Ending.ALL_IS_WELL, current), Parts.PRODUCTION, null);
        Set<Long> views = new HashSet<>();
        List<String> removed = new ArrayList<>();
        simulation.checks.whenLeft = (member, change) -> {
            views.add(change.view());
            removed.add(member.memberId());
        };
        List<Client> lost = loseMachine(simulation, policy, 40);

        for (long millis = 0; millis <= withinMillis; millis += 20) {
            simulation.world.runUntil(LOSS_NANOS + millis * World.MILLI);
            assertThat(simulation.clients())
                    .allMatch(client -> !client.alive || !client.hasLease() || client.believesItIsMember());
        }

        assertThat(removed)
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(
                        lost.stream().map(client -> client.memberId).toList());
        assertThat(views).hasSize(1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void withTheDefaultPolicyItsMembersLeaveAfterOneLease(long seed) {
        assertOneViewAndNoFence(seed, GroupPolicy.DEFAULT, 16_000);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void withThreeSeatsTheyLeaveAfterTheElection(long seed) {
        assertOneViewAndNoFence(seed, new GroupPolicy(250, 4, 100, GroupPolicy.Seats.THREE), 2_800);
    }
}
