package io.groupmembership.cli.upgrade;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.http.ApiErrors;
import io.groupmembership.cli.http.Connector;
import io.groupmembership.cli.http.ServerList;
import io.groupmembership.cli.kubernetes.AdminPort;
import io.groupmembership.cli.kubernetes.ClusterOption;
import io.groupmembership.cli.local.LocalNodesEditor;
import io.groupmembership.cli.nodes.AdminOptions;
import io.groupmembership.cli.show.DurationText;
import io.groupmembership.cli.show.Json;
import io.groupmembership.cli.show.OutputOption;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.api.CompletedUpgrade;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Raises the format level to the highest that the nodes know. */
@Command(
        name = "complete-upgrade",
        description = "Turn on all features of the release that the nodes run.",
        footer = {
            "",
            "Raises the format level, so that no feature needs all nodes later. This ends the way back to an older "
                    + "release. It changes nothing if a node is older, holds the level, or does not answer.",
            "With --kubernetes, kubectl must be allowed to read the operator's Secret, and to forward a port."
        })
public final class CompleteUpgradeCommand implements Callable<Integer> {

    private final Invocation invocation;

    @Mixin
    private final AdminOptions machines = new AdminOptions();

    @Mixin
    private final ClusterOption kubernetes = new ClusterOption();

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "10s",
            converter = DurationText.class,
            description = "How long to wait for a silent node (default 10s).")
    private Duration timeout = Duration.ofSeconds(10);

    @Mixin
    private final OutputOption output = new OutputOption();

    public CompleteUpgradeCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws IOException {
        CompletedUpgrade done = complete();
        String words = done.formatLevel() == done.previousFormatLevel()
                ? "nothing to do: the format level is already " + done.formatLevel()
                : "the upgrade is complete: the format level rose from " + done.previousFormatLevel() + " to "
                        + done.formatLevel();
        output.print(invocation, done, words);
        return ExitCode.OK;
    }

    private CompletedUpgrade complete() throws IOException {
        boolean here = machines.isGiven();
        if (here && kubernetes.isGiven()) {
            throw new CliFailure(
                    ExitCode.USAGE, "--kubernetes: finds the nodes by itself: omit --admin, --data and TLS options");
        }
        List<String> admin = machines.addresses();
        Optional<String> cluster = here ? Optional.empty() : kubernetes.nameOrDefault(invocation);
        if (cluster.isPresent()) {
            try (AdminPort port = AdminPort.ofAnyNode(kubernetes.kubectl(invocation), cluster.get())) {
                return send(port.connector(), List.of(port.server()));
            }
        }
        if (kubernetes.hasContext()) {
            throw new CliFailure(ExitCode.USAGE, "--kubernetes: is required with --context");
        }
        if (!admin.isEmpty()) {
            Connector connector = machines.connector(invocation);
            return send(connector, ServerList.parse("--admin", String.join(",", admin), connector));
        }
        try (LocalNodesEditor local = LocalNodesEditor.begin(machines.directory(invocation))) {
            Connector connector = machines.connector(invocation);
            return send(connector, local.admins().stream().map(connector::url).toList());
        }
    }

    private CompletedUpgrade send(Connector connector, List<URI> nodes) {
        Answer answer =
                new ApiClient(connector, nodes, timeout).send(Request.write("POST", "/v1/raft/upgrade", new byte[0]));
        if (answer.status() == 404) {
            throw new CliFailure(ExitCode.ERROR, answer.server() + " is not the admin port of a node");
        }
        return Json.read(ApiErrors.requireSuccess(answer).body(), CompletedUpgrade.class);
    }
}
