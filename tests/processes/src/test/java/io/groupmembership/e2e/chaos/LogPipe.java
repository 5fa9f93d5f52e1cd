package io.groupmembership.e2e.chaos;

import io.groupmembership.e2e.processes.Signal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Copies the output of a process from a pipe to a file, and can stall like the log driver of a container. */
final class LogPipe {
    final Process writer;
    private final Process reader;
    private boolean blocked;

    /** Starts the process. The reader ends with it, unless the pipe is blocked. */
    LogPipe(ProcessBuilder process, Path log) throws IOException {
        // the zeros that fill the pipe stay out of the log
        ProcessBuilder copy = new ProcessBuilder("stdbuf", "-o0", "tr", "-d", "\\000")
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        List<Process> pipeline = ProcessBuilder.startPipeline(List.of(process, copy));
        writer = pipeline.getFirst();
        reader = pipeline.getLast();
    }

    /** Stops reading and fills the pipe to the last byte, so that the very next write blocks. */
    void block() throws IOException, InterruptedException {
        Signal.STOP.to(reader.pid());
        blocked = true;
        String pipe = "/proc/" + reader.pid() + "/fd/0";
        Process fill = new ProcessBuilder(
                        "env", "LC_ALL=C", "dd", "if=/dev/zero", "of=" + pipe, "oflag=nonblock", "bs=1", "count=2M")
                .start();
        String errors = fill.errorReader().readAllAsString();
        if (!errors.contains("Resource temporarily unavailable")) {
            throw new IOException("the pipe is not full: " + errors);
        }
    }

    void unblock() throws IOException, InterruptedException {
        if (blocked) {
            Signal.CONT.to(reader.pid());
            blocked = false;
        }
    }

    /** Ends a stopped reader, which would outlive the process. */
    void discardIfBlocked() {
        if (blocked) {
            reader.destroyForcibly();
            blocked = false;
        }
    }
}
