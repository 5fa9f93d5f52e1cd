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
    private boolean isStoppingWork;

    PodLauncher(Simulation simulation, Agent agent) {
        super(simulation, agent, Kind.WATCHES, true);
        this.simulation = simulation;
    }

    /** The agent's pod, which is known only once the agent has been created. */
    private Pod pod() {
        return ((PodAgent) agent).pod;
    }

    /** It connects only when the stop command of an earlier run has succeeded. */
    @Override
    void start() {
        if (!alive && pod().work.goesOn() && pod().rules.stopsAtRestart()) {
            pod().work.whenStopped(this::start);
        } else {
            super.start();
        }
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
        isStoppingWork = false;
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
        pod().work.onAnswer(answer.self());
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
            stopWorkElsewhere();
        }
        if (run != null) {
            follow(run, self.token() == runToken ? latest : null, times);
        }
        boolean standsBy = run == null && !isStoppingWork;
        if (standsBy && self.leads() && self.token() > runToken && agent.clockNow() < times.terminateAtNanos()) {
            runToken = self.token();
            hasGrace = false;
            run = new LauncherModel(
                    simulation, agent, runToken, times, _ -> simulation.world.timer(this, 0, this::step));
            simulation.leadChecks.onToldToLead(this);
            if (agent.options.stop().command().isPresent()) {
                pod().work.onRunStarted(self);
                pod().work
                        .checkTimeIsLeft(
                                times.killAtNanos(),
                                agent.options
                                        .whileLeader()
                                        .orElseThrow()
                                        .stopTime()
                                        .toNanos());
            }
        } else if ((run == null || run.isStopping()) && self.leads() && self.token() <= runToken) {
            resign(self.token());
        } else if (standsBy) {
            latest.receipt().ifPresent(this::acknowledge);
        }
    }

    private void stopWorkElsewhere() {
        WorkElsewhere work = pod().work;
        if (work.goesOn()) {
            isStoppingWork = pod().rules.awaitsStopCommand();
            work.whenStopped(() -> {
                isStoppingWork = false;
                step();
            });
            work.stop();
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
