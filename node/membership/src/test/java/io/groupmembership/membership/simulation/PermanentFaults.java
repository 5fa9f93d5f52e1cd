package io.groupmembership.membership.simulation;

import java.util.List;

/**
 * Faults that never stop, and members that die under them. Whoever hands members over, or begins to count anew, whenever
 * something is amiss never gets done here.
 */
final class PermanentFaults {
    /** How long a dead member may stay, with leases of 6 s at most. */
    static final long MAX_SECONDS = 45;

    private final Simulation simulation;
    private final World world;

    PermanentFaults(Simulation simulation) {
        this.simulation = simulation;
        this.world = simulation.world;
    }

    /** It crashes, and is started again, before a takeover's wait is over. */
    void keepsRestarting(Node node, long leastUpNanos, long mostUpNanos, long mostDownNanos) {
        world.after(world.between(leastUpNanos, mostUpNanos), () -> {
            world.trace(() -> node.name() + " crashes again");
            node.save();
            node.crash(false);
            world.after(world.between(mostDownNanos / 3, mostDownNanos), () -> {
                node.restart();
                keepsRestarting(node, leastUpNanos, mostUpNanos, mostDownNanos);
            });
        });
    }

    /** 400 ms in every 2 s, each at a time of its own: two parts of a round of a second, and too short for an election. */
    void allKeepStalling() {
        simulation.raft.patienceNanos = 500 * World.MILLI;
        simulation.nodes().forEach(node -> world.after(world.between(0, 2 * World.SECOND), () -> keepsStalling(node)));
    }

    private void keepsStalling(Node node) {
        world.after(1_600 * World.MILLI, () -> {
            node.pause(world.now(), false);
            world.after(400 * World.MILLI, () -> {
                node.resume(world.now(), true);
                keepsStalling(node);
            });
        });
    }

    /** Half of the members die in the seconds to come. */
    void killHalf() {
        List<Client> dying = simulation.clients().stream()
                .filter(client -> client.alive && world.chance(0.5))
                .toList();
        for (Client client : dying) {
            world.after(world.between(0, 5 * World.SECOND), () -> {
                world.trace(() -> client.name() + " dies");
                client.die();
                world.after(maxSeconds() * World.SECOND, () -> checkRemoved(client));
            });
        }
    }

    /** With the usual timing a takeover is 1.25 s slower, and there may be four. */
    private long maxSeconds() {
        return MAX_SECONDS + (simulation.plan.hasCurrentAgents() ? 5 : 0);
    }

    private void checkRemoved(Client client) {
        boolean in = simulation
                .mostRecent()
                .flatMap(judge -> judge.state.member(client.group, client.memberId))
                .filter(member -> member.spec().instance().orElseThrow().equals(client.instance))
                .isPresent();
        if (in) {
            throw new Violation(
                    "completeness: " + client.name() + " has been dead for " + maxSeconds() + " s, and is still in");
        }
    }
}
