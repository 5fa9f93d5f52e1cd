package io.groupmembership.membership.simulation;

import io.groupmembership.protocol.lease.StopTime;
import io.groupmembership.sidecar.rules.command.CommandRun;
import io.groupmembership.sidecar.rules.command.Signal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One run of a command that knows nothing of leases: it works for as long as one of its processes lives. This class
 * stands for the processes and their launcher, which goes on while the agent is paused or dead.
 */
final class LauncherModel implements CommandRun.Launcher, LeaderProcess {
    private final Simulation simulation;
    private final World world;
    private final Agent agent;
    private final long token;
    final long incarnation;
    private final long stopNanos;
    private final Consumer<CommandRun.Status> reports;
    private final List<Runnable> whenEnded = new ArrayList<>();
    private CommandRun.Status status = CommandRun.Status.RUNNING;
    private boolean firstProcessLives = true;
    private boolean childLives = true;
    private boolean stopping;
    private boolean stopCommandFails;
    private Consumer<Boolean> whenOver = _ -> {};
    private int settings;

    int job = LivenessChecks.LEAD;
    boolean ignoresStopSignal;
    long terminateAtNanos;
    long killAtNanos = -1;

    /** @param token with which it leads; 0 if it does other work */
    LauncherModel(
            Simulation simulation,
            Agent agent,
            long token,
            CommandRun.Deadlines times,
            Consumer<CommandRun.Status> reports) {
        this.simulation = simulation;
        this.world = simulation.world;
        this.agent = agent;
        this.token = token;
        this.incarnation = agent.state.snapshot().incarnation();
        this.reports = reports;
        stopNanos = times.stopNanos();
        setDeadlines(times.terminateAtNanos(), times.killAtNanos());
    }

    void whenEnded(Runnable action) {
        whenEnded.add(action);
    }

    /** @param action is told whether the stop command has succeeded */
    void whenOver(Consumer<Boolean> action) {
        whenOver = action;
    }

    /** If the stop command fails, the work goes on elsewhere: here for as long as that does no harm. */
    void agentIsGone() {
        stopCommandFails = agent.options.hasDeadlines() && !stopping && !simulation.isCalm() && world.chance(0.2);
        if (stopCommandFails) {
            agent.needsItsLease = true;
            whenOver.accept(false);
        } else {
            setDeadlines(0, Math.min(killAtNanos, agent.clockNow() + stopNanos));
        }
    }

    @Override
    public Agent agent() {
        return agent;
    }

    @Override
    public String name() {
        return "the command of " + agent.name();
    }

    @Override
    public long leadsWith() {
        return firstProcessLives || childLives ? token : 0;
    }

    boolean isStopping() {
        return stopping;
    }

    // ---- what the agent says

    @Override
    public long pid() {
        return 1;
    }

    @Override
    public void setDeadlines(long newTerminateAtNanos, long newKillAtNanos) {
        if (newKillAtNanos == killAtNanos && newTerminateAtNanos != 0 && !simulation.parts.launcherHearsOfBothTimes()) {
            return;
        }
        terminateAtNanos = newTerminateAtNanos;
        killAtNanos = newKillAtNanos;
        settings++;
        at(terminateAtNanos, this::terminate);
        at(killAtNanos, this::kill);
    }

    private void at(long clockNanos, Runnable signal) {
        int setting = settings;
        world.at(agent.clock.trueTimeOf(clockNanos), () -> {
            if (settings == setting && (simulation.parts.launcherHasDeadline() || agent.isRunning())) {
                signal.run();
            }
        });
    }

    @Override
    public void send(Signal signal) {}

    /** The signal is SIGTERM. */
    @Override
    public void forward(Signal signal) {
        world.after(someShutdown(), this::exit);
    }

    @Override
    public void release() {
        settings++;
    }

    // ---- the processes

    private void terminate() {
        if (stopping || status.end().isPresent()) {
            return;
        }
        checkThatStopIsNeeded();
        if (terminateAtNanos != 0) {
            simulation.liveness.ifPresent(liveness -> liveness.harm.onLeaseExpired(agent));
        }
        stopping = true;
        report(status.stopping());
        world.after(someShutdown(), this::exit);
        world.after(someShutdown(), () -> end(firstProcessLives, false));
    }

    /** In a pod, the agent's latest word may still be on its way. */
    private void checkThatStopIsNeeded() {
        if (terminateAtNanos != 0
                && agent.isRunning()
                && !agent.isPod()
                && agent.state.snapshot().incarnation() == incarnation) {
            StopTime time = agent.state.application().stopTime();
            if (agent.state
                    .member()
                    .leaseEnd()
                    .filter(end -> time.terminateAt(end) - agent.clockNow() > 0)
                    .isPresent()) {
                throw new Violation("needless stop: " + name() + " is stopped, although its lease leaves time");
            }
        }
    }

    /** A process may end at once, take its time, or ignore the signal. The bounds for handovers are for the first kind. */
    private long someShutdown() {
        if (ignoresStopSignal) {
            return 3_600 * World.SECOND;
        }
        long longestNanos =
                Math.max(10 * World.SECOND, agent.options.stop().moveGrace().toNanos());
        return world.between(0, simulation.isCalm() || world.chance(0.6) ? 10 * World.MILLI : longestNanos);
    }

    void exit() {
        end(false, childLives);
    }

    void crash() {
        end(false, false);
    }

    void kill() {
        status = status.stopping();
        stopping = true;
        end(false, false);
    }

    private void end(boolean firstLives, boolean otherLives) {
        if (!firstProcessLives && !childLives) {
            return;
        }
        firstProcessLives = firstLives;
        childLives = otherLives;
        if (!firstLives && !otherLives) {
            whenEnded.forEach(Runnable::run);
            if (agent.options.stop().command().isPresent()
                    && !agent.isPod()
                    && agent.supervisor.alive
                    && !stopCommandFails) {
                report(status.exited(1));
                simulation.stopCommands.run(this, succeeded -> {
                    whenOver.accept(succeeded);
                    report(status.ended(
                            1, Optional.of("the stop command has failed").filter(_ -> !succeeded)));
                });
                return;
            }
            if (!stopCommandFails) {
                whenOver.accept(true);
            }
        }
        if (!firstLives) {
            boolean isOver = !otherLives || !simulation.parts.waitsForAllProcesses();
            report(isOver ? status.ended(1, Optional.empty()) : status.exited(1));
        }
    }

    private void report(CommandRun.Status latest) {
        status = latest;
        reports.accept(latest);
    }
}
