package io.groupmembership.node.raft;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Ends the process at once if it can no longer save what it promises to others. Nothing is flushed: acknowledged writes
 * are already on the disks of a majority.
 */
@FunctionalInterface
public interface ProcessEnd {
    /** The exit code if someone has to fix the configuration or the volume first. */
    int EXIT_CONFIGURATION = 3;

    /** The exit code if the data on the volume is damaged. */
    int EXIT_STORAGE = 4;

    /** The exit code if the node can't continue, but a restart may help. */
    int EXIT_BROKEN = 5;

    /** Prints the reason in one line to standard error, and halts, even if the output is blocked. */
    ProcessEnd HALT = (code, line) -> {
        try {
            CompletableFuture.runAsync(() -> print(line), ProcessEnd::onOwnThread)
                    .completeOnTimeout(null, 2, TimeUnit.SECONDS)
                    .join();
        } finally {
            Runtime.getRuntime().halt(code);
        }
    };

    /**
     * Does not return in a node.
     *
     * @param code one of the exit codes above
     * @param line what happened, and what to do
     */
    void end(int code, String line);

    /** Returns at once, and ends the process with {@link #EXIT_BROKEN} if it is still there after the delay. */
    default void endAfter(Duration delay, String line) {
        Executor later =
                CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS, ProcessEnd::onOwnThread);
        var _ = CompletableFuture.runAsync(() -> end(EXIT_BROKEN, line), later);
    }

    private static void print(String line) {
        System.err.println("gm-node: " + line);
        System.err.flush();
        System.out.flush();
    }

    /** The threads of a pool may be stuck. */
    private static void onOwnThread(Runnable task) {
        Thread.ofPlatform().name("process-end").daemon().start(task);
    }
}
