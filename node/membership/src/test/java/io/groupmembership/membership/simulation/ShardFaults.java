package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Command;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** What happens to shards and their workers. */
final class ShardFaults extends Faults {
    private static final int MAX_COUNT = 14;

    ShardFaults(Simulation simulation, SplittableRandom random) {
        super(simulation, random);
    }

    void resize() {
        int count = chance(0.05) ? 0 : 1 + oneOf(MAX_COUNT);
        world.trace(() -> "the count of shards is set to " + count);
        admin(new Command.PutShards(PAYMENTS, count));
    }

    /** As from a planner that is out of date, or wrong. */
    void moveAnyhow() {
        anyMember(transferee -> admin(new Command.MoveShards(
                PAYMENTS,
                List.of(new Command.ShardMove(
                        transferee.heartbeat.incarnation(), List.of(oneOf(MAX_COUNT), oneOf(3)))))));
    }

    private void aWorker(Consumer<ShardReader> what) {
        anyMember(client -> {
            List<ShardWorker> workers = ((Agent) client).workers;
            if (!workers.isEmpty()
                    && workers.get(oneOf(workers.size())) instanceof ShardReader reader
                    && reader.isRunning()) {
                what.accept(reader);
            }
        });
    }

    void breakMachine() {
        simulation.agents().stream()
                .filter(agent ->
                        agent.alive && (agent.options.perShard().isPresent() || simulation.hasJobs) && chance(0.7))
                .forEach(agent -> {
                    world.trace(() -> "no command of a shard works on " + agent.name() + " any more");
                    agent.breakShards();
                });
    }

    void pauseWorker() {
        aWorker(worker -> pause(worker, false, skewedBetween(200 * World.MILLI, 15 * World.SECOND)));
    }

    void restartWorker() {
        aWorker(worker -> {
            world.trace(() -> worker.name() + " ends");
            if (chance(0.5)) {
                worker.close();
            } else {
                worker.die();
            }
            world.after(skewedBetween(World.MILLI, 4 * World.SECOND), () -> {
                if (!worker.agent.left) {
                    worker.start();
                }
            });
        });
    }
}
