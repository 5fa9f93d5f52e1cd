package io.groupmembership.cli.namespaces;

import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.http.ApiErrors;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.server.ApiCommand;
import io.groupmembership.cli.server.ServerOptions;
import io.groupmembership.cli.show.Json;
import io.groupmembership.cli.show.Table;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.NamespaceLimit;
import io.groupmembership.protocol.api.Namespaces;
import io.groupmembership.protocol.api.Namespaces.Usage;
import io.groupmembership.protocol.api.Streams;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Lists the namespaces that have data. */
@Command(
        name = "namespaces",
        description = "Show how much each namespace uses.",
        footer = {
            "",
            "After a slash follows the namespace's limit, if it has one: see gm limits.",
            "STREAMS counts the watchers and agents at the servers that you name, as far as they answer."
        })
public final class NamespacesCommand extends ApiCommand {
    private static final String STREAMS = "streams";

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
        ServerOptions.Target target = servers.target(invocation);
        List<Usage> stored = all(ApiClient.ofCommand(target.connector(), target.servers(), servers.timeout()));
        List<Usage> namespaces = withStreams(stored, StreamUsage.ofNodes(target.connector(), target.servers()));
        if (output.isJson()) {
            invocation.print(Json.pretty(new Namespaces(namespaces, null)));
        } else {
            Table table = AmountText.table("STREAMS");
            namespaces.forEach(one -> AmountText.addRow(
                    table,
                    one.namespace(),
                    limit -> cell(one, limit),
                    Objects.toString(one.used().get(STREAMS), "-")));
            table.print(invocation.out());
        }
        return ExitCode.OK;
    }

    /** A namespace can hold streams although it has no data. */
    private static List<Usage> withStreams(List<Usage> stored, List<Streams> nodes) {
        if (nodes.isEmpty()) {
            return stored;
        }
        Map<String, Long> streams = StreamUsage.byNamespace(nodes);
        Map<String, Usage> byName = new TreeMap<>();
        streams.keySet().forEach(name -> byName.put(name, new Usage(name, Map.of(), Map.of())));
        stored.forEach(one -> byName.put(one.namespace(), one));
        return byName.values().stream()
                .map(one -> {
                    Map<String, Long> used = new LinkedHashMap<>(one.used());
                    used.put(STREAMS, streams.getOrDefault(one.namespace(), 0L));
                    return new Usage(one.namespace(), used, one.limits());
                })
                .toList();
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
