package io.groupmembership.sidecar.command;

import io.groupmembership.protocol.lease.CommandDeadline;
import io.groupmembership.protocol.lease.StopTime;
import io.groupmembership.sidecar.member.Self;
import io.groupmembership.sidecar.member.StatusBoard;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** One run of a command with one token, as the leader or for a shard. It keeps the launcher's deadlines up to date. */
final class Run {
    private static final long LOOK_NANOS = 1_000_000_000;

    private final Launch launch;
    private final StatusBoard board;
    private final String name;
    private final CommandDeadline deadline;
    private final Launched command;
    private Launched.Times told;
    private boolean stopped;
    private boolean killed;

    /** Whether the first process had exited before anything stopped it. */
    private boolean byItself;

    /**
     * Starts the command.
     *
     * @param name what follows the member's name in the lines about this run
     */
    Run(Launch launch, StatusBoard board, String name, Map<String, String> variables, long promiseEndsNanos)
            throws IOException {
        this.launch = launch;
        this.board = board;
        this.name = launch.memberName() + " " + name;
        deadline = new CommandDeadline(promiseEndsNanos, stopTime());
        told = times();
        command = new Launched(
                launch.command(),
                launch.with(variables),
                launch.stop(),
                told,
                remark -> launch.errors().say(name + ": " + remark),
                board::wake);
        launch.lines().say("started " + this.name + " pid " + command.pid());
    }

    /** Whether a command may start with this lease, with time to stop it again. */
    static boolean mayStart(Self self, StopTime time) {
        Long endsNanos = self.leaseEndsNanos();
        return endsNanos != null && !new CommandDeadline(endsNanos, time).isStopping(self.atNanos());
    }

    private StopTime stopTime() {
        return board.application().stopTime();
    }

    private Launched.Times times() {
        StopTime time = stopTime();
        long reserveNanos = launch.stop().reserveNanos(time);
        return new Launched.Times(
                deadline.terminateAtNanos(), deadline.killAtNanos() - reserveNanos, time.nanos() - reserveNanos);
    }

    private void tellLauncher() {
        Launched.Times times = times();
        if (!times.equals(told) && !killed) {
            told = times;
            command.setDeadlines(times.terminateAtNanos(), times.killAtNanos());
        }
    }

    /** The run may go on, or go on stopping, under this promise. */
    void extend(long promiseEndsNanos) {
        deadline.extend(promiseEndsNanos, stopTime(), board.nanos());
        tellLauncher();
    }

    /** Whether the lease was not renewed in time, and nobody has called {@link #stop} for it. */
    boolean isOverdue() {
        return !stopped && deadline.isStopping(board.nanos());
    }

    /** Whether it can't go on: the first process has exited, or a stop has begun. */
    boolean isOver() {
        return stopped
                || isOverdue()
                || command.wasInterrupted()
                || command.exit().isDone();
    }

    /** @param grace counts if it is longer than the stop time */
    void stop(Duration grace) {
        if (!stopped) {
            byItself = command.exit().isDone() && !command.wasInterrupted();
            stopped = true;
            deadline.stop(board.nanos(), grace.toNanos());
            command.setDeadlines(0, times().killAtNanos());
            // it may have ended already, and then no message wakes the supervisor
            board.wake();
        }
    }

    /** The next run may have started elsewhere. */
    void kill() {
        stop(Duration.ZERO);
        if (!killed) {
            killed = true;
            command.setDeadlines(0, 0);
        }
    }

    boolean isStopped() {
        return stopped;
    }

    boolean hasExitedByItself() {
        return byItself;
    }

    void pass(Signals signal) {
        signal.passTo(command, launch.stop().signal());
    }

    /** The longest time to wait before looking at it again. */
    long dueNanos() {
        return stopped ? LOOK_NANOS : deadline.terminateAtNanos() - board.nanos();
    }

    /** Empty until a run that was stopped has ended. Says so then, so use each result. */
    Optional<Launched.End> end() throws InterruptedException {
        Optional<Launched.End> end = stopped ? command.endBy(deadline.killAtNanos(), board.nanos()) : Optional.empty();
        end.ifPresent(over -> over.failure()
                .ifPresentOrElse(
                        failure -> launch.errors()
                                .say(failure + ". The next member starts the command when the lease"
                                        + " has expired, so two copies may run then"),
                        () -> launch.lines().say("stopped " + name)));
        return end;
    }
}
