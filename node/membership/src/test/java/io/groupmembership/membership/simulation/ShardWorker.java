package io.groupmembership.membership.simulation;

import io.groupmembership.protocol.lease.Grant;
import io.groupmembership.protocol.lease.Ownership;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Something that works on shards for as long as it believes that it may. */
abstract class ShardWorker extends Actor {
    /** @param count of the shards, which decides what keys the shard stands for */
    record Work(int count, long untilNanos) {}

    final ShardAgent shards;
    final Simulation simulation;
    final World world;
    final int capacity;
    final Map<Grant, Work> work = new LinkedHashMap<>();
    final Set<Grant> stopping = new HashSet<>();

    ShardWorker(Simulation simulation, ShardAgent shards, int capacity) {
        super(shards.agent.place, shards.agent.clock);
        this.simulation = simulation;
        this.world = simulation.world;
        this.shards = shards;
        this.capacity = capacity;
    }

    @Override
    String name() {
        return "worker " + shards.workers.indexOf(this) + " of " + shards.agent.name();
    }

    void start() {
        alive = true;
    }

    void agentChanged() {}

    @Override
    void die() {
        super.die();
        work.clear();
        stopping.clear();
    }

    boolean isWorking(Work one) {
        return one.untilNanos - clock.at(world.now()) > 0;
    }

    final void begin(Grant grant, int count, long untilNanos) {
        Work one = new Work(count, untilNanos);
        Work before = work.put(grant, one);
        if (isWorking(one) && (before == null || !isWorking(before))) {
            simulation.shardChecks.begins(this, grant, count);
        }
    }

    final long stopNanos() {
        return world.between(0, world.chance(0.7) ? World.MILLI : 2 * World.SECOND);
    }

    /** An application that uses the local API. It starts a shard only when all earlier stops have ended. */
    static final class Reader extends ShardWorker {
        private final boolean acknowledges;
        private String reader = "";
        private Ownership.Answer latest = new Ownership.Answer(-1, 0, List.of(), 0);
        private long done;

        Reader(Simulation simulation, ShardAgent shards, int capacity, boolean acknowledges) {
            super(simulation, shards, capacity);
            this.acknowledges = acknowledges;
        }

        @Override
        void start() {
            super.start();
            reader = Long.toString(world.random.nextLong());
            latest = new Ownership.Answer(-1, 0, List.of(), 0);
            done = 0;
            poll();
        }

        /** It stops all shards, says so, and ends. */
        void close() {
            String name = reader;
            die();
            toAgent(world.delay(), () -> {
                shards.ownership().leaves(name, shards.agent.clockNow());
                shards.agent.wake();
            });
        }

        private void toAgent(long nanos, Runnable request) {
            world.timer(shards.agent, world.now() + nanos, request);
        }

        private void poll() {
            int life = life();
            ask(world.delay(), latest.version(), answer -> {
                if (life == life()) {
                    world.timer(this, world.now() + world.delay(), () -> receive(answer));
                }
            });
        }

        private void ask(long nanos, long after, Consumer<Ownership.Answer> reply) {
            String name = reader;
            long version = done;
            toAgent(nanos, () -> shards.asked(name, capacity, after, version, reply));
        }

        private void receive(Ownership.Answer answer) {
            latest = answer;
            for (Grant grant : work.keySet()) {
                if (!answer.shards().contains(grant) && stopping.add(grant)) {
                    world.timer(this, world.now() + stopNanos(), () -> stopped(grant));
                }
            }
            follow();
            poll();
        }

        private void stopped(Grant grant) {
            work.remove(grant);
            stopping.remove(grant);
            if (stopping.isEmpty()) {
                follow();
                ask(world.delay(), -1, _ -> {});
                // a repetition that arrives late
                ask(world.between(0, 2 * World.SECOND), -1, _ -> {});
            }
        }

        private void follow() {
            for (Grant grant : latest.shards()) {
                if (stopping.isEmpty() || work.containsKey(grant)) {
                    begin(grant, latest.count(), latest.untilNanos());
                }
            }
            // in the end all acknowledge, because otherwise the balance takes ten leases
            done = stopping.isEmpty() && (acknowledges || simulation.isCalm()) ? latest.version() : done;
        }
    }

    /** The processes of {@code --per-shard}. The agent stops them, and the launcher kills all before the lease ends. */
    static final class Processes extends ShardWorker {
        Processes(Simulation simulation, ShardAgent shards, int capacity) {
            super(simulation, shards, capacity);
        }

        @Override
        void agentChanged() {
            long now = shards.agent.clockNow();
            long endsNanos = shards.agent.promiseEndsNanos();
            work.values().removeIf(one -> !isWorking(one));
            work.replaceAll((_, one) -> new Work(one.count(), Math.max(one.untilNanos(), endsNanos)));
            Ownership.Answer answer = shards.ownership().supervise("the command", capacity, work.keySet(), now);
            for (Grant grant : work.keySet()) {
                if (!answer.shards().contains(grant) && stopping.add(grant)) {
                    world.timer(shards.agent, world.now() + stopNanos(), () -> {
                        work.remove(grant);
                        stopping.remove(grant);
                        shards.agent.wake();
                    });
                }
            }
            if (alive && endsNanos - now > 0) {
                answer.shards().stream()
                        .filter(grant -> !stopping.contains(grant))
                        .forEach(grant -> begin(grant, answer.count(), endsNanos));
            }
        }
    }
}
