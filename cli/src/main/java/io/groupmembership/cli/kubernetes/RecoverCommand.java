package io.groupmembership.cli.kubernetes;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.TlsOptions;
import io.groupmembership.cli.kubernetes.ClusterObject.Node;
import io.groupmembership.cli.kubernetes.ClusterObject.Survivor;
import io.groupmembership.cli.kubernetes.KubernetesOptions.ObjectName;
import io.groupmembership.cli.nodes.AdminRecovery;
import io.groupmembership.cli.show.DurationText;
import io.groupmembership.cli.show.OutputOption;
import io.groupmembership.cli.show.Table;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Recovers a cluster from one node after most of its volumes are lost. */
@Command(
        name = "recover",
        description = "Recover a cluster from one node after most of its volumes are lost.",
        footer = {
            "",
            "Shows what each node has, asks for confirmation, and waits until the cluster is ready. Data that only "
                    + "the lost nodes had is lost for good. On Kubernetes, it needs kubectl, and permission to change the "
                    + "GroupMembershipCluster. Elsewhere, use --admin and --destroyed."
        })
public final class RecoverCommand implements Callable<Integer> {
    /** Orders nodes by how up to date their logs are. The more up-to-date log has everything that the other one has. */
    private static final Comparator<Node> BY_LOG = Comparator.<Node>comparingLong(
                    node -> node.survivor().lastLogTerm())
            .thenComparingLong(node -> node.survivor().lastLogIndex());

    private final Invocation invocation;

    @Parameters(
            paramLabel = "NODE",
            arity = "0..1",
            description = "The node to recover from, such as demo-0 (default: the one with the most up-to-date log).")
    private Optional<String> survivor = Optional.empty();

    @Mixin
    private final ClusterOption kubernetes = new ClusterOption();

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAMESPACE",
            description = "The cluster's namespace (default: that of the kubeconfig).")
    private Optional<String> namespace = Optional.empty();

    @Option(
            names = "--admin",
            paramLabel = "HOST:PORT",
            description = "Outside Kubernetes: the admin port of the node to recover from.")
    private Optional<String> admin = Optional.empty();

    @Option(
            names = "--destroyed",
            paramLabel = "NODE",
            split = ",",
            description = "With --admin: every other node. None of them may ever start with its data again.")
    private List<String> destroyed = new ArrayList<>();

    @ArgGroup(validate = false, order = 90, heading = TlsOptions.HEADING)
    private final TlsOptions tls = new TlsOptions();

    @Mixin
    private final OutputOption output = new OutputOption();

    @Option(names = "--yes", description = "Don't ask for confirmation. Requires NODE.")
    private boolean yes;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "5m",
            converter = DurationText.class,
            description = "How long to wait until the cluster is ready (default 5m).")
    private Duration timeout = Duration.ofMinutes(5);

    public RecoverCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (yes && survivor.isEmpty()) {
            throw new CliFailure(ExitCode.USAGE, "--yes: requires a node: gm recover NODE --yes");
        }
        Recovered recovered = admin.isPresent() ? throughAdminPort(admin.get()) : onKubernetes();
        output.print(
                invocation,
                recovered,
                recovered.cluster() + " was recovered from " + recovered.survivor() + ": " + recovered.result());
        return ExitCode.OK;
    }

    record Recovered(String cluster, String survivor, long recoveryEpoch, String result) {}

    /** Returns the stream for progress messages. With JSON, standard output is reserved for the result. */
    private PrintStream progressStream() {
        return output.isJson() ? invocation.err() : invocation.out();
    }

    private void printProgress(String line) {
        progressStream().println("  " + line);
        progressStream().flush();
    }

    private Recovered throughAdminPort(String address) throws IOException, InterruptedException {
        if (kubernetes.isGiven() || namespace.isPresent()) {
            throw new CliFailure(
                    ExitCode.USAGE,
                    "--admin: is for nodes outside Kubernetes: omit --kubernetes, --namespace and --context");
        }
        AdminRecovery recovery = AdminRecovery.observe(
                tls.adminConnector(invocation, "--admin", List.of(address)), TlsOptions.withoutHttp(address));
        String nodeId = recovery.survivor().nodeId();
        String name = Objects.toString(recovery.survivor().clusterName(), "the cluster");
        recovery.table().print(progressStream());
        recovery.check(survivor, destroyed);
        if (!yes && !recovery.hasBegun()) {
            confirm(name + " from " + nodeId);
            recovery = recovery.recheck(destroyed);
        }
        long epoch = recovery.run(timeout, this::printProgress);
        return new Recovered(name, nodeId, epoch, "it is the only node; add empty ones with gm nodes add");
    }

    private Recovered onKubernetes() throws IOException, InterruptedException {
        if (!destroyed.isEmpty() || tls.isGiven()) {
            throw new CliFailure(
                    ExitCode.USAGE,
                    "--admin: is required with " + (destroyed.isEmpty() ? "TLS options" : "--destroyed"));
        }
        ClusterPoller poller = new ClusterPoller(kubernetes.kubectl(invocation), clusterName(), this::printProgress);
        ClusterObject seen = poller.fetch();
        List<Node> nodes = seen.status().nodes();
        Node best = nodes.stream()
                .max(BY_LOG)
                .filter(node -> !node.survivor().equals(Survivor.NONE))
                .orElseThrow(() -> new CliFailure(
                        ExitCode.ERROR,
                        "there is nothing to recover from: " + seen.ready().message()));
        Node chosen = survivor.map(name -> find(name, nodes)).orElse(best);
        table(nodes, best).print(progressStream());
        String refusal = chosen.survivor().refusal();
        if (refusal != null) {
            throw new CliFailure(ExitCode.ERROR, "can't recover from " + chosen.nodeId() + ": " + refusal);
        }
        if (!yes) {
            confirm(seen.name() + " from " + chosen.nodeId()
                    + (BY_LOG.compare(chosen, best) < 0 ? "" : ", whose log is the most up to date"));
        }
        ClusterObject recovered = new ForcedRecovery(poller).run(seen, chosen.nodeId(), timeout);
        return new Recovered(
                seen.name(),
                chosen.nodeId(),
                recovered.status().recoveryEpoch(),
                recovered.ready().message());
    }

    private ObjectName clusterName() {
        String text = kubernetes
                .nameOrDefault(invocation)
                .orElseThrow(() -> new CliFailure(
                        ExitCode.USAGE, "--kubernetes: is required, or --admin for a cluster outside Kubernetes"));
        ObjectName named = ObjectName.parse("--kubernetes", text);
        if (namespace.isEmpty()) {
            return named;
        }
        if (named.namespace().isPresent()) {
            throw new CliFailure(ExitCode.USAGE, "--namespace: omit it, because " + text + " includes one");
        }
        return ObjectName.parse("--namespace", namespace.get() + "/" + named.name());
    }

    private static Node find(String name, List<Node> nodes) {
        return nodes.stream()
                .filter(node -> node.nodeId().equals(name))
                .findFirst()
                .orElseThrow(() -> new CliFailure(
                        ExitCode.USAGE,
                        "NODE '" + name + "': the cluster has "
                                + nodes.stream().map(Node::nodeId).collect(Collectors.joining(", "))));
    }

    private static Table table(List<Node> nodes, Node best) {
        Table table = new Table(
                "NODE", "STATE", "LOG TERM", "LOG INDEX", "GROUPS", "MEMBERS", "KEYS", "LOST IF IT IS THE SURVIVOR");
        for (Node node : nodes) {
            Survivor has = node.survivor();
            if (has.equals(Survivor.NONE)) {
                table.row(node.nodeId(), node.role() == null ? "no answer" : "empty", "", "", "", "", "", "everything");
                continue;
            }
            table.row(
                    node.nodeId(),
                    "has data",
                    has.lastLogTerm(),
                    has.lastLogIndex(),
                    Objects.toString(has.groups(), ""),
                    Objects.toString(has.members(), ""),
                    Objects.toString(has.keys(), ""),
                    "what only the lost nodes had"
                            + (BY_LOG.compare(node, best) < 0 ? ", and what only " + best.nodeId() + " has" : ""));
        }
        return table;
    }

    private void confirm(String what) throws IOException {
        invocation.confirm("Recover " + what + "? Data that it lacks is lost for good.");
    }
}
