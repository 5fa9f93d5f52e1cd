package io.groupmembership.node.raft.commit;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Defers a task to the end of a Netty event loop's queue, so that requests that arrive together can share a log entry
 * or a read-index round.
 */
final class EventLoops {
    private static final Executor NONE = Runnable::run;

    private EventLoops() {}

    /** Returns the event loop of this thread or, if it has none, an executor that runs tasks at once. */
    static Executor current() {
        EventExecutor loop = ThreadExecutorMap.currentExecutor();
        return loop == null ? NONE : loop;
    }

    /** Runs a task after the work that a loop already has, or at once if the loop has ended. */
    static void afterPendingWork(Executor loop, Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException _) {
            task.run();
        }
    }
}
