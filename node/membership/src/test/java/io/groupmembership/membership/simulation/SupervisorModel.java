package io.groupmembership.membership.simulation;

import io.groupmembership.sidecar.rules.lease.LeaseRelease.PromiseRecord;
import java.util.Optional;

/**
 * Has an agent's record of its promises, and outlives it. On a machine it follows {@code supervisor.c}. In a pod it is the
 * file that the next sidecar reads.
 */
final class SupervisorModel extends Actor {
    private static final long JAVA_START_NANOS = 400 * World.MILLI;

    /** A broken rule. */
    enum Mistake {
        NONE,
        IGNORES_RUNS,
        IGNORES_STOP_COMMAND,
        IGNORES_PROMISES,
        RECORDS_AFTERWARDS,
        SPEAKS_FOR_A_FROZEN_AGENT,
        GOES_BY_THE_NAME,
        STAYS_SILENT,
        GIVES_UP_EARLY
    }

    private final Simulation simulation;
    private final World world;
    private final Agent agent;
    private final Mistake mistake;

    private Optional<PromiseRecord> record = Optional.empty();
    private Optional<PromiseRecord> latest = Optional.empty();
    private int runs;
    private boolean isDelivered;

    SupervisorModel(Simulation simulation, Agent agent) {
        super(agent.place, agent.clock);
        this.simulation = simulation;
        this.world = simulation.world;
        this.agent = agent;
        mistake = simulation.parts.supervisorMistake();
    }

    @Override
    String name() {
        return "the supervisor of " + agent.name();
    }

    void record(PromiseRecord promised) {
        boolean isFirst =
                latest.filter(one -> one.instance().equals(promised.instance())).isEmpty();
        if (mistake == Mistake.RECORDS_AFTERWARDS && !isFirst) {
            record = latest;
        } else if (mistake != Mistake.IGNORES_PROMISES || isFirst) {
            record = Optional.of(promised);
        }
        latest = Optional.of(promised);
    }

    /** What the next sidecar of the pod finds. */
    Optional<PromiseRecord> forSuccessor() {
        return switch (mistake) {
            case GOES_BY_THE_NAME ->
                record.or(() -> Optional.of(
                        new PromiseRecord(agent.instance, agent.state.snapshot().incarnation(), agent.clockNow(), 0)));
            case STAYS_SILENT -> Optional.empty();
            default -> record;
        };
    }

    void runStarts() {
        runs++;
    }

    void runEnded(boolean stopCommandSucceeded) {
        runs -= stopCommandSucceeded || mistake == Mistake.IGNORES_STOP_COMMAND ? 1 : 0;
        poll();
    }

    void agentPaused() {
        if (mistake == Mistake.SPEAKS_FOR_A_FROZEN_AGENT && runs == 0) {
            sendLeaseRelease();
        }
    }

    void poll() {
        if (!agent.alive && (runs == 0 || mistake == Mistake.IGNORES_RUNS) && mistake != Mistake.STAYS_SILENT) {
            sendLeaseRelease();
        }
    }

    private void sendLeaseRelease() {
        record.filter(_ -> agent.options.hasSupervisor())
                .ifPresent(promised -> world.timer(
                        this,
                        Math.max(
                                world.now() + world.between(0, JAVA_START_NANOS),
                                clock.trueTimeOf(promised.untilNanos()) + 1),
                        () -> send(promised, 5)));
    }

    private void send(PromiseRecord promised, int tries) {
        Node node = agent.calls.anyNode();
        AgentCalls.sendLeaseRelease(simulation, agent, node, promised, () -> isDelivered = true);
        boolean keepsTrying =
                !isDelivered && promised.grantedUntilNanos() > agent.clockNow() && mistake != Mistake.GIVES_UP_EARLY;
        if (tries > 1 || keepsTrying) {
            world.timer(this, world.now() + World.SECOND / 2, () -> send(promised, tries - 1));
        }
    }
}
