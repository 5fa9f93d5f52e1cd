package io.groupmembership.cli.up;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.local.ClusterDirectory;
import io.groupmembership.cli.local.LocalCluster;
import io.groupmembership.cli.local.LocalPorts;
import io.groupmembership.cli.local.NodeLaunch;
import io.groupmembership.cli.local.PortCheck;
import io.groupmembership.cli.local.RestoredDirectory;
import io.groupmembership.cli.local.SecurityOptionRules;
import io.groupmembership.cli.local.SecurityOptions;
import io.groupmembership.cli.local.TimingProfile;
import io.groupmembership.cli.local.UpPidFile;
import io.groupmembership.cli.local.UpPlan;
import io.groupmembership.cli.show.DurationText;
import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.protocol.files.PrivateDirectory;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Starts the cluster of a directory, or creates one there first. */
@Command(
        name = "up",
        description = "Start a cluster on this machine; Ctrl-C stops it, its state is kept.",
        footer = {"", "Run it again with the same --data to continue with the same cluster and its state."})
public final class UpCommand implements Callable<Integer> {
    private static final String JAVA_OPTIONS = "GM_NODE_JAVA_OPTIONS";

    /**
     * Limits the nodes to Java's first compiler. All nodes share this machine, and each would compile the same code a
     * second time. They would be ready later, and half as fast in the first minutes.
     */
    private static final String FIRST_COMPILER = "-XX:TieredStopAtLevel=1";

    private final Invocation invocation;

    @Option(names = "--nodes", paramLabel = "1|3|5", description = "Size of a new cluster (default 3).")
    private Optional<Integer> nodes = Optional.empty();

    @Option(names = "--data", paramLabel = "DIR", description = Invocation.DATA_HELP)
    private Optional<Path> data = Optional.empty();

    @Option(
            names = "--base-port",
            paramLabel = "PORT",
            description = "The port below the first node's, for a new cluster (default 7700: the API is at"
                    + " 7701, 7702, 7703).")
    private Optional<Integer> basePort = Optional.empty();

    @Option(
            names = "--fast",
            description = "For a new cluster: its nodes detect each other's failure within 1 s. Short policies do not"
                    + " need this. Later starts keep this.")
    private boolean fast;

    @Option(
            names = "--tls",
            description = "Nodes use TLS only, with certificates created in DIR/tls. Later starts keep this.")
    private boolean tls;

    @Option(names = "--no-tls", description = "Return to plain text, after you have moved the certificates away.")
    private boolean noTls;

    @Option(
            names = "--access",
            paramLabel = "open|certificate|policy",
            description = "With policy, which requires TLS, callers may only do what DIR/policy.yaml allows: at first"
                    + " everything for administrators, nothing for others. Otherwise TLS requires a certificate,"
                    + " unless this is open. Later starts keep this.")
    private Optional<SecurityOptionRules.Access> access = Optional.empty();

    @Option(names = "--detach", description = "Return when the cluster is ready; gm down stops it.")
    private boolean detach;

    @Option(
            names = "--ready-timeout",
            paramLabel = "TIME",
            defaultValue = "60s",
            converter = DurationText.class,
            description = "How long to wait for the nodes (default 60s).")
    private Duration readyTimeout = Duration.ofSeconds(60);

    /** Marks the process that {@code --detach} starts in the background. */
    @Option(names = "--detached", hidden = true)
    private boolean detached;

    public UpCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        ClusterDirectory directory = new ClusterDirectory(data.orElse(invocation.defaultDataDirectory()));
        SecurityOptions options = SecurityOptionRules.decide(
                directory,
                directory.savedOptions(),
                directory.impliedOptions(),
                new SecurityOptionRules.Requested(tls(), access));
        NodeLaunch launch =
                NodeLaunch.ofHome(invocation.home()).with(FIRST_COMPILER).with(javaOptions());
        refuseIfRunning(directory);
        new RestoredDirectory(directory.path()).refuseIfUnfinished();
        UpPlan plan = UpPlan.decide(directory.read(), directory.timing(), nodes, basePort, fast);
        List<ClusterFile.Node> places = plan.nodesToRun(directory);
        if (!plan.isNew()) {
            directory.refuseLostIdentities(plan.cluster());
        }
        new OrphanedNodes(directory, invocation.out()).stop();
        List<LocalPorts.Use> taken = PortCheck.taken(places);
        if (!taken.isEmpty()) {
            throw new CliFailure(ExitCode.ERROR, PortCheck.message(taken, plan.isNew()));
        }
        UsageHints nextSteps = new UsageHints(directory, invocation.defaultDataDirectory(), invocation.command());
        PrivateDirectory.create(directory.path());
        if (detach) {
            return new DetachedUp(invocation, directory, nextSteps, readyTimeout).run(options(plan));
        }
        try (FileChannel lockFile =
                        FileChannel.open(directory.lockFile(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock lock = lockFile.tryLock()) {
            if (lock == null) {
                throw alreadyRunning(directory);
            }
            directory.saveOptions(options);
            if (plan.isNew()) {
                directory.create(plan.cluster(), plan.timing());
            } else if (!Files.exists(directory.secretsFile())) {
                invocation.print(directory.secretsFile() + " is missing, so new secrets are created: all members are"
                        + " removed, and their agents join again");
            }
            LocalCluster cluster = LocalCluster.open(directory.path(), launch);
            return new ForegroundUp(cluster, invocation.out(), nextSteps, detached).run(readyTimeout);
        }
    }

    private List<String> javaOptions() {
        return invocation
                .variable(JAVA_OPTIONS)
                .map(options -> List.of(options.strip().split("\\s+")))
                .orElse(List.of());
    }

    private Optional<Boolean> tls() {
        if (tls && noTls) {
            throw new CliFailure(ExitCode.USAGE, "--tls and --no-tls: use only one of them");
        }
        return tls || noTls ? Optional.of(tls) : Optional.empty();
    }

    private void refuseIfRunning(ClusterDirectory directory) {
        if (UpPidFile.read(directory.upFile()).flatMap(UpPidFile::supervisor).isPresent()) {
            throw alreadyRunning(directory);
        }
    }

    private static CliFailure alreadyRunning(ClusterDirectory directory) {
        String process = UpPidFile.read(directory.upFile())
                .map(up -> " as process " + up.pid())
                .orElse("");
        return new CliFailure(
                ExitCode.ERROR,
                "the cluster in " + directory.path() + " is already running" + process
                        + ": gm status shows it, gm down stops it");
    }

    private List<String> options(UpPlan plan) {
        List<ClusterFile.Node> founders = plan.cluster().nodes();
        List<String> options = new ArrayList<>(List.of(
                "--nodes",
                String.valueOf(founders.size()),
                "--base-port",
                String.valueOf(founders.getFirst().httpPort() - 1)));
        if (plan.timing() == TimingProfile.FAST) {
            options.add("--fast");
        }
        tls().ifPresent(on -> options.add(on ? "--tls" : "--no-tls"));
        access.ifPresent(chosen -> options.addAll(List.of("--access", chosen.name())));
        return options;
    }
}
