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
public sealed class Commands permits WhileMember, WhileLeader, PerShard {
    /** No request to the local API can name this reader. */
    static final String READER = "the command";

    private static final Duration LEAVE_LIMIT = Duration.ofSeconds(5);

    /** What takes time, and can't be done through a {@link Run.Launcher}. */
    public sealed interface Order {
        /**
         * Report the result to the run before asking for the next order.
         *
         * @param variables in addition to those that every run gets
         */
        record Start(Run run, Map<String, String> variables, Run.Times times) implements Order {}

        record Exit(int code) implements Order {}
    }

    final AgentState agent;
    final List<Run> runs = new ArrayList<>();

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

    Commands(AgentState agent) {
        this.agent = agent;
    }

    static Commands of(AgentState agent) {
        Settings settings = agent.settings;
        if (!settings.hasCommand()) {
            return new Commands(agent);
        }
        if (settings.perShard().isPresent()) {
            return new PerShard(agent);
        }
        return settings.whileLeader().isPresent()
                ? new WhileLeader(agent, settings.whileLeader().get())
                : new WhileMember(agent);
    }

    /** Looks after all runs before each start, so that many starts delay no deadline. */
    public final Optional<Order> next() {
        if (agent.shutdown().releaseSignal()) {
            handle(Signal.TERM);
            agent.agenda.changed();
        }
        Optional<Errand.End> end = agent.life().ending();
        if (end.isPresent() && exitCode.isEmpty()) {
            agent.remarks.say(end.get().message());
            abandoned = true;
            exitCode = OptionalInt.of(end.get().exitCode());
            endRequest = exitCode;
        }
        Optional<Order> start = isSupervising() ? supervise() : Optional.empty();
        if (isSupervising() || !agent.life().isOver()) {
            return start;
        }
        runs.forEach(Run::release);
        return Optional.of(new Order.Exit(exitCode.getAsInt()));
    }

    private boolean isSupervising() {
        return exitCode.isEmpty() || (abandoned && !runs.isEmpty());
    }

    private Optional<Order> supervise() {
        Optional<Order> start = step();
        for (Run run : List.copyOf(runs)) {
            run.follow().ifPresent(end -> {
                runs.remove(run);
                failed |= end.failure().isPresent();
                ended(run, end);
                agent.agenda.changed();
            });
        }
        return start;
    }

    /** Compares the runs that are wanted with those that there are. */
    Optional<Order> step() {
        endRequest.ifPresent(this::finish);
        return Optional.empty();
    }

    /** A run that was stopped is over. */
    void ended(Run run, Run.End end) {}

    public final void signalled(Signal signal) {
        mustExitSoon |= signal == Signal.TERM || signal == Signal.INT;
        if (signal != Signal.TERM || runs.isEmpty() || !agent.shutdown().begin()) {
            handle(signal);
        }
        agent.agenda.changed();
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
        return agent.settings.hasCommand() && !failed && runs.stream().allMatch(Run::hasEnded);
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
                .filter(endNanos -> agent.application().stopTime().terminateAt(endNanos) - agent.agenda.now() > 0)
                .isPresent();
    }

    final Optional<Order> start(Run run, Map<String, String> variables) {
        runs.add(run);
        Map<String, String> all = new HashMap<>(variables);
        all.put("GM_INCARNATION", Long.toString(run.incarnation));
        return Optional.of(new Order.Start(run, all, run.times()));
    }

    /** @param failure empty if its deadline had passed, so that it starts with the next lease */
    void notStarted(Run run, Optional<String> failure) {
        runs.remove(run);
        failure.ifPresent(why -> {
            agent.remarks.say("can't start the command: " + why);
            endRequest = OptionalInt.of(ExitCode.CANNOT_START);
        });
    }

    /** For runs that depend on the lease. After a removal, the next runs may have started elsewhere. */
    final void guardLease() {
        runs.stream().filter(run -> agent.hasLost(run.incarnation)).forEach(Run::kill);
        if (runs.stream().anyMatch(Run::isOverdue)) {
            agent.remarks.say("stopping the command, because no heartbeat has renewed the lease in time");
        }
    }

    /** The nodes are told when the member leaves. */
    final void record(Run run, int code) {
        result = Optional.of(
                new CommandResult(code, agent.agenda.since(run.startedNanos).toMillis()));
    }

    /** The member leaves, and the agent exits. */
    final void finish(int code) {
        if (exitCode.isEmpty()) {
            exitCode = OptionalInt.of(code);
            agent.life().stop(LEAVE_LIMIT);
        }
    }
}
