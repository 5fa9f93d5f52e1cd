package io.groupmembership.node.raft;

import io.groupmembership.node.output.QueuedOutput;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Ends the process at once if it can no longer save what it promises to others. Nothing is flushed: acknowledged writes
 * are already on the disks of a majority.
 */
@FunctionalInterface
public interface ProcessExit {
    /** The exit code if someone has to fix the configuration or the volume first. */
    int EXIT_CONFIGURATION = 3;

    /** The exit code if the data on the volume is damaged. */
    int EXIT_STORAGE = 4;

    /** The exit code if the node can't continue, but a restart may help. */
    int EXIT_BROKEN = 5;

    /** Prints the reason in one line to standard error, and halts, even if the output is blocked. */
    ProcessExit HALT = (code, message) -> {
        try {
            CompletableFuture.runAsync(() -> print(message), ProcessExit::runOnNewThread)
                    .completeOnTimeout(null, 2, TimeUnit.SECONDS)
                    .join();
        } finally {
            Runtime.getRuntime().halt(code);
        }
    };

    /**
     * Ends the process. Only the implementations in tests return.
     *
     * @param code one of the exit codes above
     * @param message what happened, and what to do
     */
    void exit(int code, String message);

    /** Returns at once, and ends the process with {@link #EXIT_BROKEN} if it is still running after the delay. */
    default void exitAfter(Duration delay, String message) {
        Executor later =
                CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS, ProcessExit::runOnNewThread);
        var _ = CompletableFuture.runAsync(() -> exit(EXIT_BROKEN, message), later);
    }

    private static void print(String message) {
        QueuedOutput.STANDARD.drain();
        System.err.println("gm-node: " + message);
        System.err.flush();
    }

    /** Uses a new thread, because those of a pool may be stuck. */
    private static void runOnNewThread(Runnable task) {
        Thread.ofPlatform().name("process-end").daemon().start(task);
    }
}
