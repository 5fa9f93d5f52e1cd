package io.groupmembership.membership.simulation;

import io.groupmembership.sidecar.rules.command.CommandRun;
import io.groupmembership.sidecar.rules.lease.MemberSnapshot;
import io.groupmembership.sidecar.rules.reader.ReaderRegistry;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The first process of a pod's container, which runs the command while the member leads. It follows {@code pod.c}. */
final class PodLauncher extends Application {
    private final Simulation simulation;
    private ReaderRegistry.@Nullable Answer latest;
    private @Nullable LauncherModel run;
    private long runToken;
    private boolean hasGrace;

    PodLauncher(Simulation simulation, Agent agent) {
        super(simulation, agent, Kind.WATCHES, true);
        this.simulation = simulation;
    }

    @Override
    boolean isLauncher() {
        return true;
    }

    @Override
    public long leadsWith() {
        return run == null ? 0 : run.leadsWith();
    }

    /** The container ends with its first process. */
    @Override
    void die() {
        super.die();
        if (run != null) {
            run.kill();
        }
        run = null;
        latest = null;
        runToken = 0;
    }

    /** It resigns first. */
    @Override
    void close() {
        resign(runToken);
        super.close();
    }

    @Override
    void acknowledgeUnasked() {}

    @Override
    void receive(ReaderRegistry.Answer answer) {
        latest = answer;
        step();
    }

    private void step() {
        if (latest == null) {
            return;
        }
        MemberSnapshot self = latest.self();
        long endNanos = self.leads() ? Objects.requireNonNull(self.leaseEndsNanos()) : 0;
        CommandRun.Deadlines times = new CommandRun.Deadlines(
                latest.stopTime().terminateAt(endNanos), latest.stopTime().killAt(endNanos), 0);
        if (run != null && run.leadsWith() == 0) {
            run = null;
        }
        if (run != null) {
            follow(run, self.token() == runToken ? latest : null, times);
        }
        if (run == null && self.leads() && self.token() > runToken && agent.clockNow() < times.terminateAtNanos()) {
            runToken = self.token();
            hasGrace = false;
            run = new LauncherModel(
                    simulation, agent, runToken, times, _ -> simulation.world.timer(this, 0, this::step));
            simulation.leadChecks.onToldToLead(this);
        } else if ((run == null || run.isStopping()) && self.leads() && self.token() <= runToken) {
            resign(self.token());
        } else if (run == null) {
            latest.receipt().ifPresent(this::acknowledge);
        }
    }

    /** @param answer null if it is about another token */
    private void follow(LauncherModel running, ReaderRegistry.@Nullable Answer answer, CommandRun.Deadlines times) {
        OptionalLong graceEnds = answer == null ? OptionalLong.empty() : answer.graceEndsNanos();
        if (running.isStopping() || running.terminateAtNanos == 0) {
            graceEnds.stream().filter(_ -> hasGrace).forEach(endNanos -> running.setDeadlines(0, endNanos));
        } else if (answer != null && answer.self().leads()) {
            running.setDeadlines(times.terminateAtNanos(), times.killAtNanos());
        } else {
            hasGrace = graceEnds.isPresent();
            long afterStopTime = agent.clockNow() + running.killAtNanos - running.terminateAtNanos;
            running.setDeadlines(0, graceEnds.orElse(Math.min(running.killAtNanos, afterStopTime)));
        }
    }

    private void resign(long token) {
        agent.deliverLocalInput(
                simulation.world.delay(), state -> state.application().resign(token, Duration.ZERO));
    }
}
