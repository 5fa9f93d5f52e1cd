package io.groupmembership.cli.kv;

import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.IdempotencyOption;
import io.groupmembership.client.http.Request;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Sets a value, whether or not the key exists. */
@Command(name = "put", description = "Set a value, whether or not the key exists.")
public final class KvPutCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Mixin
    private final KeyOptions options = new KeyOptions();

    @Mixin
    private final IdempotencyOption idempotency = new IdempotencyOption();

    @Mixin
    private final FencingTokenOptions token = new FencingTokenOptions();

    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    private String key = "";

    @Parameters(index = "1", paramLabel = "VALUE", description = "The value; - reads standard input.")
    private String value = "";

    public KvPutCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws IOException {
        Request put = KeyOptions.put(token.path(options.namespace(), key), KeyOptions.value(invocation, value));
        options.showWritten(invocation, key, token.send(invocation, options, idempotency.apply(put)));
        return ExitCode.OK;
    }
}
