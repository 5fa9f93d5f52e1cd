package io.groupmembership.membership.simulation;

import io.groupmembership.protocol.lease.Grant;
import java.util.LinkedHashMap;
import java.util.Map;

/** Something that works on shards for as long as it believes that it may. This class stands for {@code --per-shard}. */
class ShardWorker extends Actor {
    /** @param count of the shards, which decides what keys the shard stands for */
    record Work(int count, long untilNanos) {}

    final Agent agent;
    final Simulation simulation;
    final World world;
    final int capacity;
    final Map<Grant, Work> work = new LinkedHashMap<>();

    ShardWorker(Simulation simulation, Agent agent, int capacity) {
        super(agent.place, agent.clock);
        this.simulation = simulation;
        this.world = simulation.world;
        this.agent = agent;
        this.capacity = capacity;
    }

    @Override
    String name() {
        return "worker " + agent.workers.indexOf(this) + " of " + agent.name();
    }

    void start() {
        alive = true;
    }

    @Override
    void die() {
        super.die();
        work.clear();
    }

    boolean isWorking(Work one) {
        return one.untilNanos > clock.at(world.now());
    }

    final void begin(Grant grant, int count, long untilNanos) {
        Work one = new Work(count, untilNanos);
        Work before = work.put(grant, one);
        if (isWorking(one) && (before == null || !isWorking(before))) {
            simulation.shardChecks.onWorkStarted(this, grant, count);
        }
    }
}
