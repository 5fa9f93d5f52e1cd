package io.groupmembership.cli.local;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A process of a node: it writes to its log, reads no input, and ends when asked or killed. */
final class NodeProcess {
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);

    private final Process process;
    private final Path log;
    private final long logFrom;

    private NodeProcess(Process process, Path log, long logFrom) {
        this.process = process;
        this.log = log;
        this.logFrom = logFrom;
    }

    static NodeProcess start(List<String> command, Path log) throws IOException {
        NodeLog.prepare(log);
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectInput(ProcessBuilder.Redirect.from(new java.io.File("/dev/null")))
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        InheritedJavaOptions.dropPorts(builder.environment());
        long logFrom = NodeLog.end(log);
        return new NodeProcess(builder.start(), log, logFrom);
    }

    /** Returns the last message that this process logged. */
    String lastMessage() {
        return NodeLog.lastMessage(log, logFrom);
    }

    long pid() {
        return process.pid();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    CompletableFuture<Integer> exit() {
        return process.onExit().thenApply(Process::exitValue);
    }

    /** Sends SIGTERM. */
    void terminate() {
        process.destroy();
    }

    /** Returns whether it ended by itself within the timeout; otherwise it is killed. */
    boolean awaitEndOrKill(Duration timeout) {
        if (awaitEnd(timeout)) {
            return true;
        }
        kill(KILL_TIMEOUT);
        return false;
    }

    /** Sends SIGKILL, and waits until the process is gone. */
    void kill(Duration timeout) {
        process.destroyForcibly();
        if (!awaitEnd(timeout)) {
            throw new IllegalStateException("process " + process.pid() + " does not end, even when killed");
        }
    }

    private boolean awaitEnd(Duration timeout) {
        boolean interrupted = false;
        try {
            long deadlineNanos = System.nanoTime() + timeout.toNanos();
            while (true) {
                try {
                    return process.waitFor(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
