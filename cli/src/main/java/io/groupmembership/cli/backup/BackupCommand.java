package io.groupmembership.cli.backup;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.StandardOutput;
import io.groupmembership.cli.http.Connector;
import io.groupmembership.cli.http.ServerList;
import io.groupmembership.cli.http.TlsOptions;
import io.groupmembership.cli.kubernetes.KubernetesCluster;
import io.groupmembership.cli.kubernetes.KubernetesOptions;
import io.groupmembership.cli.local.ClusterDirectory;
import io.groupmembership.cli.local.NodeLaunch;
import io.groupmembership.cli.show.DurationText;
import io.groupmembership.cli.show.Json;
import io.groupmembership.cli.show.OutputOption;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.backup.BackupHeader;
import io.groupmembership.protocol.cluster.ClusterFile;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the replicated state of a cluster to a file. */
@Command(
        name = "backup",
        description = "Write the state of a cluster to a file: groups, policies, members, keys and their values.",
        footer = {
            "",
            "The backup has everything that was acknowledged before the command started. It contains all "
                    + "values: keep it safe. gm restore creates a new cluster from it.",
            "With --volume it has only what that node had, and may lack acknowledged writes."
        })
public final class BackupCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Parameters(paramLabel = "FILE", description = "The file to write or verify; - is standard output or input.")
    private Path file = Path.of("");

    @Option(names = "--force", description = "Replace an existing file.")
    private boolean force;

    @Option(
            names = "--keep",
            paramLabel = "N",
            description =
                    "FILE is a directory: add a file that is named after the time, then delete all such backups of"
                            + " this cluster but the newest N.")
    private Optional<Integer> keep = Optional.empty();

    @Option(names = "--verify", description = "Only check the file and describe it; write nothing.")
    private boolean verify;

    @Option(names = "--data", paramLabel = "DIR", description = Invocation.DATA_HELP)
    private Optional<Path> data = Optional.empty();

    @Option(
            names = "--admin",
            paramLabel = "HOST:PORT[,HOST:PORT]",
            description = "The admin ports of the nodes to ask, instead of those of --data.")
    private Optional<String> admin = Optional.empty();

    @Option(
            names = "--server",
            paramLabel = "URL[,URL]",
            description = "The nodes to ask at their port for clients, which also accepts tokens (default GM_SERVER).")
    private Optional<String> server = Optional.empty();

    @Option(
            names = "--volume",
            paramLabel = "DIR",
            description = "Read the data directory of one stopped node, if the cluster has no majority any more.")
    private Optional<Path> volume = Optional.empty();

    @Mixin
    private final OutputOption output = new OutputOption();

    @ArgGroup(validate = false, order = 90, heading = TlsOptions.HEADING)
    private final TlsOptions tls = new TlsOptions();

    @ArgGroup(validate = false, order = 91, heading = "%nOn Kubernetes, with the role groupmembership-backup:%n")
    private final KubernetesOptions kubernetes = new KubernetesOptions();

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "30s",
            converter = DurationText.class,
            description = "How long to wait for silent nodes, or for --volume to be read (default 30s).")
    private Duration timeout = Duration.ofSeconds(30);

    public BackupCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws IOException {
        if (verify) {
            BackupFile.describe(invocation, file, output);
            return ExitCode.OK;
        }
        checkSource();
        Optional<BackupSeries> series = keep.map(count -> new BackupSeries(file, count));
        file = series.map(all -> all.file(Instant.now())).orElse(file);
        if (Files.isDirectory(file)) {
            throw new CliFailure(ExitCode.ERROR, file + " is a directory");
        }
        if (!BackupFile.isStream(file)) {
            checkTarget();
        }
        BackupSource source = source();
        BackupHeader header;
        try {
            header = write(source);
        } catch (FileAlreadyExistsException e) {
            throw targetExists();
        } catch (IOException e) {
            throw new IOException("can't copy the backup to " + file + ": " + CliFailure.describe(e), e);
        }
        if (series.isPresent()) {
            try {
                series.get().prune(file, header.clusterId());
            } catch (IOException e) {
                throw new IOException(
                        "wrote " + file + ", but can't delete older backups: " + CliFailure.describe(e), e);
            }
        }
        String words =
                (BackupFile.isStandardStream(file) ? "written: " : "wrote " + file + ": ") + BackupFile.summary(header);
        // standard output gets only the backup, also under another name, such as /dev/stdout
        (BackupFile.isStream(file) ? invocation.err() : invocation.out())
                .println(
                        output.isJson()
                                ? Json.pretty(new BackupFile.Report(file.toString(), header, source.warnings()))
                                : words);
        if (!output.isJson()) {
            invocation.out().flush();
            source.warnings().forEach(warning -> invocation.printErr("warning: " + warning));
        }
        return ExitCode.OK;
    }

    private BackupHeader write(BackupSource source) throws IOException {
        if (BackupFile.isStandardStream(file)) {
            BackupHeader header = source.copyTo(invocation.out());
            // other commands may ignore a closed pipe, but here it means that the backup is incomplete
            if (invocation.out().checkError()) {
                String reason = invocation.out() instanceof StandardOutput out
                        ? out.error().map(": "::concat).orElse("")
                        : "";
                throw new CliFailure(ExitCode.ERROR, "can't write to standard output" + reason);
            }
            return header;
        }
        if (BackupFile.isStream(file)) {
            try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.WRITE)) {
                return source.copyTo(out);
            }
        }
        // keep a symbolic link, and replace the file it points to
        return source.saveTo(Files.exists(file) ? file.toRealPath() : file, force);
    }

    private void checkSource() {
        boolean local = admin.isPresent() || data.isPresent();
        if (volume.isPresent() && local) {
            throw new CliFailure(ExitCode.USAGE, "--volume: asks no node: omit --admin and --data");
        }
        if (server.isPresent() && (local || volume.isPresent())) {
            throw new CliFailure(ExitCode.USAGE, "--server: omit --admin, --data and --volume");
        }
        if (kubernetes.isGiven() && (local || volume.isPresent() || server.isPresent() || tls.isGiven())) {
            throw new CliFailure(
                    ExitCode.USAGE,
                    "--kubernetes: finds the nodes and their CA by itself: omit --admin, --data, --volume, --server"
                            + " and the options for TLS");
        }
    }

    private void checkTarget() {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS) && !force) {
            throw targetExists();
        }
        Path parent = file.toAbsolutePath().getParent();
        if (parent == null || Files.notExists(parent) || (Files.exists(parent) && !Files.isDirectory(parent))) {
            throw new CliFailure(ExitCode.NOT_FOUND, "the directory of " + file + " does not exist");
        }
    }

    private CliFailure targetExists() {
        return new CliFailure(ExitCode.CONFLICT, file + " exists: choose another name or use --force");
    }

    private BackupSource source() throws IOException {
        if (volume.isPresent()) {
            if (!Files.isDirectory(volume.get())) {
                throw new CliFailure(ExitCode.NOT_FOUND, "--volume: " + volume.get() + " is not a directory");
            }
            if (!Files.isReadable(volume.get())) {
                throw new CliFailure(ExitCode.ERROR, "--volume: you may not read " + volume.get());
            }
            return new VolumeBackup(NodeLaunch.ofHome(invocation.home()), volume.get(), timeout);
        }
        boolean namesCluster = admin.isPresent() || server.isPresent() || data.isPresent() || kubernetes.isGiven();
        Invocation caller = namesCluster ? invocation : invocation.withAgentConnection(tls.hasCredentials());
        Optional<String> given = namesCluster ? admin.or(() -> server) : caller.variable("GM_SERVER");
        if (given.isPresent()) {
            Connector connector = tls.connector(caller, Optional.empty());
            String option = admin.isPresent() ? "--admin" : server.isPresent() ? "--server" : "GM_SERVER";
            return new BackupDownload(connector, ServerList.parse(option, given.get(), connector), timeout);
        }
        Optional<KubernetesCluster> remote =
                data.isPresent() ? Optional.empty() : kubernetes.clusterToBackUp(invocation);
        if (remote.isPresent()) {
            return new BackupDownload(
                    remote.get().connector(), List.of(remote.get().server()), timeout);
        }
        ClusterDirectory directory = new ClusterDirectory(data.orElse(invocation.defaultDataDirectory()));
        ClusterFile cluster = directory
                .read()
                .orElseThrow(() -> new CliFailure(
                        ExitCode.NOT_FOUND,
                        "no cluster in " + directory.path() + ": use --data DIR, --admin HOST:PORT or --kubernetes"));
        Connector connector = tls.connector(invocation, directory.tls().administrator());
        List<URI> nodes = cluster.nodes().stream()
                .map(node -> connector.url(new HostPort(node.host(), node.adminPort())))
                .toList();
        return new BackupDownload(connector, nodes, timeout);
    }
}
