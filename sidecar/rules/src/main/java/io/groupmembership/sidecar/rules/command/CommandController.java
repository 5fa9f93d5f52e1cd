package io.groupmembership.sidecar.rules.command;

import io.groupmembership.protocol.api.CommandResult;
import io.groupmembership.sidecar.rules.application.ApplicationState;
import io.groupmembership.sidecar.rules.application.GracefulShutdown;
import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.context.AgentContextSupport;
import io.groupmembership.sidecar.rules.membership.CommandStatus;
import io.groupmembership.sidecar.rules.membership.LifecycleAction;
import io.groupmembership.sidecar.rules.membership.MemberLifecycle;
import io.groupmembership.sidecar.rules.output.ExitCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Decides when the agent starts and stops its command, and when it exits. The base class serves an agent without a
 * command, which exits at a signal. The subclasses are the three ways to run a command.
 *
 * <ul>
 *   <li>When the command is over, the member leaves, and the agent exits with the command's exit code.
 *   <li>When the membership has ended for good, the command is stopped with all processes that it has started, because
 *       none of them may continue as a member.
 * </ul>
 */
public sealed class CommandController extends AgentContextSupport implements CommandStatus
        permits WhileMemberController, WhileLeaderController, PerShardController {

    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(5);

    /** A step that the caller carries out, because it takes time and no {@link CommandRun.Launcher} can do it. */
    public sealed interface Instruction {
        /**
         * Start the command. Report the result to the run before asking for the next instruction.
         *
         * @param variables the environment variables to set in addition to those that every run gets
         */
        record Start(CommandRun run, Map<String, String> variables, CommandRun.Deadlines deadlines)
                implements Instruction {}

        record Exit(int code) implements Instruction {}
    }

    final ApplicationState application;
    private final GracefulShutdown shutdown;
    private final MemberLifecycle lifecycle;
    final List<CommandRun> runs = new ArrayList<>();

    /** The exit code with which the agent should end; empty until something has requested that. */
    OptionalInt endRequest = OptionalInt.empty();

    /** Whether some work could not be stopped. Nothing may be handed over early after that. */
    boolean failed;

    /** Whether the membership has ended for good, and not on request. */
    boolean abandoned;

    /** Whether somebody waits for the agent to exit. */
    private boolean mustExitSoon;

    private Optional<CommandResult> result = Optional.empty();
    private OptionalInt exitCode = OptionalInt.empty();

    public CommandController(
            AgentContext context, ApplicationState application, GracefulShutdown shutdown, MemberLifecycle lifecycle) {
        super(context);
        this.application = application;
        this.shutdown = shutdown;
        this.lifecycle = lifecycle;
    }

    /** Returns what to do next. It updates all runs before each start, so that many starts delay no deadline. */
    public final Optional<Instruction> next() {
        if (shutdown.releaseSignal()) {
            handle(Signal.TERM);
            timer.signalChange();
        }
        Optional<LifecycleAction.End> end = lifecycle.ending();
        if (end.isPresent() && exitCode.isEmpty()) {
            log.warn(end.get().message());
            abandoned = true;
            exitCode = OptionalInt.of(end.get().exitCode());
            endRequest = exitCode;
        }
        Optional<Instruction> start = isSupervising() ? supervise() : Optional.empty();
        if (isSupervising() || !lifecycle.pollEnded()) {
            return start;
        }
        runs.forEach(CommandRun::release);
        return Optional.of(new Instruction.Exit(exitCode.getAsInt()));
    }

    private boolean isSupervising() {
        return exitCode.isEmpty() || (abandoned && !runs.isEmpty());
    }

    private Optional<Instruction> supervise() {
        Optional<Instruction> start = reconcile();
        for (CommandRun run : List.copyOf(runs)) {
            run.poll().ifPresent(end -> {
                runs.remove(run);
                failed |= end.failure().isPresent();
                onRunEnded(run, end);
                timer.signalChange();
            });
        }
        return start;
    }

    /** Stops the runs that are no longer wanted, and returns one to start, if any is missing. */
    Optional<Instruction> reconcile() {
        endRequest.ifPresent(this::finish);
        return Optional.empty();
    }

    /** Called when a run that was stopped is over. */
    void onRunEnded(CommandRun run, CommandRun.End end) {}

    public final void onSignal(Signal signal) {
        mustExitSoon |= signal == Signal.TERM || signal == Signal.INT;
        if (signal != Signal.TERM || runs.isEmpty() || !shutdown.begin()) {
            handle(signal);
        }
        timer.signalChange();
    }

    void handle(Signal signal) {
        if (signal.asksToEnd()) {
            endRequest = OptionalInt.of(ExitCode.LEFT);
        }
    }

    public boolean isStopping() {
        return endRequest.isPresent();
    }

    public boolean hasRuns() {
        return !runs.isEmpty();
    }

    @Override
    public final boolean waitsForNodes() {
        return settings.hasCommand() && exitCode.isPresent() && !failed && !mustExitSoon;
    }

    @Override
    public boolean haveEnded() {
        return settings.hasCommand() && !failed && runs.stream().allMatch(CommandRun::hasEnded);
    }

    @Override
    public final boolean haveStopped() {
        return !failed && (runs.isEmpty() || !settings.hasDeadlines());
    }

    @Override
    public Optional<CommandResult> result() {
        return result;
    }

    // ---- for the subclasses

    /** Whether a command may start with the current lease, with time to stop it again. */
    final boolean hasTimeToRun() {
        return member.leaseEnd()
                .filter(endNanos -> application.stopTime().terminateAt(endNanos) - timer.now() > 0)
                .isPresent();
    }

    final CommandRun newRun(String name, long incarnation, long promiseEndsNanos) {
        return new CommandRun(context, application, this, name, incarnation, promiseEndsNanos);
    }

    final Optional<Instruction> start(CommandRun run, Map<String, String> variables) {
        runs.add(run);
        Map<String, String> all = new HashMap<>(variables);
        all.put("GM_INCARNATION", Long.toString(run.incarnation));
        return Optional.of(new Instruction.Start(run, all, run.deadlines()));
    }

    /**
     * Forgets a run that did not start.
     *
     * @param failure empty if its deadline had passed; the command then starts with the next lease
     */
    void onStartFailed(CommandRun run, Optional<String> failure) {
        runs.remove(run);
        failure.ifPresent(reason -> {
            log.warn("can't start the command: " + reason);
            endRequest = OptionalInt.of(ExitCode.CANNOT_START);
        });
    }

    /**
     * Kills the runs of a removed incarnation, because their successors may have started elsewhere. Also warns about
     * runs whose lease was not renewed in time.
     */
    final void enforceLease() {
        runs.stream().filter(run -> member.hasLost(run.incarnation)).forEach(CommandRun::kill);
        if (runs.stream().anyMatch(CommandRun::isOverdue)) {
            log.warn("stopping the command, because no heartbeat has renewed the lease in time");
        }
    }

    /** Keeps the command's result, which the nodes get when the member leaves. */
    final void recordResult(CommandRun run, int code) {
        result = Optional.of(
                new CommandResult(code, timer.since(run.startedNanos).toMillis()));
    }

    /** Makes the member leave, and the agent exit with this code. Only the first call counts. */
    final void finish(int code) {
        if (exitCode.isEmpty()) {
            exitCode = OptionalInt.of(code);
            lifecycle.stop(LEAVE_TIMEOUT);
        }
    }
}
