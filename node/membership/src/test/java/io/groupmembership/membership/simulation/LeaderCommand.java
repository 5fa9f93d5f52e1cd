package io.groupmembership.membership.simulation;

import io.groupmembership.protocol.lease.CommandDeadline;
import io.groupmembership.protocol.lease.StopTime;
import java.util.List;

/**
 * One run of a command that knows nothing of leases: it acts as the leader for as long as one of its processes lives.
 * {@link CommandDeadline} decides; this class stands for the processes, and the launcher, which
 * goes on while the agent is paused or dead.
 */
final class LeaderCommand implements Leader {
    final long token;
    final CommandDeadline deadline;

    private final LeadAgent agent;
    private final Parts parts;
    private final World world;
    private boolean firstProcessLives = true;
    private boolean childLives = true;
    private boolean terminated;
    private final long graceNanos;
    private List<Long> keptNanos = List.of();

    LeaderCommand(Simulation simulation, LeadAgent agent, long token, CommandDeadline deadline) {
        this.agent = agent;
        this.parts = simulation.parts;
        this.world = simulation.world;
        this.token = token;
        this.deadline = deadline;
        // up to a lease, so that the time for a handover keeps its bound
        this.graceNanos = token % 2 == 0 ? deadline.killAtNanos() - agent.clockNow() : 0;
        keep();
    }

    @Override
    public LeadAgent agent() {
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

    /** As the agent sees it. */
    boolean hasEnded() {
        return parts.waitsForAllProcesses() ? leadsWith() == 0 : !firstProcessLives;
    }

    /** The agent's turn, after it has made this answer for the command. */
    void follow(Application.Answer answer, StopTime time) {
        if (answer.token() == token && !terminated) {
            deadline.extend(answer.untilNanos(), time, agent.clockNow());
        } else {
            deadline.stop(agent.clockNow(), graceNanos);
        }
        keep();
    }

    /** The agent has prolonged its promise. */
    void prolonged(long untilNanos, StopTime time) {
        deadline.extend(untilNanos, time, agent.clockNow());
        keep();
    }

    boolean isStopping() {
        return terminated || deadline.isStopping(agent.clockNow());
    }

    private void keep() {
        long killAt = deadline.killAtNanos();
        List<Long> times = List.of(deadline.terminateAtNanos(), killAt);
        if (keptNanos.equals(times)) {
            return;
        }
        keptNanos = times;
        at(deadline.terminateAtNanos(), times, this::terminate);
        at(killAt, times, this::kill);
    }

    private void at(long clockNanos, List<Long> times, Runnable signal) {
        world.at(Math.max(world.now(), agent.clock.trueTimeOf(clockNanos)), () -> {
            if (keptNanos.equals(times) && (parts.launcherHasDeadline() || agent.runs())) {
                signal.run();
            }
        });
    }

    /** A process may end at once, take its time, or ignore the signal. */
    private void terminate() {
        if (!terminated) {
            terminated = true;
            world.after(someShutdown(), () -> end(() -> firstProcessLives = false));
            world.after(someShutdown(), () -> end(() -> childLives = false));
            agent.wake();
        }
    }

    private long someShutdown() {
        return world.between(0, world.chance(0.5) ? 10 * World.MILLI : 10 * World.SECOND);
    }

    void kill() {
        terminated = true;
        end(() -> {
            firstProcessLives = false;
            childLives = false;
        });
    }

    private void end(Runnable ending) {
        ending.run();
        agent.wake();
    }
}
