package io.groupmembership.cli.kv;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.ApiErrors;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.http.NamespaceOption;
import io.groupmembership.cli.server.ApiCommand;
import io.groupmembership.cli.show.Json;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.api.KeyVersion;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.Mixin;

/** A command that reads or writes the keys of one namespace. */
abstract class KeyCommand extends ApiCommand {
    private static final String STDIN = "-";

    @Mixin
    private final NamespaceOption namespace = new NamespaceOption();

    KeyCommand(Invocation invocation) {
        super(invocation);
    }

    String namespace() {
        return namespace.namespace();
    }

    String path(String key) {
        return ApiPath.key(namespace.namespace(), key);
    }

    /** A request for the keys with a prefix, which may be empty. */
    Request list(String prefix) {
        Request all = Request.get(ApiPath.keys(namespace()));
        return prefix.isEmpty() ? all : all.query("prefix", prefix);
    }

    Answer send(Request request) {
        return ApiErrors.requireSuccess(answer(request));
    }

    /** The response, even if it is a refusal. */
    Answer answer(Request request) {
        return servers.client(invocation).send(request);
    }

    /** A request that writes raw bytes. */
    static Request put(String path, byte[] value) {
        return Request.write("PUT", path, value).header("Content-Type", "application/octet-stream");
    }

    /** The argument as UTF-8, or standard input if the argument is a dash. */
    byte[] readValue(String argument) throws IOException {
        byte[] value = argument.equals(STDIN)
                ? invocation.in().readNBytes(Limits.VALUE_BYTES + 1)
                : argument.getBytes(StandardCharsets.UTF_8);
        if (value.length > Limits.VALUE_BYTES) {
            throw new CliFailure(ExitCode.USAGE, "the value must not exceed " + Limits.VALUE_BYTES + " bytes");
        }
        return value;
    }

    /** Prints the new version after a write. */
    void showWritten(String key, Answer answer) {
        KeyVersion written = answer.body().length == 0
                ? new KeyVersion(namespace(), key, version(answer))
                : Json.read(answer.body(), KeyVersion.class);
        invocation.print(output.isJson() ? Json.pretty(written) : key + ": version " + written.version());
    }

    /** The version in the response's ETag: a number in quotes. */
    static long version(Answer answer) {
        String tag = answer.header("ETag").orElse("");
        String number = tag.replace("W/", "").replace("\"", "");
        if (!number.matches("\\d{1,18}")) {
            throw new CliFailure(ExitCode.ERROR, "the answer has no version: is this a group membership node?");
        }
        return Long.parseLong(number);
    }

    static String tag(long version) {
        return "\"" + version + "\"";
    }
}
