package io.groupmembership.node.output;

import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * Writes lines on a thread of its own, so that a full pipe or a stalled disk blocks nobody who logs. If the queue is
 * full, new lines are dropped and counted, and so are those of a write that fails. Half of the queue is reserved for the audit lines of changes. Thread-safe.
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

    @SuppressWarnings("ArrayRecordComponent")
    private record Line(byte[] bytes, boolean isAudit) {}

    private final OutputStream out;
    private final int maxBytes;
    private final Consumer<String> warnings;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private final Queue<Line> waiting = new ArrayDeque<>();

    /** The bytes that are waiting or being written. */
    private long queuedBytes;

    private long progressNanos;
    private long droppedAudit;
    private long droppedOther;

    /** Why the last write failed; empty if it succeeded. */
    private Optional<String> failure = Optional.empty();

    QueuedOutput(OutputStream out, int maxBytes, Consumer<String> warnings) {
        this.out = out;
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
            waiting.add(new Line(line.toByteArray(), IS_AUDIT.isBound()));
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
        Optional<String> failed = Optional.empty();
        try {
            while (true) {
                List<Line> lines = takeWaiting();
                failed = tryToWrite(lines, failed.isPresent());
                onWriteEnded(lines, failed);
                long audit = droppedAudit() - reportedAudit;
                long other = droppedOther() - reportedOther;
                if (audit + other > 0 && failed.isEmpty() && hasRoom()) {
                    audit(() -> warnings.accept("the output was blocked or failed, so " + audit
                            + " audit lines of changes and " + other + " other lines were dropped"));
                    reportedAudit += audit;
                    reportedOther += other;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns why the write failed. */
    private Optional<String> tryToWrite(List<Line> lines, boolean afterFailure) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        if (afterFailure) {
            // the failed write may have left half a line
            bytes.write('\n');
        }
        lines.forEach(one -> bytes.writeBytes(one.bytes));
        try {
            bytes.writeTo(out);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private synchronized List<Line> takeWaiting() throws InterruptedException {
        while (waiting.isEmpty()) {
            wait();
        }
        List<Line> lines = new ArrayList<>();
        for (int bytes = 0; !waiting.isEmpty() && bytes < BUFFER_BYTES; bytes += lines.getLast().bytes.length) {
            lines.add(waiting.remove());
        }
        return lines;
    }

    private synchronized void onWriteEnded(List<Line> lines, Optional<String> failed) {
        failure = failed;
        for (Line one : lines) {
            queuedBytes -= one.bytes.length;
            if (failed.isPresent() && one.isAudit) {
                droppedAudit++;
            } else if (failed.isPresent()) {
                droppedOther++;
            }
        }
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

    /** Says that the output is blocked or fails, followed by a colon and what to do. */
    public synchronized Optional<String> warning() {
        return queuedBytes > 0 && System.nanoTime() - progressNanos > BLOCKED_AFTER.toNanos()
                ? Optional.of(
                        "its log output is blocked, so lines may be lost: check the program or disk that receives it")
                : failure.map(reason -> "its log output fails (" + reason
                        + "), so lines are lost: check the program or disk that receives it");
    }
}
