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

/** One run of a leader's command, with one token. */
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
    private final long token;
    private final KeptDeadline deadline;
    private final ChildCommand command;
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
        this.token = lead.token();
        this.deadline = new KeptDeadline(board, launch.errors(), keeper, leaseEnd(lead));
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
            boolean mayRun = self.leads()
                    && self.token() == token
                    && !mustStop.getAsBoolean()
                    && deadline.extend(leaseEnd(self));
            if (!mayRun || hadExited) {
                return stop(deadline.killAtIfStoppedNow(), mayRun);
            }
            board.awaitNews(version, deadline.leftNanos());
        }
    }

    private Outcome stop(long killAtNanos, boolean byItself) throws InterruptedException {
        if (byItself) {
            board.application().finished();
        } else {
            board.application().resign(token);
        }
        boolean asked = deadline.stopAll(killAtNanos);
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
