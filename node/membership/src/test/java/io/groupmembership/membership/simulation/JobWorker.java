package io.groupmembership.membership.simulation;

import io.groupmembership.sidecar.rules.reader.ReaderRegistry;
import java.util.Optional;

/** One of several processes of an application that share a named job. It may use the whole grace time to stop. */
final class JobWorker extends Application {
    private final Simulation simulation;
    private long graceEndsNanos;
    private long receipt;
    private long stoppingToken;

    /** The token of a step that outlasts its promise. The step is protected only while the stream stays open. */
    private long longStepToken;

    JobWorker(Simulation simulation, Agent agent) {
        super(simulation, agent, Kind.WATCHES_AND_ACKNOWLEDGES, true);
        this.simulation = simulation;
    }

    @Override
    ReaderRegistry.Work work() {
        return new ReaderRegistry.Work(Optional.of("job"), true);
    }

    @Override
    void receive(ReaderRegistry.Answer answer) {
        if (answer.receipt().isPresent() && leadsWith() != 0 && !simulation.isCalm()) {
            stopSlowly(answer);
            return;
        }
        super.receive(answer);
        // a promise that has expired on its way starts no step
        if (answer.self().leads() && leadsWith() != 0) {
            graceEndsNanos =
                    answer.self().atNanos() + agent.options.stop().grace().toNanos();
            longStepToken = isConnected() ? token : 0;
        }
        long running = leadsWith();
        if (running != 0
                && agent.applications.stream()
                        .anyMatch(one -> one instanceof JobWorker other
                                && !other.equals(this)
                                && (other.leadsWith() != 0 || other.longStepToken == running))) {
            throw new Violation("two workers: the job of " + agent.name() + " runs twice");
        }
    }

    @Override
    void disconnect() {
        super.disconnect();
        longStepToken = 0;
    }

    private void stopSlowly(ReaderRegistry.Answer answer) {
        receipt = answer.receipt().getAsLong();
        Long leaseEndsNanos = answer.self().leaseEndsNanos();
        if (leaseEndsNanos != null) {
            untilNanos = Math.max(untilNanos, Math.min(leaseEndsNanos, graceEndsNanos));
        }
        if (stoppingToken != token) {
            long stopping = token;
            stoppingToken = stopping;
            World world = simulation.world;
            world.timer(this, world.now() + world.between(0, 7 * World.SECOND), () -> {
                if (token == stopping) {
                    token = 0;
                    acknowledge(receipt);
                }
            });
        }
    }
}
