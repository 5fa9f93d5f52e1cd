package io.groupmembership.sidecar.member;

import java.time.Duration;

/** A thread that repeats one step until it is closed. */
public final class WorkerThread implements AutoCloseable {
    private static final Duration END_TIMEOUT = Duration.ofMillis(500);

    public interface Step {
        void run() throws InterruptedException;
    }

    private final Thread thread;

    public WorkerThread(String name, Step step) {
        // the load tool runs thousands of agents on virtual threads
        Thread.Builder kind = Thread.currentThread().isVirtual()
                ? Thread.ofVirtual()
                : Thread.ofPlatform().daemon().stackSize(512 * 1024);
        thread = kind.name(name).start(() -> {
            try {
                while (!Thread.interrupted()) {
                    step.run();
                }
            } catch (InterruptedException e) {
                // closed
            }
        });
    }

    @Override
    public void close() {
        thread.interrupt();
    }

    /** Interrupts the thread, and gives its step a moment to clean up. */
    public void closeAndWait() {
        close();
        try {
            boolean _ = thread.join(END_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
