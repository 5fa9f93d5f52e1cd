package io.groupmembership.node.output;

import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * Writes lines on a thread of its own, so that a full pipe or a stalled disk blocks nobody who logs. If the queue is
 * full, new lines are dropped and counted. Half of it is reserved for the audit lines of changes. Thread-safe.
 */
public final class QueuedOutput extends OutputStream {
    private static final int MAX_BYTES = 8 * 1024 * 1024;
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final Duration BLOCKED_AFTER = Duration.ofSeconds(1);
    private static final ScopedValue<Boolean> IS_AUDIT = ScopedValue.newInstance();

    /** The queue of the standard output. It stays empty until {@link #install}. */
    public static final QueuedOutput STANDARD = new QueuedOutput(
            new FileOutputStream(FileDescriptor.out),
            MAX_BYTES,
            text -> LoggerFactory.getLogger(QueuedOutput.class).warn(text));

    private final PrintStream out;
    private final int maxBytes;
    private final Consumer<String> warnings;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private final Queue<byte[]> waiting = new ArrayDeque<>();

    /** The bytes that are waiting or being written. */
    private long queuedBytes;

    private long progressNanos;
    private long droppedAudit;
    private long droppedOther;

    QueuedOutput(OutputStream out, int maxBytes, Consumer<String> warnings) {
        this.out = new PrintStream(out, false, StandardCharsets.UTF_8);
        this.maxBytes = maxBytes;
        this.warnings = warnings;
        Thread.ofPlatform().name("output").daemon().start(this::writeAll);
    }

    /** Call this before the log starts, because its handler keeps the stream that it finds. */
    public static void install() {
        System.setOut(new PrintStream(STANDARD, true, System.out.charset()));
    }

    /** Runs an action that logs a change. Its lines are the last to be dropped. */
    public static void audit(Runnable action) {
        ScopedValue.where(IS_AUDIT, true).run(action);
    }

    @Override
    public void write(int oneByte) {
        write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
        line.write(bytes, offset, length);
        if (length == 0 || bytes[offset + length - 1] != '\n') {
            return;
        }
        if (queuedBytes == 0) {
            progressNanos = System.nanoTime();
        }
        if (queuedBytes < (IS_AUDIT.isBound() ? maxBytes : maxBytes / 2)) {
            waiting.add(line.toByteArray());
            queuedBytes += line.size();
            notifyAll();
        } else if (IS_AUDIT.isBound()) {
            droppedAudit++;
        } else {
            droppedOther++;
        }
        line.reset();
    }

    private void writeAll() {
        long reportedAudit = 0;
        long reportedOther = 0;
        try {
            while (true) {
                byte[] lines = takeWaiting();
                out.writeBytes(lines);
                onWritten(lines.length);
                long audit = droppedAudit() - reportedAudit;
                long other = droppedOther() - reportedOther;
                if (audit + other > 0 && hasRoom()) {
                    audit(() -> warnings.accept("the output was blocked, so " + audit + " audit lines of changes and "
                            + other + " other lines were dropped"));
                    reportedAudit += audit;
                    reportedOther += other;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized byte[] takeWaiting() throws InterruptedException {
        while (waiting.isEmpty()) {
            wait();
        }
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        while (!waiting.isEmpty() && lines.size() < BUFFER_BYTES) {
            lines.writeBytes(waiting.remove());
        }
        return lines.toByteArray();
    }

    private synchronized void onWritten(long bytes) {
        queuedBytes -= bytes;
        progressNanos = System.nanoTime();
        notifyAll();
    }

    private synchronized boolean hasRoom() {
        return queuedBytes < maxBytes / 2;
    }

    /** Waits until everything is written, but for at most a second. */
    public synchronized void drain() {
        long endNanos = System.nanoTime() + BLOCKED_AFTER.toNanos();
        try {
            while (queuedBytes > 0 && endNanos - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    public synchronized long droppedAudit() {
        return droppedAudit;
    }

    public synchronized long droppedOther() {
        return droppedOther;
    }

    /** Says that the output is blocked, followed by a colon and what to do. */
    public synchronized Optional<String> warning() {
        return queuedBytes > 0 && System.nanoTime() - progressNanos > BLOCKED_AFTER.toNanos()
                ? Optional.of(
                        "its log output is blocked, so lines may be lost: check the program or disk that receives it")
                : Optional.empty();
    }
}
