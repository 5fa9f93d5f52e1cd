package io.groupmembership.cli.kv;

import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.client.http.Request;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Sets a value, whether or not the key exists. */
@Command(name = "put", description = "Set a value, whether or not the key exists.")
public final class KvPutCommand extends KvWriteCommand {
    @Parameters(index = "1", paramLabel = "VALUE", description = "The value; - reads standard input.")
    private String value = "";

    public KvPutCommand(Invocation invocation) {
        super(invocation);
    }

    @Override
    public Integer call() throws IOException {
        Request put = put(token.path(namespace(), key), readValue(value));
        showWritten(key, token.send(this, idempotency.apply(put)));
        return ExitCode.OK;
    }
}
