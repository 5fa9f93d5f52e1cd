package io.groupmembership.cli.backup;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.kubernetes.ClusterOption;
import io.groupmembership.cli.kubernetes.KubernetesRestore;
import io.groupmembership.cli.local.RestoredDirectory;
import io.groupmembership.cli.show.DurationText;
import io.groupmembership.cli.show.Json;
import io.groupmembership.cli.show.OutputOption;
import io.groupmembership.cli.show.Plural;
import io.groupmembership.cli.show.ShellWord;
import io.groupmembership.cli.show.Table;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.backup.BackupHeader;
import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.protocol.cluster.RestoreClock;
import io.groupmembership.protocol.cluster.VolumeIdentity;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates the directory of a new cluster from a backup, or sends the backup to a new cluster on Kubernetes. */
@Command(
        name = "restore",
        description = "Create a new cluster from a backup, for gm up, for several machines or on Kubernetes.",
        footer = {
            "",
            "The new cluster has its own id, a later recovery epoch, and no members: they join again.",
            "The original cluster is not touched. Stop it before its clients connect to the new one.",
            "Instead of --data, --kubernetes names a new cluster with spec.startFrom: Backup.",
            "kubectl must be allowed to read its Secrets, and to forward ports."
        })
public final class RestoreCommand implements Callable<Integer> {
    /**
     * The highest epoch of a restore. With later epochs, incarnations would exceed 2^53, which not every JSON reader
     * can hold.
     */
    private static final long MAX_RECOVERY_EPOCH = (1 << 13) - 1;

    private final Invocation invocation;

    @Parameters(paramLabel = "FILE", description = "A file that gm backup wrote; - is standard input.")
    private Path file = Path.of("");

    @Option(
            names = {"--data", "--dir"},
            paramLabel = "DIR",
            description = "The directory of the new cluster. It must be empty or must not exist.")
    private Optional<Path> data = Optional.empty();

    @Option(
            names = "--node",
            paramLabel = "NODE=HOST[:PORT]",
            split = ",",
            description = "A node that gm up does not run, with its GM_HOST and GM_BASE_PORT (default 7700); name all."
                    + " DIR then gets a data directory for each.")
    private List<String> addresses = new ArrayList<>();

    @Option(names = "--nodes", paramLabel = "1|3|5", description = "Size of the new cluster (default 3).")
    private Optional<Integer> nodes = Optional.empty();

    @Option(
            names = "--base-port",
            paramLabel = "PORT",
            description = "The port below the first node's (default 7700: the API is at 7701, 7702, 7703).")
    private Optional<Integer> basePort = Optional.empty();

    @Option(names = "--fast", description = "As for gm up. Required if the original cluster was created with it.")
    private boolean fast;

    @Option(
            names = "--recovery-epoch",
            paramLabel = "N",
            description =
                    "The lowest recovery epoch of the new cluster. It is also above the backup's, and at least the"
                            + " number of days since 2026.")
    private Optional<Long> recoveryEpoch = Optional.empty();

    @Mixin
    private final ClusterOption kubernetes = new ClusterOption();

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "5m",
            converter = DurationText.class,
            description = "How long to wait until the cluster on Kubernetes is ready (default 5m).")
    private Duration timeout = Duration.ofMinutes(5);

    @Option(names = "--check", description = "Only check the file and describe it; create nothing.")
    private boolean check;

    @Mixin
    private final OutputOption output = new OutputOption();

    record Report(String clusterName, String clusterId, long recoveryEpoch, String directory, List<Node> nodes) {}

    /** @param address the node's host, and the first of its ports */
    record Node(String nodeId, String address, String directory) {}

    public RestoreCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (check) {
            BackupFile.describe(invocation, file, output);
            return ExitCode.OK;
        }
        Target target = kubernetes.name().map(this::onKubernetes).orElseGet(this::inDirectory);
        if (!BackupFile.isStream(file)) {
            return restore(file, BackupFile.verify(invocation, file), target);
        }
        // each node gets a copy, but a stream can be read only once
        Path kept = Files.createTempFile("gm-restore", ".gmbackup");
        try (InputStream in = BackupFile.open(invocation, file);
                OutputStream out = new BufferedOutputStream(Files.newOutputStream(kept))) {
            return restore(kept, BackupFile.verify(in, file, out), target);
        } finally {
            Files.deleteIfExists(kept);
        }
    }

    /** Where the new cluster is created. */
    private interface Target {
        void restore(Path backup, BackupHeader header, long epoch) throws IOException, InterruptedException;
    }

    private Target inDirectory() {
        if (kubernetes.hasContext()) {
            throw new CliFailure(ExitCode.USAGE, "--kubernetes: is required with --context");
        }
        Path directory = data.orElseThrow(() -> new CliFailure(
                ExitCode.USAGE, "--data DIR is required: the directory of the new cluster; or use --kubernetes"));
        if (!addresses.isEmpty() && isForGmUp()) {
            throw new CliFailure(ExitCode.USAGE, "--node: omit --nodes, --base-port and --fast, which are for gm up");
        }
        List<ClusterFile.Node> founders = NodeAddresses.parse(addresses);
        return (backup, header, epoch) -> makeDirectory(backup, header, epoch, directory, founders);
    }

    private boolean isForGmUp() {
        return nodes.isPresent() || basePort.isPresent() || fast;
    }

    private Target onKubernetes(String cluster) {
        if (data.isPresent() || !addresses.isEmpty() || isForGmUp()) {
            throw new CliFailure(
                    ExitCode.USAGE,
                    "--kubernetes: the cluster's spec has the settings: omit --data, --node, --nodes, --base-port and --fast");
        }
        return (backup, _, epoch) -> {
            KubernetesRestore.Restored restored = new KubernetesRestore(
                            kubernetes.kubectl(invocation), cluster, timeout, line -> invocation.printErr("  " + line))
                    .run(backup, epoch);
            output.print(
                    invocation,
                    restored,
                    "restored cluster " + restored.cluster() + " (" + restored.clusterId() + "), recovery epoch "
                            + epoch + ": " + restored.result());
        };
    }

    private int restore(Path backup, BackupHeader header, Target target) throws IOException, InterruptedException {
        long epoch = recoveryEpoch.orElse(header.recoveryEpoch() + 1);
        if (epoch <= header.recoveryEpoch() || epoch > MAX_RECOVERY_EPOCH) {
            throw new CliFailure(
                    ExitCode.USAGE,
                    "--recovery-epoch must be " + (header.recoveryEpoch() + 1) + " to " + MAX_RECOVERY_EPOCH + ", not "
                            + epoch);
        }
        target.restore(backup, header, Math.max(epoch, RestoreClock.epoch(System.currentTimeMillis())));
        return ExitCode.OK;
    }

    /** @param founders empty for a cluster of gm up */
    private void makeDirectory(
            Path backup, BackupHeader header, long epoch, Path directory, List<ClusterFile.Node> founders)
            throws IOException {
        VolumeIdentity.Restored restored =
                new VolumeIdentity.Restored(header.snapshotSha256(), epoch, System.currentTimeMillis());
        RestoredDirectory target = new RestoredDirectory(directory);
        ClusterFile cluster = founders.isEmpty()
                ? target.createCluster(header.clusterName(), restored, backup, nodes, basePort, fast)
                : target.createVolumes(header.clusterName(), restored, backup, founders);
        print(new Report(
                cluster.name(),
                cluster.clusterId(),
                epoch,
                directory.toString(),
                cluster.nodes().stream()
                        .map(node -> new Node(
                                node.nodeId(),
                                new HostPort(node.host(), node.httpPort()).toString(),
                                directory.resolve(node.nodeId()).toString()))
                        .toList()));
    }

    private void print(Report report) {
        PrintStream out = invocation.out();
        String created = "created cluster " + report.clusterName() + " (" + report.clusterId() + "), "
                + Plural.of(report.nodes().size(), "node") + ", recovery epoch " + report.recoveryEpoch()
                + ", in directory " + report.directory();
        if (output.isJson()) {
            out.println(Json.pretty(report));
        } else if (addresses.isEmpty()) {
            out.println(created + ". Start it with: gm up --data " + ShellWord.of(report.directory())
                    + " (add --tls --access policy to protect it)");
        } else {
            out.println(created);
            Table table = new Table("NODE", "ADDRESS", "DATA DIRECTORY");
            report.nodes().forEach(node -> table.row(node.nodeId(), node.address(), node.directory()));
            table.print(out);
            out.println("Move each directory to its machine, and start the nodes. Never use a directory twice.");
        }
    }
}
