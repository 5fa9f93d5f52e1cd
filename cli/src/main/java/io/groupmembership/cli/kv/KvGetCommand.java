package io.groupmembership.cli.kv;

import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.show.Json;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.api.Keys;
import java.io.Console;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Gets a value. Standard output gets its bytes and nothing else, unless it is a terminal. */
@Command(name = "get", description = "Print a value, byte for byte.")
public final class KvGetCommand extends KeyCommand {
    @Parameters(paramLabel = "KEY", description = "The key.")
    private String key = "";

    @Option(names = "--version", description = "Print the version instead of the value.")
    private boolean versionOnly;

    @Option(names = "--stale", description = "Read the node's own copy, which may be out of date.")
    private boolean stale;

    public KvGetCommand(Invocation invocation) {
        super(invocation);
    }

    @Override
    public Integer call() {
        Request get = Request.get(path(key));
        Answer answer = send(stale ? get.query("consistency", "stale") : get);
        if (output.isJson()) {
            invocation.print(Json.pretty(described(answer)));
        } else if (versionOnly) {
            invocation.out().println(version(answer));
        } else {
            invocation.out().write(answer.body(), 0, answer.body().length);
            if (isOnTerminal() && !endsWithNewline(answer.body())) {
                invocation.out().println();
            }
            invocation.out().flush();
        }
        return ExitCode.OK;
    }

    /** Whether a person reads the value: the shell's next prompt then needs a line of its own. */
    @SuppressWarnings("SystemConsoleNull") // since JDK 25 it is null again if a stream is redirected
    private static boolean isOnTerminal() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }

    private static boolean endsWithNewline(byte[] value) {
        return value.length > 0 && value[value.length - 1] == '\n';
    }

    /** Returns the fields for JSON output. A value that is not text is encoded in Base64, as in a list. */
    private Map<String, Object> described(Answer answer) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("namespace", namespace());
        fields.put("key", key);
        fields.put("version", version(answer));
        Keys.Key described = Keys.Key.withValue(key, version(answer), answer.body());
        Optional.ofNullable(described.value()).ifPresent(text -> fields.put("value", text));
        Optional.ofNullable(described.valueBase64()).ifPresent(encoded -> fields.put("valueBase64", encoded));
        return fields;
    }
}
