package io.groupmembership.cli.up;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Ends processes that are not our children: asks them, waits, and kills them after the timeout. */
final class ProcessStopper {
    private ProcessStopper() {}

    /** Returns how many had to be killed. */
    static int stop(List<ProcessHandle> processes, Duration timeout) {
        processes.forEach(ProcessHandle::destroy);
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        int killed = 0;
        for (ProcessHandle process : processes) {
            if (!await(process, Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime())))) {
                process.destroyForcibly();
                killed++;
            }
        }
        return killed;
    }

    /** Whether the process has ended within the timeout. */
    static boolean await(ProcessHandle process, Duration timeout) {
        try {
            process.onExit().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            return !process.isAlive();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
