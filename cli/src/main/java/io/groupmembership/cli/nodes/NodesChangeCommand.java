package io.groupmembership.cli.nodes;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.TlsOptions;
import io.groupmembership.cli.local.LocalNodesEditor;
import io.groupmembership.cli.show.DurationText;
import io.groupmembership.cli.show.Json;
import io.groupmembership.cli.show.OutputOption.OutputFormat;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.Names;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The base of the commands that change a cluster's nodes. It runs the change, and prints each step and the result. */
abstract class NodesChangeCommand implements Callable<Integer> {
    private final Invocation invocation;
    private final ChangePlan.Change change;

    @Parameters(paramLabel = "NODE", description = "The node's id, such as node-4.")
    private String nodeId = "";

    @Mixin
    private final AdminOptions adminOptions = new AdminOptions();

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "60s",
            converter = DurationText.class,
            description = "Time limit of the command (default 60s). Run it again to continue.")
    private Duration timeout = Duration.ofSeconds(60);

    @Option(
            names = {"-o", "--output"},
            paramLabel = "table|json",
            description = "The output format.")
    private OutputFormat output = OutputFormat.table;

    NodesChangeCommand(Invocation invocation, ChangePlan.Change change) {
        this.invocation = invocation;
        this.change = change;
    }

    /** Returns the admin port of the joining process, if the command line names one. */
    Optional<String> newNodeAddress() {
        return Optional.empty();
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Optional<String> at = newNodeAddress();
        Names.memberIdProblem(nodeId).ifPresent(phrase -> {
            throw new CliFailure(ExitCode.USAGE, "NODE '" + nodeId + "' " + phrase);
        });
        Optional<HostPort> address = at.map(text -> address("--at", text));
        List<String> admin = adminOptions.addresses();
        if (!admin.isEmpty()) {
            if (change == ChangePlan.Change.ADD && at.isEmpty()) {
                throw new CliFailure(
                        ExitCode.USAGE,
                        "--at HOST:PORT is required: the admin port of the process that waits to be formed as "
                                + nodeId);
            }
            List<HostPort> nodes =
                    admin.stream().map(text -> address("--admin", text)).toList();
            return run(new NodeHosting.Remote(nodes), address);
        }
        try (LocalNodesEditor local = LocalNodesEditor.begin(adminOptions.directory(invocation))) {
            return run(new LocalHosting(local, change == ChangePlan.Change.ADD && at.isEmpty()), address);
        }
    }

    static HostPort address(String option, String text) {
        try {
            return HostPort.parse(TlsOptions.withoutHttp(text));
        } catch (IllegalArgumentException e) {
            throw new CliFailure(ExitCode.USAGE, option + " '" + text + "': " + e.getMessage());
        }
    }

    private int run(NodeHosting hosting, Optional<HostPort> at) throws IOException, InterruptedException {
        AdminApi api = new AdminApi(adminOptions.connector(invocation));
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        if (change == ChangePlan.Change.ADD && hosting instanceof NodeHosting.Remote(List<HostPort> nodes)) {
            // the user may have just restarted the first node to give it a public address
            NodeStart.awaitAny(invocation, api, nodes.stream().map(api::url).toList(), timeout);
        }
        boolean json = output == OutputFormat.json;
        ChangeExecutor run = new ChangeExecutor(
                api, change, nodeId, hosting, new ChangeObserver(api, hosting, nodeId, at), timeout, step -> {
                    if (!json) {
                        invocation.print("  " + step.step() + String.format(Locale.ROOT, " (%.1f s)", step.seconds()));
                        invocation.out().flush();
                    }
                });
        ChangeExecutor.Outcome outcome = run.run(deadlineNanos);
        invocation.print(json ? Json.pretty(outcome) : outcome.result());
        return ExitCode.OK;
    }
}
