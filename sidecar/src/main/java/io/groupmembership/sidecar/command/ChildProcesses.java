package io.groupmembership.sidecar.command;

import io.groupmembership.sidecar.rules.command.CommandRun;
import io.groupmembership.sidecar.rules.settings.StopMethod;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** Starts commands. They inherit the agent's input, output and error output. */
public final class ChildProcesses {
    private static final long NEVER = Long.MAX_VALUE;

    /** The command was not started, because its deadline had passed. */
    public static final class DeadlinePassedException extends IOException {
        private static final long serialVersionUID = 1L;
    }

    private ChildProcesses() {}

    /** Returns why this agent can't run a command. Call it before the first start. */
    public static Optional<String> prepare() {
        return LauncherProcesses.areUsed() ? LauncherProcesses.prepare() : Optional.empty();
    }

    /** Whether this system keeps deadlines, and tells when no process of a command is left. */
    public static boolean tracksAllProcesses() {
        return LauncherProcesses.areUsed();
    }

    /**
     * @param warnings gets what the user should know, on another thread
     * @param reports gets each change, on another thread
     */
    public static CommandRun.Launcher start(
            CommandSpec spec,
            CommandRun.Deadlines deadlines,
            Consumer<String> warnings,
            Consumer<CommandRun.Status> reports)
            throws IOException {
        return LauncherProcesses.areUsed()
                ? new LauncherClient(spec, deadlines, warnings, reports)
                : new PortableLauncher(spec, Duration.ofNanos(deadlines.stopNanos()), reports);
    }

    /**
     * Runs a shell script, and then kills what is left of it. Returns its exit code; empty after the timeout.
     *
     * @param grace the time between SIGTERM and SIGKILL if the agent is killed
     */
    public static Optional<Integer> runScript(
            String script, Map<String, String> environment, Duration timeout, Duration grace)
            throws IOException, InterruptedException {
        CompletableFuture<Integer> exit = new CompletableFuture<>();
        CompletableFuture<CommandRun.End> end = new CompletableFuture<>();
        CommandRun.Launcher shell = start(
                new CommandSpec(List.of("/bin/sh", "-c", script), environment, StopMethod.DEFAULT),
                new CommandRun.Deadlines(NEVER, NEVER, grace.toNanos()),
                _ -> {},
                status -> {
                    status.exitCode().ifPresent(exit::complete);
                    status.end().ifPresent(end::complete);
                });
        try {
            return await(exit, timeout);
        } finally {
            shell.setDeadlines(0, 0);
            // after that, the launcher goes on trying
            Optional<CommandRun.End> _ = await(end, CommandRun.KILL_TIMEOUT);
        }
    }

    /** Unlike completeOnTimeout, this needs no further thread. */
    private static <T> Optional<T> await(CompletableFuture<T> result, Duration timeout) throws InterruptedException {
        try {
            return Optional.of(result.get(timeout.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty();
        }
    }
}
