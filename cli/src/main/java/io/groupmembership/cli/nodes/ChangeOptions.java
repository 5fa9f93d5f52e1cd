package io.groupmembership.cli.nodes;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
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
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options of all commands that change the nodes; runs them and shows the result. */
final class ChangeOptions {
    @Parameters(paramLabel = "NODE", description = "The node's id, such as node-4.")
    private String nodeId = "";

    @Mixin
    private final AdminOptions machines = new AdminOptions();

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

    /**
     * Runs a change; returns the exit status.
     *
     * @param at the admin port of the joining process, if given
     */
    int run(Invocation invocation, ChangePlan.Change change, Optional<String> at)
            throws IOException, InterruptedException {
        Names.memberIdProblem(nodeId).ifPresent(phrase -> {
            throw new CliFailure(ExitCode.USAGE, "NODE '" + nodeId + "' " + phrase);
        });
        Optional<HostPort> address = at.map(text -> address("--at", text));
        List<String> admin = machines.addresses();
        if (!admin.isEmpty()) {
            if (change == ChangePlan.Change.ADD && at.isEmpty()) {
                throw new CliFailure(
                        ExitCode.USAGE,
                        "--at HOST:PORT is required: the admin port of the process that waits to be formed as "
                                + nodeId);
            }
            List<HostPort> nodes =
                    admin.stream().map(text -> address("--admin", text)).toList();
            AdminApi api = new AdminApi(machines.connector(invocation));
            return run(invocation, api, change, new NodeHosting.Remote(nodes), address);
        }
        try (LocalNodesEditor local = LocalNodesEditor.begin(machines.directory(invocation))) {
            AdminApi api = new AdminApi(machines.connector(invocation));
            return run(
                    invocation,
                    api,
                    change,
                    new LocalHosting(local, change == ChangePlan.Change.ADD && at.isEmpty()),
                    address);
        }
    }

    static HostPort address(String option, String text) {
        try {
            return HostPort.parse(text);
        } catch (IllegalArgumentException e) {
            throw new CliFailure(ExitCode.USAGE, option + " '" + text + "': " + e.getMessage());
        }
    }

    private int run(
            Invocation invocation, AdminApi api, ChangePlan.Change change, NodeHosting hosting, Optional<HostPort> at)
            throws IOException, InterruptedException {
        boolean json = output == OutputFormat.json;
        ChangeExecutor run = new ChangeExecutor(
                api, change, nodeId, hosting, new ChangeObserver(api, hosting, nodeId, at), timeout, step -> {
                    if (!json) {
                        invocation
                                .out()
                                .println("  " + step.step() + String.format(Locale.ROOT, " (%.1f s)", step.seconds()));
                        invocation.out().flush();
                    }
                });
        ChangeExecutor.Outcome outcome = run.run();
        invocation.out().println(json ? Json.pretty(outcome) : outcome.result());
        return ExitCode.OK;
    }
}
