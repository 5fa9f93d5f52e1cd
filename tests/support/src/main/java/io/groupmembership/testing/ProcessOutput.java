package io.groupmembership.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What a process writes to a file. A line may appear later than the effect that it reports, so a test waits for the
 * text that it expects, and gets the whole output only after the exit.
 */
public record ProcessOutput(Process process, Path file, Duration timeout) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** Waits until the output contains all of these texts. */
    public void await(String... texts) {
        await(List.of(texts).toString(), output -> Stream.of(texts).allMatch(output::contains));
    }

    /** Waits until the output meets the condition. An exit does not end the wait, because children may still write. */
    public void await(String description, Predicate<String> condition) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (!condition.test(read())) {
            if (System.nanoTime() - deadlineNanos >= 0) {
                throw new AssertionError("timed out waiting for " + description + ". The output is:\n" + read());
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    /** Waits for the exit, and returns the whole output. */
    public String afterExit() {
        await("the exit", _ -> !process.isAlive());
        return read();
    }

    /**
     * Returns the lines so far that contain any of these texts. Use it to poll, to read a line that was already
     * printed, or to check that something was not printed.
     */
    public List<String> linesWith(String... texts) {
        return read().lines()
                .filter(line -> Stream.of(texts).anyMatch(line::contains))
                .toList();
    }

    /** Unlike {@link Files#readString}, this accepts a character that is only half written. */
    private String read() {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
