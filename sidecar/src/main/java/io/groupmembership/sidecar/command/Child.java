package io.groupmembership.sidecar.command;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A command with all processes that it starts. It inherits the agent's input, output and error output. Thread-safe. */
public interface Child {
    /** The exit code that shells use for a command that can't be started. */
    int CANNOT_START = 127;

    /** Returns why this agent can't run a command. Call it before the first start. */
    static Optional<String> prepare() {
        return Launchers.areUsed() ? Launchers.prepare() : Optional.empty();
    }

    /** Whether this system tells when no process of a command is left. */
    static boolean isAlwaysFound() {
        return Launchers.areUsed();
    }

    /**
     * Starts a command that has no deadline.
     *
     * @param environment variables in addition to those of the agent
     * @param grace between SIGTERM and SIGKILL if the agent is killed
     * @param remarks gets what the user should know
     */
    static Child start(List<String> command, Map<String, String> environment, Duration grace, Consumer<String> remarks)
            throws IOException {
        return Launchers.areUsed()
                ? Launched.withoutDeadline(command, environment, grace, remarks)
                : new PlainChild(command, environment, grace);
    }

    /** Of the first process. */
    long pid();

    /** Completes with the exit code of the first process, or 128 + n if signal n has ended it. */
    CompletableFuture<Integer> exit();

    /** Signals the first process, unless it has ended. */
    void signal(int number);

    boolean hasEnded();

    /** Asks all processes to end, kills them after the grace time, and waits until they have ended or have survived. */
    void end(Duration grace) throws InterruptedException;

    /** The agent exits, and the processes that are left may go on. */
    void release();
}
