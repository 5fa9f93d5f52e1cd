package io.groupmembership.cli.up;

import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.local.ClusterDirectory;
import io.groupmembership.cli.local.UpPidFile;
import io.groupmembership.cli.show.Json;
import io.groupmembership.cli.show.OutputOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Stops the cluster of a directory: asks its {@code gm up} to end, and kills it after a timeout. */
@Command(name = "down", description = "Stop the cluster that gm up runs; its state is kept.")
public final class DownCommand implements Callable<Integer> {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

    private final Invocation invocation;

    @Option(names = "--data", paramLabel = "DIR", description = Invocation.DATA_HELP)
    private Optional<Path> data = Optional.empty();

    @Mixin
    private final OutputOption output = new OutputOption();

    public DownCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    /** @param stopped false if nothing was running */
    record Down(String data, boolean stopped) {}

    @Override
    public Integer call() throws IOException {
        ClusterDirectory directory = new ClusterDirectory(data.orElse(invocation.defaultDataDirectory()));
        Optional<ProcessHandle> supervisor = UpPidFile.read(directory.upFile()).flatMap(UpPidFile::supervisor);
        supervisor.ifPresent(process -> ProcessStopper.stop(List.of(process), STOP_TIMEOUT));
        int orphans = new OrphanedNodes(directory, output.isJson() ? invocation.err() : invocation.out()).stop();
        boolean stopped = supervisor.isPresent() || orphans > 0;
        if (output.isJson()) {
            invocation.print(Json.pretty(new Down(directory.path().toString(), stopped)));
        } else if (!stopped) {
            invocation.print("nothing is running in " + directory.path()
                    + (data.isEmpty() ? "; to stop another cluster: gm down --data DIR" : ""));
        } else {
            invocation.print("stopped; the state is kept in " + directory.path());
        }
        if (UpPidFile.read(directory.upFile()).flatMap(UpPidFile::supervisor).isEmpty()) {
            Files.deleteIfExists(directory.upFile());
        }
        return ExitCode.OK;
    }
}
