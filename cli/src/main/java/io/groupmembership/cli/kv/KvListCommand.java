package io.groupmembership.cli.kv;

import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.show.Json;
import io.groupmembership.cli.show.Table;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.api.Keys;
import java.util.Iterator;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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
        Keys page = fetchPage(first);
        Stream<Keys.Key> keys = Stream.iterate(page, Objects::nonNull, last -> fetchNext(first, last))
                .flatMap(one -> one.keys().stream());
        if (output.isJson()) {
            Json.print(invocation.out(), new AllKeys(page.namespace(), keys.iterator(), false));
        } else {
            new Table("KEY", "VERSION", values ? "VALUE" : "BYTES")
                    .print(
                            invocation.out(),
                            keys.map(key -> new Object[] {
                                        key.key(), key.version(), values ? ValueText.of(key) : key.bytes()
                                    })
                                    .iterator());
        }
        return ExitCode.OK;
    }

    /** The same JSON as {@link Keys}, but it is written page by page. */
    record AllKeys(String namespace, Iterator<Keys.Key> keys, boolean more) {}

    private @Nullable Keys fetchNext(Request first, Keys last) {
        return last.more() && !last.keys().isEmpty()
                ? fetchPage(first.query("after", last.keys().getLast().key()))
                : null;
    }

    private Keys fetchPage(Request request) {
        return Json.read(send(request).body(), Keys.class);
    }
}
