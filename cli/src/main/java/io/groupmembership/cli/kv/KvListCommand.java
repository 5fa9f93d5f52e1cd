package io.groupmembership.cli.kv;

import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.show.Json;
import io.groupmembership.cli.show.Table;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.api.Keys;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists keys, with their values if asked. */
@Command(name = "list", description = "List keys.")
public final class KvListCommand extends KeyCommand {
    @Parameters(
            paramLabel = "PREFIX",
            arity = "0..1",
            description = "List only keys with this prefix, such as config/ (default: all keys of the namespace).")
    private String prefix = "";

    @Option(names = "--values", description = "Also print the values. Only -o json has long and binary ones in full.")
    private boolean values;

    public KvListCommand(Invocation invocation) {
        super(invocation);
    }

    @Override
    public Integer call() {
        Request first = values ? list(prefix).query("values", "true") : list(prefix);
        Keys answer = fetchPage(first);
        List<Keys.Key> keys = new ArrayList<>(answer.keys());
        while (answer.more() && !answer.keys().isEmpty()) {
            answer = fetchPage(first.query("after", keys.getLast().key()));
            keys.addAll(answer.keys());
        }
        if (output.isJson()) {
            invocation.print(Json.pretty(new Keys(answer.namespace(), keys, false)));
        } else if (values) {
            Table table = new Table("KEY", "VERSION", "VALUE");
            keys.forEach(key -> table.row(key.key(), key.version(), ValueText.of(key)));
            table.print(invocation.out());
        } else {
            Table table = new Table("KEY", "VERSION", "BYTES");
            keys.forEach(key -> table.row(key.key(), key.version(), key.bytes()));
            table.print(invocation.out());
        }
        return ExitCode.OK;
    }

    private Keys fetchPage(Request request) {
        return Json.read(send(request).body(), Keys.class);
    }
}
