package io.groupmembership.cli.local;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Identifies a process in a file: by its id and its start time, because systems reuse ids.
 *
 * @param startedAtMillis since 1970
 */
public record ProcessIdentity(long pid, long startedAtMillis) {
    /**
     * How much start times may differ. Systems compute the start time from ticks since boot, and the result varies a
     * little.
     */
    private static final Duration TOLERANCE = Duration.ofSeconds(3);

    public static ProcessIdentity of(ProcessHandle process) {
        return new ProcessIdentity(
                process.pid(),
                process.info().startInstant().map(Instant::toEpochMilli).orElse(0L));
    }

    /** The process, if it still runs and is the same one. */
    public Optional<ProcessHandle> find() {
        return ProcessHandle.of(pid).filter(ProcessHandle::isAlive).filter(this::isSame);
    }

    /** A zombie process still has an id and a start time, but no program. */
    private boolean isSame(ProcessHandle process) {
        ProcessHandle.Info info = process.info();
        return info.command().isPresent()
                && info.startInstant()
                        .map(start -> Math.abs(start.toEpochMilli() - startedAtMillis) <= TOLERANCE.toMillis())
                        .orElse(false);
    }
}
