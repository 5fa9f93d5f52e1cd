package io.groupmembership.sidecar.rules.command;

import io.groupmembership.protocol.lease.StopTime;
import io.groupmembership.sidecar.rules.application.ApplicationState;
import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.context.AgentContextSupport;
import io.groupmembership.sidecar.rules.promise.CommandDeadline;
import io.groupmembership.sidecar.rules.settings.StopMethod;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One run of the command. It keeps its launcher's deadlines up to date, as {@link CommandDeadline} decides. */
public final class CommandRun extends AgentContextSupport {
    /** The exit code of a process that SIGKILL has ended. */
    public static final int KILLED = 137;

    /**
     * How long to wait for the launcher after SIGKILL. This timeout is longer than the launcher's own.
     */
    public static final Duration KILL_TIMEOUT = Duration.ofSeconds(5);

    /**
     * An extra wait after the timeouts. After a pause of the agent, the launcher's last message may still be on its
     * way.
     */
    private static final Duration LAST_CHANCE = Duration.ofSeconds(1);

    /** The parent of a run's processes. It keeps the deadlines whatever happens to the agent. */
    public interface Launcher {
        /** Returns the pid of the command's first process. */
        long pid();

        void setDeadlines(long terminateAtNanos, long killAtNanos);

        /** Signals the first process, unless it has ended. */
        void send(Signal signal);

        /** Forwards a signal that the agent has received, unless a terminal has sent it to the command too. */
        void forward(Signal signal);

        /** Lets the remaining processes run on when the agent exits. */
        void release();
    }

    /**
     * When the launcher sends the stop signal, and when it sends SIGKILL.
     *
     * @param stopNanos the time between the stop signal and SIGKILL if the agent is killed
     */
    public record Deadlines(long terminateAtNanos, long killAtNanos, long stopNanos) {}

    /**
     * How a run has ended.
     *
     * @param failure why some of its work may go on; empty if nothing is left
     */
    public record End(int exitCode, Optional<String> failure) {}

    /**
     * What the launcher has reported so far.
     *
     * @param interrupted whether it began to stop the command, or was killed, before the first process had exited
     * @param exitCode the exit code of the first process, or 128 + n if signal n has ended it
     */
    public record Status(boolean interrupted, OptionalInt exitCode, Optional<End> end) {
        public static final Status RUNNING = new Status(false, OptionalInt.empty(), Optional.empty());

        public Status stopping() {
            return new Status(interrupted || exitCode.isEmpty(), exitCode, end);
        }

        public Status exited(int code) {
            return new Status(interrupted, OptionalInt.of(exitCode.orElse(code)), end);
        }

        public Status ended(int code, Optional<String> failure) {
            int first = exitCode.orElse(code);
            return new Status(interrupted, OptionalInt.of(first), end.or(() -> Optional.of(new End(first, failure))));
        }
    }

    final long incarnation;
    final long startedNanos;

    private final ApplicationState application;
    private final CommandController commands;
    private final String name;
    private final CommandDeadline deadline;
    private final Set<Signal> pending = new LinkedHashSet<>();
    private @Nullable Launcher launcher;
    private Deadlines sentDeadlines;
    private Status status = Status.RUNNING;
    private boolean stopped;
    private boolean killed;
    private OptionalLong lastChanceNanos = OptionalLong.empty();

    /** Whether the first process had exited before anything stopped it. */
    private boolean exitedByItself;

    /** @param name what follows the member's name in the lines about this run; empty for no such lines */
    CommandRun(
            AgentContext context,
            ApplicationState application,
            CommandController commands,
            String name,
            long incarnation,
            long promiseEndsNanos) {
        super(context);
        this.application = application;
        this.commands = commands;
        this.name = name;
        this.incarnation = incarnation;
        startedNanos = timer.now();
        deadline = factory.deadline(promiseEndsNanos, application.stopTime());
        sentDeadlines = deadlines();
    }

    // ---- the launcher's reports

    public void onStarted(Launcher parent) {
        launcher = parent;
        print("started", " pid " + parent.pid());
    }

    /** @param failure empty if its deadline had passed */
    public void onStartFailed(Optional<String> failure) {
        commands.onStartFailed(this, failure);
    }

    public void onStatus(Status latest) {
        status = latest;
        timer.signalChange();
    }

    public void warn(String text) {
        log.warn(name.isEmpty() ? text : name + ": " + text);
    }

    private void print(String word, String more) {
        if (!name.isEmpty()) {
            member.print(word, " " + name + more);
        }
    }

    // ---- the controller's requests

    /** Moves the deadlines to fit a longer promise, whether the run is working or already stopping. */
    void extend(long promiseEndsNanos) {
        deadline.extend(promiseEndsNanos, application.stopTime(), timer.now());
    }

    /** Begins to stop the run. It gets the grace time if that is longer than the stop time. */
    void stop(Duration grace) {
        if (!stopped) {
            exitedByItself = status.exitCode.isPresent() && !status.interrupted;
            stopped = true;
            deadline.stop(timer.now(), grace.toNanos());
        }
    }

    void kill() {
        stop(Duration.ZERO);
        killed = true;
    }

    Launcher launcher() {
        return Objects.requireNonNull(launcher);
    }

    void forward(Signal signal) {
        // a signal may come while it is being started
        pending.add(signal);
    }

    void release() {
        launcher().release();
    }

    Deadlines deadlines() {
        StopTime time = application.stopTime();
        long reserveNanos = settings.stop().reserveNanos(time);
        return new Deadlines(
                stopped ? 0 : deadline.terminateAtNanos(),
                killed ? 0 : deadline.killAtNanos() - reserveNanos,
                time.nanos() - reserveNanos);
    }

    /**
     * Sends pending signals and changed deadlines to the launcher. Once a stopped run has ended, prints and returns
     * that.
     */
    Optional<End> poll() {
        if (launcher == null) {
            return Optional.empty();
        }
        pending.forEach(launcher::forward);
        pending.clear();
        Deadlines deadlines = deadlines();
        if (!deadlines.equals(sentDeadlines)) {
            sentDeadlines = deadlines;
            launcher.setDeadlines(deadlines.terminateAtNanos, deadlines.killAtNanos);
        }
        if (!stopped) {
            timer.wakeIn(deadline.terminateAtNanos() - timer.now());
            return Optional.empty();
        }
        Optional<End> end = status.end.or(this::endIfLauncherIsSilent);
        String risk = name.isEmpty()
                ? ""
                : ". The next member starts the command when the lease has expired, so two copies may run then";
        end.ifPresent(
                over -> over.failure.ifPresentOrElse(failure -> log.warn(failure + risk), () -> print("stopped", "")));
        return end;
    }

    private Optional<End> endIfLauncherIsSilent() {
        Duration timeout =
                settings.stop().command().isPresent() ? KILL_TIMEOUT.plus(StopMethod.COMMAND_TIMEOUT) : KILL_TIMEOUT;
        if (lastChanceNanos.isEmpty() && timer.isDueElseWake(deadline.killAtNanos() + timeout.toNanos())) {
            lastChanceNanos = OptionalLong.of(timer.after(LAST_CHANCE));
        }
        return lastChanceNanos.isPresent() && timer.isDueElseWake(lastChanceNanos.getAsLong())
                ? Optional.of(new End(KILLED, Optional.of("the command's launcher does not answer")))
                : Optional.empty();
    }

    // ---- the state of the run

    /** Whether the lease was not renewed in time, and nobody has called {@link #stop} for it. */
    boolean isOverdue() {
        return !stopped && deadline.isStopping(timer.now());
    }

    /** Whether it can't go on: the first process has exited, or a stop has begun. */
    boolean isOver() {
        return stopped || isOverdue() || status.interrupted || status.exitCode.isPresent();
    }

    OptionalInt exitCode() {
        return status.exitCode;
    }

    boolean hasEnded() {
        return status.end.filter(end -> end.failure.isEmpty()).isPresent();
    }

    boolean isStopped() {
        return stopped;
    }

    boolean hasExitedByItself() {
        return exitedByItself;
    }
}
