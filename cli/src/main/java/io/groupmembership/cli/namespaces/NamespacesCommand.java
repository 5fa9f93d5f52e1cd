package io.groupmembership.cli.namespaces;

import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.http.ApiErrors;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.server.ApiCommand;
import io.groupmembership.cli.show.Json;
import io.groupmembership.cli.show.Table;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.NamespaceLimit;
import io.groupmembership.protocol.api.Namespaces;
import io.groupmembership.protocol.api.Namespaces.Usage;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Lists the namespaces that have data. */
@Command(
        name = "namespaces",
        description = "Show how much each namespace uses.",
        footer = {"", "After a slash follows the namespace's limit, if it has one: see gm limits."})
public final class NamespacesCommand extends ApiCommand {
    private NamespacesCommand(Invocation invocation) {
        super(invocation);
    }

    /** The command with its subcommand. */
    public static CommandLine commandLine(Invocation invocation) {
        return new CommandLine(new NamespacesCommand(invocation))
                .addSubcommand(new NamespacesDeleteCommand(invocation));
    }

    @Override
    public Integer call() {
        List<Usage> namespaces = all(servers.client(invocation));
        if (output.isJson()) {
            invocation.print(Json.pretty(new Namespaces(namespaces, null)));
        } else {
            Table table = AmountText.table();
            namespaces.forEach(one -> AmountText.addRow(table, one.namespace(), limit -> cell(one, limit)));
            table.print(invocation.out());
        }
        return ExitCode.OK;
    }

    /** Reads all pages. */
    public static List<Usage> all(ApiClient client) {
        List<Usage> all = new ArrayList<>();
        for (String after = ""; after != null; ) {
            Answer answer = client.send(Request.get(ApiPath.NAMESPACES).query("after", after));
            Namespaces page = Json.read(ApiErrors.requireSuccess(answer).body(), Namespaces.class);
            all.addAll(page.namespaces());
            after = page.next();
        }
        return all;
    }

    private static String cell(Usage namespace, NamespaceLimit limit) {
        Long max = namespace.limits().get(limit.word());
        return AmountText.text(limit, namespace.used().getOrDefault(limit.word(), 0L))
                + (max == null ? "" : "/" + AmountText.text(limit, max));
    }
}
