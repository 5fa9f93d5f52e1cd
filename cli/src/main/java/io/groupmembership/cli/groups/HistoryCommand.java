package io.groupmembership.cli.groups;

import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.http.NamespaceOption;
import io.groupmembership.cli.http.Refusal;
import io.groupmembership.cli.server.ServerOptions;
import io.groupmembership.cli.show.DurationText;
import io.groupmembership.cli.show.Json;
import io.groupmembership.cli.show.OutputOption;
import io.groupmembership.cli.show.Table;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.api.Removals;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists who left, when and why. */
@Command(
        name = "history",
        description = "List who left a group, or any group of the namespace: when and why, newest first.",
        footer = {"", "gm explain GROUP MEMBER has the evidence."})
public final class HistoryCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Mixin
    private final ServerOptions servers = new ServerOptions();

    @Mixin
    private final NamespaceOption namespace = new NamespaceOption();

    @Mixin
    private final OutputOption output = new OutputOption();

    @Parameters(paramLabel = "GROUP", arity = "0..1", description = "Only this group.")
    private Optional<String> group = Optional.empty();

    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = DurationText.class,
            description = "Only removals in the last TIME, such as 1h.")
    private Optional<Duration> since = Optional.empty();

    public HistoryCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() {
        Request request = Request.get(
                group.map(name -> ApiPath.removals(namespace.namespace(), name)).orElse(ApiPath.REMOVALS));
        Request limited = since.map(
                        time -> request.query("since", Instant.now().minus(time).toString()))
                .orElse(request);
        byte[] body = Refusal.orAnswer(servers.client(invocation).send(limited)).body();
        List<Removals.Removed> removals = Json.read(body, Removals.class).removals().stream()
                .filter(removal -> removal.namespace().equals(namespace.namespace()))
                .toList();
        if (output.isJson()) {
            invocation.out().println(Json.pretty(new Removals(removals)));
        } else if (removals.isEmpty()) {
            invocation.err().println("nobody left");
        } else {
            table(removals).print(invocation.out());
        }
        return ExitCode.OK;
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
