package io.groupmembership.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Records how long each test class took, and how much processor time it used. It waited for the rest of the time.
 * {@code gm test} prints the slowest classes.
 *
 * <p>Each line of {@code target/class-times} has the class, its duration and its processor time, both in milliseconds.
 */
public final class TestClassTimer implements TestExecutionListener {
    /** The id of a class has one segment for the engine and one for the class. */
    private static final int SEGMENTS_OF_A_CLASS = 2;

    private static final Path FILE = Path.of(System.getProperty("basedir", ""), "target", "class-times");

    private record Begin(long nanos, Duration processorTime) {}

    private final Map<String, Begin> begun = new ConcurrentHashMap<>();

    @Override
    public void executionStarted(TestIdentifier test) {
        if (isClass(test)) {
            begun.put(test.getUniqueId(), new Begin(System.nanoTime(), ProcessorTime.now()));
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Begin begin = begun.remove(test.getUniqueId());
        if (begin == null) {
            return;
        }
        long millis = (System.nanoTime() - begin.nanos()) / 1_000_000;
        long busyMillis = ProcessorTime.now().minus(begin.processorTime()).toMillis();
        String line = test.getLegacyReportingName() + "\t" + millis + "\t" + Math.max(0, busyMillis) + "\n";
        try {
            // several test processes of a module may append at the same time
            Files.createDirectories(FILE.getParent());
            Files.writeString(FILE, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isClass(TestIdentifier test) {
        return test.getUniqueIdObject().getSegments().size() == SEGMENTS_OF_A_CLASS;
    }
}
