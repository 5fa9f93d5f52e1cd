package io.groupmembership.cli.kv;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.client.http.Request;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Sets a value only if nobody else has changed it. */
@Command(
        name = "cas",
        description = "Set a value if the key still has a given version, or still does not exist.",
        footer = {"", "Exits with 4 if somebody else changed the key first."})
public final class KvCasCommand extends KvWriteCommand {
    private static final String ABSENT = "absent";

    @Parameters(index = "1", paramLabel = "VALUE", description = "The value; - reads standard input.")
    private String value = "";

    @Option(
            names = "--version",
            required = true,
            paramLabel = "N|absent",
            description =
                    "Required. The expected version, as printed by get --version, or absent if the key must not exist.")
    private String version = "";

    public KvCasCommand(Invocation invocation) {
        super(invocation);
    }

    @Override
    public Integer call() throws IOException {
        Request put = put(token.path(namespace(), key), readValue(value));
        showWritten(key, token.send(this, idempotency.apply(guarded(put))));
        return ExitCode.OK;
    }

    private Request guarded(Request put) {
        if (version.equals(ABSENT)) {
            return put.header("If-None-Match", "*");
        }
        if (!version.matches("\\d{1,18}")) {
            throw new CliFailure(ExitCode.USAGE, "--version '" + version + "' must be a number or " + ABSENT);
        }
        return put.header("If-Match", tag(Long.parseLong(version)));
    }
}
