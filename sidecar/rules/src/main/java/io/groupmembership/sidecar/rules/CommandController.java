package io.groupmembership.sidecar.rules;

import io.groupmembership.protocol.api.CommandResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Decides when the agent starts and stops its command, and when it exits. This class is the agent without a command,
 * which a signal ends. Its subclasses are the three ways to run one.
 *
 * <ul>
 *   <li>When the command is over, the member leaves, and the agent exits with the command's exit code.
 *   <li>When the membership has ended for good, the command is stopped with all processes that it has started, because
 *       none of them may continue as a member.
 * </ul>
 */
public sealed class CommandController permits WhileMemberController, WhileLeaderController, PerShardController {
    /** No request to the local API can name this reader. */
    static final String READER = "the command";

    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(5);

    /** What takes time, and can't be done through a {@link CommandRun.Launcher}. */
    public sealed interface Instruction {
        /**
         * Report the result to the run before asking for the next order.
         *
         * @param variables in addition to those that every run gets
         */
        record Start(CommandRun run, Map<String, String> variables, CommandRun.Deadlines deadlines)
                implements Instruction {}

        record Exit(int code) implements Instruction {}
    }

    final AgentState agent;
    final List<CommandRun> runs = new ArrayList<>();

    /** The exit code, once the agent is to end. */
    OptionalInt endRequest = OptionalInt.empty();

    /** Whether some work could not be stopped. Nothing may be handed over early after that. */
    boolean failed;

    /** Whether the membership has ended for good, and not on request. */
    boolean abandoned;

    /** Whether somebody waits for the agent to exit. */
    private boolean mustExitSoon;

    private Optional<CommandResult> result = Optional.empty();
    private OptionalInt exitCode = OptionalInt.empty();

    CommandController(AgentState agent) {
        this.agent = agent;
    }

    static CommandController of(AgentState agent) {
        AgentSettings settings = agent.settings;
        if (!settings.hasCommand()) {
            return new CommandController(agent);
        }
        if (settings.perShard().isPresent()) {
            return new PerShardController(agent);
        }
        return settings.whileLeader().isPresent()
                ? new WhileLeaderController(agent, settings.whileLeader().get())
                : new WhileMemberController(agent);
    }

    /** Looks after all runs before each start, so that many starts delay no deadline. */
    public final Optional<Instruction> next() {
        if (agent.shutdown().releaseSignal()) {
            handle(Signal.TERM);
            agent.timer.signalChange();
        }
        Optional<LifecycleAction.End> end = agent.lifecycle().ending();
        if (end.isPresent() && exitCode.isEmpty()) {
            agent.log.warn(end.get().message());
            abandoned = true;
            exitCode = OptionalInt.of(end.get().exitCode());
            endRequest = exitCode;
        }
        Optional<Instruction> start = isSupervising() ? supervise() : Optional.empty();
        if (isSupervising() || !agent.lifecycle().pollEnded()) {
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
                agent.timer.signalChange();
            });
        }
        return start;
    }

    /** Compares the runs that are wanted with those that there are. */
    Optional<Instruction> reconcile() {
        endRequest.ifPresent(this::finish);
        return Optional.empty();
    }

    /** A run that was stopped is over. */
    void onRunEnded(CommandRun run, CommandRun.End end) {}

    public final void onSignal(Signal signal) {
        mustExitSoon |= signal == Signal.TERM || signal == Signal.INT;
        if (signal != Signal.TERM || runs.isEmpty() || !agent.shutdown().begin()) {
            handle(signal);
        }
        agent.timer.signalChange();
    }

    void handle(Signal signal) {
        if (signal.asksToEnd()) {
            endRequest = OptionalInt.of(ExitCode.LEFT);
        }
    }

    boolean isStopping() {
        return endRequest.isPresent();
    }

    /** Whether the agent stays until a node has heard that its command is over. */
    final boolean waitsForNodes() {
        return agent.settings.hasCommand() && exitCode.isPresent() && !failed && !mustExitSoon;
    }

    /** Whether no process of the application is left. Without a command, that is never known. */
    boolean haveEnded() {
        return agent.settings.hasCommand() && !failed && runs.stream().allMatch(CommandRun::hasEnded);
    }

    /** Whether nothing is left of the runs that depend on the lease. */
    final boolean haveStopped() {
        return !failed && (runs.isEmpty() || !agent.settings.hasDeadlines());
    }

    Optional<CommandResult> result() {
        return result;
    }

    // ---- for the subclasses

    /** Whether a command may start with the present lease, with time to stop it again. */
    final boolean hasTimeToRun() {
        return agent.leaseEnd()
                .filter(endNanos -> agent.application().stopTime().terminateAt(endNanos) - agent.timer.now() > 0)
                .isPresent();
    }

    final Optional<Instruction> start(CommandRun run, Map<String, String> variables) {
        runs.add(run);
        Map<String, String> all = new HashMap<>(variables);
        all.put("GM_INCARNATION", Long.toString(run.incarnation));
        return Optional.of(new Instruction.Start(run, all, run.deadlines()));
    }

    /** @param failure empty if its deadline had passed, so that it starts with the next lease */
    void onStartFailed(CommandRun run, Optional<String> failure) {
        runs.remove(run);
        failure.ifPresent(reason -> {
            agent.log.warn("can't start the command: " + reason);
            endRequest = OptionalInt.of(ExitCode.CANNOT_START);
        });
    }

    /** For runs that depend on the lease. After a removal, the next runs may have started elsewhere. */
    final void enforceLease() {
        runs.stream().filter(run -> agent.hasLost(run.incarnation)).forEach(CommandRun::kill);
        if (runs.stream().anyMatch(CommandRun::isOverdue)) {
            agent.log.warn("stopping the command, because no heartbeat has renewed the lease in time");
        }
    }

    /** The nodes are told when the member leaves. */
    final void recordResult(CommandRun run, int code) {
        result = Optional.of(
                new CommandResult(code, agent.timer.since(run.startedNanos).toMillis()));
    }

    /** The member leaves, and the agent exits. */
    final void finish(int code) {
        if (exitCode.isEmpty()) {
            exitCode = OptionalInt.of(code);
            agent.lifecycle().stop(LEAVE_TIMEOUT);
        }
    }
}
