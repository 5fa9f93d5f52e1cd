package io.groupmembership.node.raft.progress;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Reads from Linux how long the threads of this process have waited for a processor. */
final class CpuWaitTime {
    private CpuWaitTime() {}

    /** Returns the sum over the threads that exist now; 0 on other systems. */
    static long waitedNanos() {
        try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
            return threads.mapToLong(CpuWaitTime::waitedNanos).sum();
        } catch (IOException | UncheckedIOException _) {
            return 0;
        }
    }

    private static long waitedNanos(Path thread) {
        try {
            return Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", 3)[1]);
        } catch (IOException | NumberFormatException | IndexOutOfBoundsException _) {
            // the thread has ended, or the kernel keeps no such figure
            return 0;
        }
    }
}
