package io.groupmembership.cli.backup;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.local.NodeLaunch;
import io.groupmembership.cli.show.DurationText;
import io.groupmembership.protocol.backup.BackupHeader;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.PushbackInputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Gets a backup from the volume of a stopped node. Only the node's program can read a volume, so this runs it. */
final class VolumeBackup extends BackupSource {
    private static final String NODE_MESSAGE_PREFIX = "gm-node: ";

    private final NodeLaunch launch;
    private final Path volume;
    private final Duration timeout;
    private final List<String> warnings = new ArrayList<>(List.of(
            "a backup of one volume may lack acknowledged writes that only other nodes had, and may have writes that"
                    + " were never acknowledged"));

    /** @param timeout the time allowed for reading the volume */
    VolumeBackup(NodeLaunch launch, Path volume, Duration timeout) {
        this.launch = launch;
        this.volume = volume;
        this.timeout = timeout;
    }

    @Override
    List<String> warnings() {
        return List.copyOf(warnings);
    }

    @Override
    BackupHeader fetch(Reader reader) throws IOException {
        // Java itself must print nothing to standard output, where the backup goes
        Process node = new ProcessBuilder(
                        launch.java().toString(),
                        "-Xlog:disable",
                        "-XX:+DisplayVMOutputToStderr",
                        // the node is stopped, so its state may take what the node had
                        "-XX:MaxRAMPercentage=75",
                        "-jar",
                        launch.nodeJar().toString(),
                        "backup",
                        volume.toString())
                .start();
        try {
            CompletableFuture<List<String>> errorLines = CompletableFuture.supplyAsync(
                    () -> node.errorReader().lines().toList(), Thread::startVirtualThread);
            PushbackInputStream backup = new PushbackInputStream(node.getInputStream());
            FutureTask<Integer> firstByte = new FutureTask<>(backup::read);
            Thread.startVirtualThread(firstByte);
            int first = await(firstByte);
            if (first < 0) {
                throw failure(await(errorLines));
            }
            backup.unread(first);
            BackupHeader header = reader.read(backup);
            warnings.addAll(nodeMessages(await(errorLines)));
            return header;
        } finally {
            node.destroyForcibly();
        }
    }

    private <T> T await(Future<T> result) throws IOException {
        try {
            return result.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new CliFailure(
                    ExitCode.UNAVAILABLE,
                    volume + " was not read within " + DurationText.of(timeout.toMillis())
                            + ": use a longer --timeout");
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    private CliFailure failure(List<String> errorLines) {
        return new CliFailure(
                ExitCode.ERROR,
                nodeMessages(errorLines).stream()
                        .findFirst()
                        .orElse(volume + " can't be read: "
                                + (errorLines.isEmpty() ? "Java has ended" : errorLines.getFirst())));
    }

    private static List<String> nodeMessages(List<String> errorLines) {
        return errorLines.stream()
                .filter(line -> line.startsWith(NODE_MESSAGE_PREFIX))
                .map(line -> line.substring(NODE_MESSAGE_PREFIX.length()))
                .toList();
    }
}
