package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Command;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.lease.Candidacy.Goodbye;
import io.groupmembership.protocol.lease.Ownership;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * The part of an agent that deals with shards. {@link Ownership} decides; this class stands for the threads and
 * connections around it. Lists come from one node at once, and now and then from any other, which may lag behind.
 */
final class ShardAgent {
    private static final long REPEAT_NANOS = World.SECOND;

    final LeadAgent agent;
    final List<ShardWorker> workers = new ArrayList<>();
    private final Simulation simulation;
    private final World world;
    private final List<Request> requests = new ArrayList<>();
    private final LeadAgent.Alarm alarm;
    private Ownership ownership;
    private Node followed;
    private Optional<Ownership.Report> sent = Optional.empty();
    private long sentNanos;

    private record Request(String reader, long after, long endNanos, Consumer<Ownership.Answer> reply) {}

    ShardAgent(Simulation simulation, LeadAgent agent, boolean hasCommand) {
        this.simulation = simulation;
        this.world = simulation.world;
        this.agent = agent;
        this.alarm = agent.newAlarm();
        this.followed = simulation.nodes().getFirst();
        this.ownership = new Ownership(0);
        ownership.end();
        SplittableRandom random = new SplittableRandom(agent.number + 3);
        int capacity = random.nextInt(5) == 0 ? 2 : Limits.SHARDS;
        if (hasCommand && random.nextBoolean()) {
            workers.add(new ShardWorker.Processes(simulation, this, capacity));
        } else {
            for (int left = random.nextInt(4) == 0 ? 2 : 1; left > 0; left--) {
                workers.add(new ShardWorker.Reader(simulation, this, capacity, random.nextInt(5) > 0));
            }
        }
    }

    void start() {
        workers.forEach(ShardWorker::start);
        fetch();
    }

    void admitted() {
        ownership = simulation.parts.ownership(agent.clockNow());
        sent = Optional.empty();
    }

    Ownership ownership() {
        return ownership;
    }

    // ---- lists

    private void fetch() {
        world.timer(agent, world.now() + world.between(World.SECOND / 2, 2 * World.SECOND), this::fetch);
        Node node =
                simulation.nodes().get(world.random.nextInt(simulation.nodes().size()));
        followed = world.chance(0.3) ? node : followed;
        world.message(agent.place, node.place, node, () -> sendList(node));
    }

    void listChanged(Node node) {
        if (node == followed) {
            world.timer(node, world.now(), () -> sendList(node));
        }
    }

    private void sendList(Node node) {
        long incarnation = agent.heartbeat.incarnation();
        node.state
                .shardsOf(agent.group, agent.memberId, incarnation)
                .ifPresent(list -> world.message(node.place, agent.place, agent, () -> {
                    if (incarnation == agent.heartbeat.incarnation()) {
                        ownership.listed(list);
                        agent.wake();
                    }
                }));
    }

    // ---- the local API

    void asked(String reader, int capacity, long after, long done, Consumer<Ownership.Answer> reply) {
        ownership.asks(reader, capacity, done, agent.clockNow());
        requests.add(new Request(reader, after, agent.clockNow() + Ownership.LONGEST_WAIT_NANOS, reply));
        agent.wake();
    }

    void changed() {
        long now = agent.clockNow();
        workers.forEach(ShardWorker::agentChanged);
        long endsNanos = agent.promiseEndsNanos();
        requests.removeIf(request -> {
            boolean isDue =
                    request.endNanos - now <= 0 || ownership.hasNews(request.reader, request.after, endsNanos, now);
            if (isDue) {
                request.reply.accept(ownership.answer(request.reader, endsNanos, now));
            } else {
                alarm.in(request.endNanos - now);
            }
            return isDue;
        });
        if (agent.wants && agent.heartbeat.holds(agent.heartbeat.incarnation())) {
            report(now);
        }
    }

    private void report(long now) {
        Optional<Ownership.Report> report = ownership.report(now);
        if (report.isPresent() && (!report.equals(sent) || now - sentNanos >= REPEAT_NANOS)) {
            sentNanos = now;
            world.tell(() -> agent.name() + " sends " + report.get());
            agent.alsoLate(new Command.ReportShards(
                    agent.group,
                    agent.memberId,
                    agent.heartbeat.incarnation(),
                    report.get().capacity(),
                    report.get().released()));
        }
        sent = report;
        alarm.in(Math.min(ownership.nanosUntilDue(now), report.isPresent() ? REPEAT_NANOS : 60 * World.SECOND));
    }

    Goodbye goodbye(boolean applicationEnded) {
        return applicationEnded || !simulation.parts.goodbyeWaitsForShards() || !ownership.isHeld(agent.clockNow())
                ? Goodbye.LEAVE
                : Goodbye.WAIT;
    }
}
