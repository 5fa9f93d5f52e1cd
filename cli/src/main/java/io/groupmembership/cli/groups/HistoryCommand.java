package io.groupmembership.cli.groups;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.http.ApiErrors;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.http.NamespaceOption;
import io.groupmembership.cli.server.ApiCommand;
import io.groupmembership.cli.show.DurationText;
import io.groupmembership.cli.show.InstantConverter;
import io.groupmembership.cli.show.Json;
import io.groupmembership.cli.show.Table;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.api.Removals;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists who left, or who led, with the times and the reasons. */
@Command(
        name = "history",
        description = "List who left a group or the namespace, or who led a group: when and why, newest first.",
        footer = {"", "gm explain GROUP MEMBER has the evidence."})
public final class HistoryCommand extends ApiCommand {
    @Mixin
    private final NamespaceOption namespace = new NamespaceOption();

    @Parameters(paramLabel = "GROUP", arity = "0..1", description = "Only this group.")
    private Optional<String> group = Optional.empty();

    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = DurationText.class,
            description = "Only the last TIME, such as 1h.")
    private Optional<Duration> since = Optional.empty();

    @Option(names = "--leaders", description = "List who led the group, and why that ended.")
    private boolean leaders;

    @Option(
            names = "--at",
            paramLabel = "TIME",
            converter = InstantConverter.class,
            description = "Show who led at this time: 03:00 or 2026-01-31T03:00 in this machine's zone, or RFC 3339.")
    private Optional<Instant> at = Optional.empty();

    public HistoryCommand(Invocation invocation) {
        super(invocation);
    }

    @Override
    public Integer call() {
        if ((leaders || at.isPresent()) && group.isEmpty()) {
            throw new CliFailure(ExitCode.USAGE, "GROUP is required with " + (leaders ? "--leaders" : "--at"));
        }
        if (at.isPresent() && since.isPresent()) {
            throw new CliFailure(ExitCode.USAGE, "--at can't be combined with --since");
        }
        ApiClient client = servers.client(invocation);
        Optional<GroupClient> groupClient = group.map(name -> new GroupClient(client, namespace.namespace(), name));
        if (at.isPresent()) {
            new LeaderHistory(groupClient.orElseThrow(), invocation, output).showAt(at.get());
        } else if (leaders) {
            new LeaderHistory(groupClient.orElseThrow(), invocation, output)
                    .showSince(since.map(Instant.now()::minus).orElse(Instant.MIN));
        } else {
            showRemovals(client, groupClient);
        }
        return ExitCode.OK;
    }

    private void showRemovals(ApiClient client, Optional<GroupClient> groupClient) {
        Request request = Request.get(
                group.map(name -> ApiPath.removals(namespace.namespace(), name)).orElse(ApiPath.REMOVALS));
        Request limited = since.map(
                        time -> request.query("since", Instant.now().minus(time).toString()))
                .orElse(request);
        byte[] body = ApiErrors.requireSuccess(client.send(limited)).body();
        List<Removals.Removed> removals = Json.read(body, Removals.class).removals().stream()
                .filter(removal -> removal.namespace().equals(namespace.namespace()))
                .toList();
        if (removals.isEmpty()) {
            groupClient.ifPresent(GroupClient::requireExists);
        } else {
            groupClient
                    .filter(GroupClient::isMissing)
                    .ifPresent(deleted -> invocation.printErr(deleted.missingMessage() + " any more"));
        }
        if (output.isJson()) {
            invocation.print(Json.pretty(new Removals(removals)));
        } else if (removals.isEmpty()) {
            invocation.printErr("nobody left");
        } else {
            table(removals).print(invocation.out());
        }
    }

    private static Table table(List<Removals.Removed> removals) {
        Table table = new Table("REMOVED AT", "GROUP", "MEMBER", "INCARNATION", "REASON", "WHY");
        removals.forEach(removal -> table.row(
                removal.removedAt(),
                removal.group(),
                removal.memberId(),
                removal.incarnation(),
                removal.reason(),
                removal.why()));
        return table;
    }
}
