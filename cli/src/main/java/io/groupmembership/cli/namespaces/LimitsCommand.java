package io.groupmembership.cli.namespaces;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.ApiErrors;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.http.IdempotencyOption;
import io.groupmembership.cli.server.ApiCommand;
import io.groupmembership.cli.show.Json;
import io.groupmembership.cli.show.Table;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.NamespaceLimit;
import io.groupmembership.protocol.api.NamespaceLimits;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows the limits of namespaces, or changes the given ones and leaves the others as they are. */
@Command(
        name = "limits",
        description = "Show the limits of namespaces; with options, change them first.",
        footer = {
            "",
            "Each limit of a namespace is its own, or else the default. The value unset "
                    + "removes one. Exits with 4 if the cluster's resource on Kubernetes sets limits."
        })
public final class LimitsCommand extends ApiCommand {
    private static final Pattern AMOUNT = Pattern.compile("([0-9]{1,9})(Ki|Mi|Gi)?");

    @Mixin
    private final IdempotencyOption idempotency = new IdempotencyOption();

    @Parameters(paramLabel = "NAMESPACE", arity = "0..1", description = "Without one, options change the defaults.")
    private Optional<String> namespace = Optional.empty();

    @Option(names = "--key-bytes", paramLabel = "SIZE", description = "Keys and values, such as 8Mi.")
    private Optional<String> keyBytes = Optional.empty();

    @Option(names = "--groups", paramLabel = "N", description = "Groups with members, a policy or shards.")
    private Optional<String> groups = Optional.empty();

    @Option(names = "--members", paramLabel = "N", description = "Members of all its groups.")
    private Optional<String> members = Optional.empty();

    @Option(names = "--shards", paramLabel = "N", description = "Shards of all its groups.")
    private Optional<String> shards = Optional.empty();

    @Option(names = "--heartbeats", paramLabel = "N", description = "Heartbeats a second of members with three seats.")
    private Optional<String> heartbeats = Optional.empty();

    public LimitsCommand(Invocation invocation) {
        super(invocation);
    }

    @Override
    public Integer call() {
        namespace.ifPresent(ApiPath::checkNamespace);
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        ObjectNode changes = namespace
                .map(name -> body.putObject("namespaces").putObject(name))
                .orElseGet(() -> body.putObject("defaults"));
        for (NamespaceLimit limit : NamespaceLimit.values()) {
            option(limit).ifPresent(text -> changes.put(limit.word(), amount(limit, text)));
        }
        Request request = changes.isEmpty()
                ? Request.get(ApiPath.LIMITS)
                : idempotency.apply(Request.write("POST", ApiPath.LIMITS, Json.write(body)));
        byte[] answer = ApiErrors.requireSuccess(servers.client(invocation).send(request))
                .body();
        if (output.isJson()) {
            invocation.print(Json.indent(answer));
        } else {
            print(Json.read(answer, NamespaceLimits.class));
        }
        return ExitCode.OK;
    }

    private Optional<String> option(NamespaceLimit limit) {
        return switch (limit) {
            case KEY_BYTES -> keyBytes;
            case GROUPS -> groups;
            case MEMBERS -> members;
            case SHARDS -> shards;
            case HEARTBEATS -> heartbeats;
        };
    }

    private static @Nullable Long amount(NamespaceLimit limit, String text) {
        if (text.equals("unset")) {
            return null;
        }
        boolean bytes = limit == NamespaceLimit.KEY_BYTES;
        Matcher amount = AMOUNT.matcher(text);
        if (!amount.matches() || (!bytes && amount.group(2) != null)) {
            throw new CliFailure(
                    ExitCode.USAGE,
                    (bytes
                                    ? "--key-bytes: must be a size of up to nine digits, such as 512Ki or 8Mi"
                                    : "--" + limit.word() + ": must be 0 to 999999999")
                            + ", or unset, not '" + Table.printable(text) + "'");
        }
        int shift = amount.group(2) == null
                ? 0
                : 10 * (1 + "KMG".indexOf(amount.group(2).charAt(0)));
        return Long.parseLong(amount.group(1)) << shift;
    }

    private void print(NamespaceLimits limits) {
        Table table = AmountText.table();
        addRow(table, "(defaults)", limits.defaults());
        if (limits.namespaces() != null) {
            limits.namespaces().forEach((name, own) -> {
                if (namespace.map(name::equals).orElse(true)) {
                    addRow(table, name, own);
                }
            });
        }
        table.print(invocation.out());
        if (Boolean.TRUE.equals(limits.managed())) {
            invocation.printErr("note: these limits are managed, on Kubernetes by the cluster's spec.namespaceLimits");
        }
    }

    private static void addRow(Table table, String name, @Nullable Map<String, @Nullable Long> limits) {
        AmountText.addRow(table, name, limit -> {
            Long max = limits == null ? null : limits.get(limit.word());
            return max == null ? "" : AmountText.text(limit, max);
        });
    }
}
