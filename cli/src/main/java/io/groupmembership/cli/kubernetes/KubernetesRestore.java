package io.groupmembership.cli.kubernetes;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.http.ApiErrors;
import io.groupmembership.cli.http.ConnectionProblem;
import io.groupmembership.cli.kubernetes.KubernetesOptions.ObjectName;
import io.groupmembership.cli.show.DurationText;
import io.groupmembership.client.http.Answer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Sends a backup to the first node of a cluster that waits for one. The operator then forms the cluster from it. */
public final class KubernetesRestore {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    private final Kubectl kubectl;
    private final ClusterPoller watch;
    private final Duration timeout;
    private final long deadlineNanos;

    /** @param cluster NAMESPACE/NAME */
    public record Restored(String cluster, String clusterId, long recoveryEpoch, String result) {}

    /**
     * @param cluster the value of {@code --kubernetes}, which names the cluster
     * @param timeout the time allowed for the whole restore
     * @param progress gets a line whenever the progress changes
     */
    public KubernetesRestore(Kubectl kubectl, String cluster, Duration timeout, Consumer<String> progress) {
        this.kubectl = kubectl;
        this.watch = new ClusterPoller(kubectl, ObjectName.parse("--kubernetes", cluster), progress);
        this.timeout = timeout;
        this.deadlineNanos = System.nanoTime() + timeout.toNanos();
    }

    /** Returns when the cluster is ready. */
    public Restored run(Path backup, long recoveryEpoch) throws IOException, InterruptedException {
        ClusterObject waiting = await(KubernetesRestore::waitsForBackup, "nothing was restored");
        upload(waiting, backup, recoveryEpoch);
        watch.markReported(waiting.ready().message());
        ClusterObject ready = await(seen -> seen.ready().status().equals("True"), "the operator continues by itself");
        if (ready.status().recoveryEpoch() != recoveryEpoch) {
            throw new CliFailure(ExitCode.CONFLICT, ready.name() + " was formed without this backup meanwhile");
        }
        return new Restored(
                ready.name(),
                Objects.toString(ready.status().clusterId()),
                recoveryEpoch,
                ready.ready().message());
    }

    /** @throws CliFailure if it never will */
    private static boolean waitsForBackup(ClusterObject seen) {
        if (seen.status().clusterId() != null
                || seen.ready().reason().equals("FoundVolumes")
                || !"Backup".equals(seen.spec().startFrom())) {
            throw new CliFailure(
                    ExitCode.CONFLICT,
                    seen.name() + " does not wait for a backup: a restore needs a new cluster with spec.startFrom:"
                            + " Backup, and without the volumes and Secrets of an earlier one"
                            + " (docs/backup.md, On Kubernetes)");
        }
        return seen.ready().reason().equals("WaitingForBackup");
    }

    private ClusterObject await(Predicate<ClusterObject> wanted, String outcome) throws InterruptedException {
        ClusterObject seen = watch.fetch();
        while (!wanted.test(seen)) {
            watch.report(seen.ready().message());
            if (System.nanoTime() - deadlineNanos >= 0) {
                throw new CliFailure(
                        ExitCode.UNAVAILABLE,
                        "not ready after " + DurationText.of(timeout.toMillis()) + ": " + watch.lastReport() + "; "
                                + outcome);
            }
            seen = watch.poll(deadlineNanos);
        }
        return seen;
    }

    private void upload(ClusterObject cluster, Path backup, long recoveryEpoch) throws IOException {
        String nodeId = cluster.metadata().name() + "-0";
        watch.report("send the backup to " + nodeId);
        try (AdminPort port = AdminPort.open(kubectl, cluster, nodeId)) {
            // a write has no timeout, but fails when the forward ends
            CompletableFuture.delayedExecutor(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
                    .execute(port::close);
            try {
                ApiErrors.requireSuccess(put(port, backup, recoveryEpoch));
            } catch (IOException e) {
                throw new CliFailure(
                        ExitCode.UNAVAILABLE,
                        "the backup was not confirmed by " + nodeId + ": "
                                + port.connector()
                                        .problem(port.server(), e)
                                        .map(ConnectionProblem::message)
                                        .orElse(e.toString())
                                + "; if the cluster still waits, repeat the command");
            }
        }
    }

    private static Answer put(AdminPort port, Path backup, long recoveryEpoch) throws IOException {
        HttpURLConnection connection = port.connector()
                .connect(port.server(), "/v1/backup?recoveryEpoch=" + recoveryEpoch, CONNECT_TIMEOUT, opened -> {
                    opened.setRequestMethod("PUT");
                    opened.setRequestProperty("Content-Type", "application/octet-stream");
                    opened.setDoOutput(true);
                    opened.setFixedLengthStreamingMode(Files.size(backup));
                });
        try (OutputStream out = connection.getOutputStream()) {
            Files.copy(backup, out);
        }
        int status = connection.getResponseCode();
        try (InputStream problem = connection.getErrorStream()) {
            return new Answer(
                    port.server(),
                    status,
                    connection.getHeaderFields(),
                    problem == null ? new byte[0] : problem.readNBytes(1 << 16));
        }
    }
}
