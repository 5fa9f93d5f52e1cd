package io.groupmembership.cli.up;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.local.ClusterDirectory;
import io.groupmembership.cli.local.InheritedJavaOptions;
import io.groupmembership.cli.local.NodeLaunch;
import io.groupmembership.cli.local.UpPidFile;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * {@code gm up --detach}: starts {@code gm up} in a session of its own, so that neither Ctrl-C nor closing the terminal
 * stops it. Shows its output, and returns when its cluster is ready.
 */
final class DetachedUp {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration BEYOND_READY = Duration.ofSeconds(5);

    private final Invocation invocation;
    private final ClusterDirectory directory;
    private final UsageHints nextSteps;
    private final Duration readyTimeout;

    DetachedUp(Invocation invocation, ClusterDirectory directory, UsageHints nextSteps, Duration readyTimeout) {
        this.invocation = invocation;
        this.directory = directory;
        this.nextSteps = nextSteps;
        this.readyTimeout = readyTimeout;
    }

    /**
     * Returns the exit status.
     *
     * @param options for the {@code gm up} in the background
     */
    int run(List<String> options) throws IOException, InterruptedException {
        Path log = directory.path().resolve("logs").resolve("up.log");
        Files.createDirectories(log.getParent());
        ProcessBuilder builder = new ProcessBuilder(command(options))
                .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.to(log.toFile()));
        InheritedJavaOptions.dropPorts(builder.environment());
        Process up = builder.start();
        long shown = 0;
        long deadlineNanos = System.nanoTime() + readyTimeout.plus(BEYOND_READY).toNanos();
        while (true) {
            boolean ready = UpPidFile.read(directory.upFile())
                    .filter(file -> file.pid() == up.pid() && file.ready())
                    .isPresent();
            boolean ended = !up.isAlive();
            shown = show(log, shown);
            if (ready && !ended) {
                invocation.print("running as process " + up.pid() + "; to stop it: " + nextSteps.down());
                return ExitCode.OK;
            }
            if (ended) {
                return up.exitValue() == 0 ? ExitCode.ERROR : up.exitValue();
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                ProcessStopper.stop(List.of(up.toHandle()), STOP_TIMEOUT);
                throw new CliFailure(
                        ExitCode.UNAVAILABLE,
                        "not ready after " + readyTimeout.toSeconds() + " s, so it was stopped; see the logs in "
                                + log.getParent());
            }
            TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
        }
    }

    private List<String> command(List<String> options) {
        List<String> command = new ArrayList<>();
        command.add(Files.isExecutable(Path.of("/usr/bin/setsid")) ? "/usr/bin/setsid" : "nohup");
        command.add(NodeLaunch.currentJava().toString());
        command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx128m"));
        command.addAll(invocation.properties());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), "io.groupmembership.cli.Main"));
        command.addAll(List.of("up", "--detached", "--data", directory.path().toString()));
        command.addAll(List.of("--ready-timeout", readyTimeout.toMillis() + "ms"));
        command.addAll(options);
        return command;
    }

    /** Prints the log from an offset on; returns the new offset. */
    private long show(Path log, long from) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
            byte[] fresh = new byte[(int) Math.min(64 * 1024, file.length() - from)];
            file.seek(from);
            file.readFully(fresh);
            invocation.out().write(fresh, 0, fresh.length);
            invocation.out().flush();
            return from + fresh.length;
        }
    }
}
