package io.groupmembership.cli.kv;

import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.show.Json;
import io.groupmembership.client.http.Request;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Deletes a key, whatever its version, or only at a given one. */
@Command(name = "delete", description = "Delete a key.")
public final class KvDeleteCommand extends KvWriteCommand {
    @Option(names = "--version", paramLabel = "N", description = "Only if the key has this version.")
    private Optional<Long> version = Optional.empty();

    public KvDeleteCommand(Invocation invocation) {
        super(invocation);
    }

    record Deleted(String namespace, String key, boolean deleted) {}

    @Override
    public Integer call() {
        Request delete = idempotency.apply(Request.write("DELETE", token.path(namespace(), key), null));
        token.send(this, version.map(n -> delete.header("If-Match", tag(n))).orElse(delete));
        invocation.print(output.isJson() ? Json.pretty(new Deleted(namespace(), key, true)) : key + ": deleted");
        return ExitCode.OK;
    }
}
