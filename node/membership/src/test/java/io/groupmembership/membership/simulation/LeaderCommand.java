package io.groupmembership.membership.simulation;

import io.groupmembership.protocol.lease.CommandDeadline;
import io.groupmembership.protocol.lease.StopTime;
import java.util.OptionalLong;

/**
 * One run of a command that knows nothing of leases: it acts as the leader for as long as one of its processes lives.
 * {@link CommandDeadline} decides; this class stands for the processes, the agent's signals, and the keeper, which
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
    private OptionalLong keptUntilNanos = OptionalLong.empty();

    LeaderCommand(Simulation simulation, LeadAgent agent, long token, CommandDeadline deadline) {
        this.agent = agent;
        this.parts = simulation.parts;
        this.world = simulation.world;
        this.token = token;
        this.deadline = deadline;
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
            deadline.stop(agent.clockNow());
        }
        keep();
    }

    boolean isStopping() {
        return terminated || deadline.isStopping(agent.clockNow());
    }

    private void keep() {
        long killAt = deadline.killAtNanos();
        if (keptUntilNanos.equals(OptionalLong.of(killAt))) {
            return;
        }
        keptUntilNanos = OptionalLong.of(killAt);
        at(deadline.terminateAtNanos(), killAt, this::terminate);
        at(killAt, killAt, this::kill);
    }

    private void at(long clockNanos, long killAt, Runnable signal) {
        world.at(Math.max(world.now(), agent.clock.trueTimeOf(clockNanos)), () -> {
            if (keptUntilNanos.equals(OptionalLong.of(killAt)) && (parts.keeperHasDeadline() || agent.runs())) {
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
