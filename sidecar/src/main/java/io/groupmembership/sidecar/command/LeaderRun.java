package io.groupmembership.sidecar.command;

import io.groupmembership.protocol.lease.CommandDeadline;
import io.groupmembership.protocol.lease.StopTime;
import io.groupmembership.sidecar.member.MemberState;
import io.groupmembership.sidecar.member.Readers;
import io.groupmembership.sidecar.member.Self;
import io.groupmembership.sidecar.member.StatusBoard;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * One run of a leader's command, with one token. It carries out the {@link CommandDeadline}. The keeper gets each
 * deadline too, with SIGTERM a little later, so it acts only if the agent does not.
 */
final class LeaderRun {
    /** How a run has ended. */
    sealed interface Outcome {
        /**
         * No process is left.
         *
         * @param byItself false if the agent has stopped it
         */
        record Ended(int exitCode, boolean byItself) implements Outcome {}

        /** These processes hang in the kernel, or belong to another user. */
        record Survived(List<Long> pids) implements Outcome {}
    }

    private final Launch launch;
    private final StatusBoard board;
    private final Readers.Reader reader;
    private final Keeper keeper;
    private final long token;
    private final CommandDeadline deadline;
    private final ChildCommand command;
    /** The times that the keeper has. A policy that shrinks may move only the first. */
    private List<Long> keptNanos = List.of();

    private volatile boolean exited;

    /**
     * Starts the command.
     *
     * @param lead the reader's answer, which is the run's first promise
     */
    LeaderRun(Launch launch, StatusBoard board, Readers.Reader reader, Keeper keeper, Self lead) throws IOException {
        this.launch = launch;
        this.board = board;
        this.reader = reader;
        this.keeper = keeper;
        this.token = lead.token();
        this.deadline = new CommandDeadline(leaseEnd(lead), stopTime());
        tellKeeper();
        this.command = launch.start(
                Map.of("GM_INCARNATION", Long.toString(lead.incarnation()), "GM_FENCING_TOKEN", Long.toString(token)),
                keeper.mark(),
                _ -> {
                    exited = true;
                    board.wake();
                });
        keeper.keep(command.pid());
        launch.lines().say("started " + launch.memberName() + " token " + token + " pid " + command.pid());
    }

    /** Whether this answer lets a command start, with time to stop it again. */
    static boolean mayStart(Self self, StopTime time) {
        return self.leads() && !new CommandDeadline(leaseEnd(self), time).isStopping(self.atNanos());
    }

    private static long leaseEnd(Self leader) {
        return Objects.requireNonNull(leader.leaseEndsNanos());
    }

    private StopTime stopTime() {
        return board.application().stopTime();
    }

    void pass(Signals signal) {
        launch.pass(command, signal);
    }

    /**
     * Returns when the run has ended.
     *
     * @param mustStop is asked after each change of the board
     */
    Outcome supervise(BooleanSupplier mustStop) throws InterruptedException {
        while (true) {
            long version = board.version();
            // before the keeper is asked, because the keeper may have caused it
            boolean hadExited = exited;
            Self self = reader.answer().orElseThrow().self();
            if (self.state() == MemberState.REMOVED || self.state() == MemberState.LEFT) {
                // the next leader may have started
                return stop(self.atNanos(), false);
            }
            boolean mayRun = self.leads() && self.token() == token && !mustStop.getAsBoolean() && extend(self);
            if (!mayRun || hadExited) {
                deadline.stop(board.nanos());
                return stop(deadline.killAtNanos(), mayRun);
            }
            board.awaitNews(version, deadline.terminateAtNanos() - board.nanos());
        }
    }

    /** Returns false, and says why, if the command can't go on although the member leads. */
    private boolean extend(Self self) {
        deadline.extend(leaseEnd(self), stopTime(), board.nanos());
        if (deadline.isStopping(board.nanos()) || keeper.hasSignalled()) {
            launch.errors().say("stopping the command, because no heartbeat has renewed the lease in time");
            return false;
        }
        try {
            if (!keeper.isKeeping()) {
                throw new IOException("its process has ended, or is frozen");
            }
            tellKeeper();
            return true;
        } catch (IOException e) {
            launch.errors().say("stopping the command, because gm-keeper can't guard it: " + e.getMessage());
            return false;
        }
    }

    private void tellKeeper() throws IOException {
        long killAtNanos = deadline.killAtNanos();
        List<Long> times = List.of(deadline.terminateAtNanos(), killAtNanos);
        if (!keptNanos.equals(times)) {
            keptNanos = times;
            long laterNanos = Math.min(stopTime().marginNanos() / 2, killAtNanos - deadline.terminateAtNanos());
            keeper.signalAt(deadline.terminateAtNanos() + laterNanos, killAtNanos);
        }
    }

    private Outcome stop(long killAtNanos, boolean byItself) throws InterruptedException {
        if (byItself) {
            board.application().finished();
        } else {
            board.application().resign(token);
        }
        boolean asked = keeper.hasSignalled();
        try {
            keeper.killAt(killAtNanos);
        } catch (IOException e) {
            // it keeps its last deadline
        }
        CommandProcesses processes = command.processes();
        Set<ProcessHandle> survivors = asked ? processes.awaitEnd(killAtNanos) : processes.end(killAtNanos);
        if (!survivors.isEmpty()) {
            return new Outcome.Survived(
                    survivors.stream().map(ProcessHandle::pid).sorted().toList());
        }
        launch.lines().say("stopped " + launch.memberName() + " token " + token);
        return new Outcome.Ended(processes.first().waitFor(), byItself);
    }
}
