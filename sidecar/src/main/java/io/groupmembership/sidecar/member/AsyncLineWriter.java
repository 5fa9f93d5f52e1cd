package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.ControlCharacters;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Writes lines of output in order, on a separate thread, because a slow reader must not delay heartbeats, which would
 * end the membership. If too many lines are waiting, the oldest are dropped, and a line says how many.
 */
public final class AsyncLineWriter {
    /** How long it is worth waiting for a slow reader. */
    public static final Duration FLUSH_TIMEOUT = Duration.ofMillis(500);

    private static final int MAX_WAITING = 1_000;

    private final PrintStream out;
    private final Deque<String> waiting = new ArrayDeque<>();
    private boolean writing;
    private long dropped;

    public AsyncLineWriter(PrintStream out) {
        this.out = out;
        Thread.ofPlatform().name("output").daemon().stackSize(256 * 1024).start(this::writeAll);
    }

    /** Queues a line, and returns at once. */
    public synchronized void print(String line) {
        if (waiting.size() == MAX_WAITING) {
            waiting.remove();
            dropped++;
        }
        waiting.add(line);
        notifyAll();
    }

    /** Waits until every line is written, or until the timeout. */
    public synchronized void awaitWritten(Duration timeout) throws InterruptedException {
        long endNanos = System.nanoTime() + timeout.toNanos();
        long millis = timeout.toMillis();
        while ((writing || !waiting.isEmpty()) && millis > 0) {
            wait(millis);
            millis = (endNanos - System.nanoTime()) / 1_000_000;
        }
    }

    private void writeAll() {
        try {
            while (true) {
                out.println(ControlCharacters.escapeAll(next()));
                out.flush();
                written();
            }
        } catch (InterruptedException e) {
            // nobody interrupts this thread on purpose
        }
    }

    private synchronized String next() throws InterruptedException {
        while (waiting.isEmpty()) {
            wait();
        }
        writing = true;
        long lost = dropped;
        dropped = 0;
        return lost == 0 ? waiting.remove() : "gm join: the output was blocked, so " + lost + " lines were dropped";
    }

    private synchronized void written() {
        writing = false;
        notifyAll();
    }
}
