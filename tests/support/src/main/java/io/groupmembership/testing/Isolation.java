package io.groupmembership.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Makes {@link Isolated} hold across the test processes of one Maven build: no other class named {@code *IT} runs
 * beside such a class. It is for classes that use up all processors, and would make others miss their time limits.
 *
 * <p>If the machine has room for only one class, all classes are isolated, even from those of other modules.
 */
public final class Isolation implements TestExecutionListener {
    private static volatile boolean isWaiting;

    private final Map<String, FileChannel> held = new ConcurrentHashMap<>();

    /** The {@link Watchdog} of the class that holds the lock limits this wait. */
    static boolean isWaiting() {
        return isWaiting;
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        String file = System.getProperty("test.isolation-file");
        if (file == null
                || !(test.getSource().orElse(null) instanceof ClassSource source)
                || !source.getClassName().endsWith("IT")
                || !held.isEmpty()) {
            return;
        }
        boolean shared = Integer.getInteger("test.parallel-classes", 1) > 1
                && !source.getJavaClass().isAnnotationPresent(Isolated.class);
        try {
            Files.createDirectories(Path.of(file).getParent());
            FileChannel channel = FileChannel.open(
                    Path.of(file), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
            held.put(test.getUniqueId(), channel);
            isWaiting = true;
            // the first byte keeps other classes from starting while an isolated one waits
            try (FileLock _ = channel.lock(0, 1, false)) {
                channel.lock(1, 1, shared);
            } finally {
                isWaiting = false;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        try (FileChannel _ = held.remove(test.getUniqueId())) {
            // closing it releases the lock
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
