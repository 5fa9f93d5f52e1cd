package io.groupmembership.membership.simulation;

import io.groupmembership.protocol.lease.Grant;
import io.groupmembership.sidecar.rules.promise.Ownership;
import io.groupmembership.sidecar.rules.shard.MemberShards;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * An application that asks the local API for shards. In a plan for jobs, it acts like the libraries: it confirms each
 * shard separately, and takes no more while it closes. Otherwise it acts like those of 0.4.0, which confirm only whole
 * answers.
 */
final class ShardReader extends ShardWorker {
    private final boolean acknowledges;
    private final Set<Grant> stopping = new HashSet<>();
    private final Set<MemberShards.Poll> open = new LinkedHashSet<>();
    private String reader = "";
    private Ownership.Answer latest = new Ownership.Answer(-1, 0, List.of(), 0);
    private long done;
    private boolean isClosing;

    private long polledNanos;
    private boolean polledWithDone;

    /** Until when it may take to stop each shard, provided that the lease is renewed. */
    private final Map<Grant, Long> graceEndsNanos = new HashMap<>();

    ShardReader(Simulation simulation, Agent agent, int capacity, boolean acknowledges) {
        super(simulation, agent, capacity);
        this.acknowledges = acknowledges;
    }

    @Override
    void start() {
        if (alive || !agent.applicationRuns()) {
            return;
        }
        super.start();
        reader = Long.toString(world.random.nextLong());
        latest = new Ownership.Answer(-1, 0, List.of(), 0);
        done = 0;
        isClosing = false;
        poll();
    }

    /** The kernel closes its connections. */
    @Override
    void die() {
        super.die();
        stopping.clear();
        open.forEach(poll -> agent.deliverLocalInput(World.MILLI, _ -> poll.onDisconnected()));
        open.clear();
    }

    /** It stops all shards, says so, and ends. A slow one is replaced as soon as it has ended. */
    void close() {
        if (simulation.hasJobs && !work.isEmpty()) {
            isClosing = true;
            stopAllBut(List.of());
            request(world.delay(), -1, _ -> {});
            return;
        }
        String name = reader;
        die();
        agent.deliverLocalInput(world.delay(), state -> state.shards().leave(name));
    }

    private void poll() {
        polledWithDone = done != 0;
        polledNanos = clock.at(world.now());
        request(
                world.delay(),
                latest.version(),
                answer -> world.timer(this, world.now() + world.delay(), () -> receive(answer)));
    }

    private void request(long nanos, long after, Consumer<Ownership.Answer> reply) {
        String name = reader;
        long version = done;
        Set<Integer> failing = latest.shards().stream()
                .filter(_ -> agent.isBroken)
                .map(Grant::shard)
                .collect(Collectors.toSet());
        Set<Integer> left = stopping.stream().map(Grant::shard).collect(Collectors.toSet());
        long seen = latest.version();
        boolean closes = isClosing;
        int life = generation();
        OptionalLong started = agent.startedNanos();
        agent.deliverLocalInput(nanos, state -> {
            if (closes) {
                state.shards().onClosing(name);
            }
            MemberShards.Poll poll = state.shards().poll(name, closes ? 0 : capacity, after, version, started);
            if (simulation.hasJobs && !left.isEmpty()) {
                poll.confirmAllBut(seen, left);
            }
            state.shards().reportFailing(name, failing);
            if (life == generation()) {
                open.add(poll);
            } else {
                poll.onDisconnected();
            }
            agent.hold(() -> {
                Optional<Ownership.Answer> answer = poll.answer();
                answer.filter(_ -> open.remove(poll)).ifPresent(reply);
                return answer.isPresent();
            });
        });
    }

    private void receive(Ownership.Answer answer) {
        latest = answer;
        if (simulation.hasJobs && polledWithDone) {
            useGrace(answer);
        }
        stopAllBut(answer.shards());
        follow();
        poll();
    }

    private void stopAllBut(List<Grant> kept) {
        for (Grant grant : work.keySet()) {
            if (!kept.contains(grant) && stopping.add(grant)) {
                long stopNanos = world.between(
                        0,
                        world.chance(0.7)
                                ? World.MILLI
                                : (simulation.hasJobs && !simulation.isCalm() ? 7 : 2) * World.SECOND);
                world.timer(this, world.now() + stopNanos, () -> stopped(grant));
            }
        }
    }

    private void useGrace(Ownership.Answer answer) {
        answer.shards()
                .forEach(grant -> graceEndsNanos.put(
                        grant, polledNanos + agent.options.stop().grace().toNanos()));
        work.replaceAll((grant, one) -> isWorking(one)
                ? new Work(
                        one.count(),
                        Math.max(
                                one.untilNanos(),
                                Math.min(answer.untilNanos(), graceEndsNanos.getOrDefault(grant, Long.MIN_VALUE))))
                : one);
    }

    private void stopped(Grant grant) {
        work.remove(grant);
        stopping.remove(grant);
        if (isClosing && work.isEmpty()) {
            close();
            if (!agent.left) {
                start();
            }
        } else if (stopping.isEmpty() || simulation.hasJobs) {
            follow();
            request(world.delay(), -1, _ -> {});
            // a repetition that arrives late
            request(world.between(0, 2 * World.SECOND), -1, _ -> {});
        }
    }

    private void follow() {
        for (Grant grant : latest.shards()) {
            boolean isFree = simulation.hasJobs
                    ? stopping.stream().noneMatch(old -> old.shard() == grant.shard())
                    : stopping.isEmpty();
            if (!agent.isBroken && !isClosing && (isFree || work.containsKey(grant))) {
                begin(grant, latest.count(), latest.untilNanos());
            }
        }
        // in the end all acknowledge, because otherwise the balance takes ten leases
        done = stopping.isEmpty() && (acknowledges || simulation.isCalm()) ? latest.version() : done;
    }
}
