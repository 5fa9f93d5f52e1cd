package io.groupmembership.sidecar.command;

import io.groupmembership.sidecar.rules.Run;
import io.groupmembership.sidecar.rules.StopMethod;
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
public final class Child {
    private static final long NEVER = Long.MAX_VALUE;

    /** The command was not started, because its deadline had passed. */
    public static final class TooLate extends IOException {
        private static final long serialVersionUID = 1L;
    }

    private Child() {}

    /** Returns why this agent can't run a command. Call it before the first start. */
    public static Optional<String> prepare() {
        return Launchers.areUsed() ? Launchers.prepare() : Optional.empty();
    }

    /** Whether this system keeps deadlines, and tells when no process of a command is left. */
    public static boolean isAlwaysFound() {
        return Launchers.areUsed();
    }

    /**
     * @param remarks gets what the user should know, on another thread
     * @param reports gets each change, on another thread
     */
    public static Run.Launcher start(
            Launch launch, Run.Times times, Consumer<String> remarks, Consumer<Run.Status> reports) throws IOException {
        return Launchers.areUsed()
                ? new Launched(launch, times, remarks, reports)
                : new PlainChild(launch, Duration.ofNanos(times.stopNanos()), reports);
    }

    /**
     * Runs a shell script, and then kills what is left of it. Returns its exit code; empty after the time limit.
     *
     * @param grace between SIGTERM and SIGKILL if the agent is killed
     */
    public static Optional<Integer> runScript(
            String script, Map<String, String> environment, Duration limit, Duration grace)
            throws IOException, InterruptedException {
        CompletableFuture<Integer> exit = new CompletableFuture<>();
        CompletableFuture<Run.End> end = new CompletableFuture<>();
        Run.Launcher shell = start(
                new Launch(List.of("/bin/sh", "-c", script), environment, StopMethod.USUAL),
                new Run.Times(NEVER, NEVER, grace.toNanos()),
                _ -> {},
                status -> {
                    status.exitCode().ifPresent(exit::complete);
                    status.end().ifPresent(end::complete);
                });
        try {
            return await(exit, limit);
        } finally {
            shell.setDeadlines(0, 0);
            // after that, the launcher goes on trying
            Optional<Run.End> _ = await(end, Run.KILL_LIMIT);
        }
    }

    /** Unlike completeOnTimeout, this needs no further thread. */
    private static <T> Optional<T> await(CompletableFuture<T> result, Duration limit) throws InterruptedException {
        try {
            return Optional.of(result.get(limit.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty();
        }
    }
}
