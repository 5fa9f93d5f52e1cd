package io.groupmembership.cli.namespaces;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.ParentOptionsCheck;
import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.http.ApiErrors;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.server.ApiCommand;
import io.groupmembership.cli.show.DurationText;
import io.groupmembership.cli.show.Json;
import io.groupmembership.cli.show.Plural;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.NamespaceLimit;
import io.groupmembership.protocol.api.Namespaces;
import java.net.HttpURLConnection;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Deletes a namespace's data, in as many requests as that takes. */
@Command(
        name = "delete",
        description = "Delete all groups and keys of a namespace, for good.",
        footer = {
            "",
            "Its limits and its history stay. If its name is used again, views and tokens "
                    + "continue above the earlier ones. Exits with 4 if it has members."
        })
final class NamespacesDeleteCommand extends ApiCommand {
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(paramLabel = "NAMESPACE", description = "The namespace to delete.")
    private String namespace = "";

    @Option(names = "--evict", description = "Evict its members first, and wait until they are fenced.")
    private boolean evict;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = DurationText.class,
            description = "How long to go on while something is left (default 2m).")
    private Duration wait = Duration.ofMinutes(2);

    NamespacesDeleteCommand(Invocation invocation) {
        super(invocation);
    }

    record Deleted(String namespace, boolean deleted) {}

    @Override
    public Integer call() throws InterruptedException {
        ParentOptionsCheck.refuse(spec, "gm namespaces delete NAMESPACE OPTIONS");
        String path = ApiPath.namespace(namespace) + (evict ? "?evict=true" : "");
        ApiClient client = servers.client(invocation);
        long begunNanos = System.nanoTime();
        Answer answer = client.send(Request.write("DELETE", path, null));
        if (ApiErrors.hasCode(answer, "unknown-namespace")) {
            throw new CliFailure(ExitCode.NOT_FOUND, "the namespace " + namespace + " has no groups and no keys");
        }
        ApiErrors.requireSuccess(answer);
        for (boolean told = false; answer.status() == HttpURLConnection.HTTP_ACCEPTED; ) {
            long members = Json.read(answer.body(), Namespaces.Usage.class)
                    .used()
                    .getOrDefault(NamespaceLimit.MEMBERS.word(), 0L);
            if (Duration.ofNanos(System.nanoTime() - begunNanos).compareTo(wait) >= 0) {
                throw new CliFailure(ExitCode.CONFLICT, unfinished(members));
            }
            if (members > 0 && !told) {
                invocation.printErr("waiting for the end of " + Plural.of(members, "evicted member"));
                told = true;
            }
            Thread.sleep(RETRY_DELAY);
            answer = client.send(Request.write("DELETE", path, null));
            // the last members may have taken the rest with them
            if (!ApiErrors.hasCode(answer, "unknown-namespace")) {
                ApiErrors.requireSuccess(answer);
            }
        }
        output.print(invocation, new Deleted(namespace, true), namespace + ": deleted");
        return ExitCode.OK;
    }

    private String unfinished(long members) {
        return members == 0
                ? namespace + " still has data: run this again"
                : namespace + " still has " + Plural.of(members, "member")
                        + ": run this again. If members keep joining, stop them, or set the namespace's limit of"
                        + " members to 0";
    }
}
