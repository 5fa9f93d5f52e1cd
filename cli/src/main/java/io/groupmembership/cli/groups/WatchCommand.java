package io.groupmembership.cli.groups;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.StandardOutput;
import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.http.ApiErrors;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.http.EventStreamFollower;
import io.groupmembership.cli.http.EventStreamFollower.SseEvent;
import io.groupmembership.cli.http.NamespaceOption;
import io.groupmembership.cli.server.ApiCommand;
import io.groupmembership.cli.server.ServerOptions;
import io.groupmembership.cli.show.DurationText;
import io.groupmembership.cli.show.Json;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.api.View;
import io.groupmembership.protocol.api.ViewChange;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints changes as they happen, of one group or of all. */
@Command(
        name = "watch",
        description = "Print a line for each change of a group, or of every group.",
        footer = {
            "",
            "-o wide adds incarnations, and -o json prints the data of each event on one line.",
            "With -l every view still gets a line, which lists only matching members that joined or left.",
            "--exec runs COMMAND at the start and after changes, one run at a time, and repeats a run that fails."
        })
public final class WatchCommand extends ApiCommand {
    /** How long all nodes may be down. It is long enough for a cluster to restart, so that the watch continues. */
    private static final Duration OUTAGE_TIMEOUT = Duration.ofSeconds(60);

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.SSS");

    @Mixin
    private final NamespaceOption namespace = new NamespaceOption();

    @Mixin
    private final SelectorOption selector = new SelectorOption();

    @Parameters(paramLabel = "GROUP", arity = "0..1", description = "Only this group.")
    private Optional<String> group = Optional.empty();

    @Option(names = "--from", paramLabel = "ID", description = "Continue after this event.")
    private String from = "";

    @Option(names = "--events", paramLabel = "N", description = "Stop after this many events.")
    private long events = Long.MAX_VALUE;

    @Option(
            names = "--exec",
            paramLabel = "COMMAND",
            description =
                    "Instead of printing, run this shell command with the whole view as JSON on its standard input.")
    private Optional<String> hook = Optional.empty();

    @Option(
            names = "--exec-timeout",
            paramLabel = "TIME",
            converter = DurationText.class,
            description = "Kill a run after this time (default 1m).")
    private Duration hookTimeout = Duration.ofMinutes(1);

    private long seen;

    public WatchCommand(Invocation invocation) {
        super(invocation);
    }

    @Override
    public Integer call() throws InterruptedException {
        if (group.isEmpty() && selector.isGiven()) {
            throw new CliFailure(ExitCode.USAGE, "-l selects members of one group: name the GROUP");
        }
        if (hook.isPresent() && (group.isEmpty() || hook.get().isBlank() || !from.isEmpty())) {
            throw new CliFailure(
                    ExitCode.USAGE, "--exec requires a GROUP and a COMMAND, and can't be combined with --from");
        }
        Request request = selector.apply(group.map(name ->
                        Request.get(ApiPath.group(namespace.namespace(), name)).query("watch", "true"))
                .orElse(Request.get(ApiPath.WATCH)));
        ServerOptions.Target target = servers.target(invocation);
        if (hook.isPresent()) {
            runHook(target, request, group.orElseThrow());
            return ExitCode.OK;
        }
        if (invocation.out() instanceof StandardOutput output) {
            output.exitWhenPipeCloses();
        }
        stream(target, OUTAGE_TIMEOUT).follow(request, event -> {
            boolean goesOn = show(event);
            if (seen == 1) {
                group.ifPresent(name -> warnIfMissing(target, name, event));
            }
            return goesOn;
        });
        return ExitCode.OK;
    }

    /**
     * Warns if the group does not exist. The stream does not show that: it begins with an empty view, like that of a
     * group that exists.
     */
    private void warnIfMissing(ServerOptions.Target target, String name, SseEvent first) {
        GroupClient groupClient = new GroupClient(
                new ApiClient(target.connector(), target.servers(), servers.timeout()), namespace.namespace(), name);
        if (first.data().contains("\"members\":[]") && groupClient.isMissing()) {
            invocation.printErr(groupClient.missingMessage() + ": waiting for its first member");
        }
    }

    private EventStreamFollower stream(ServerOptions.Target target, Duration outageTimeout) {
        return new EventStreamFollower(
                target.connector(),
                target.servers(),
                servers.timeout(),
                outageTimeout,
                from,
                invocation.err()::println);
    }

    /** A hook keeps a balancer's settings up to date, so it outlasts any outage. */
    private void runHook(ServerOptions.Target target, Request watch, String name) throws InterruptedException {
        ApiClient client = new ApiClient(target.connector(), target.servers(), servers.timeout());
        ViewHook runs = new ViewHook(
                hook.orElseThrow(), hookTimeout, () -> latestView(client, name), invocation.err()::println);
        FutureTask<Void> following = new FutureTask<>(() -> {
            try {
                stream(target, Duration.ofDays(36_500)).follow(watch, _ -> {
                    runs.onChange();
                    return ++seen < events;
                });
                return null;
            } finally {
                runs.end();
            }
        });
        Thread.ofPlatform().daemon().start(following);
        runs.run();
        try {
            following.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof CliFailure failure ? failure : new IllegalStateException(e.getCause());
        }
    }

    /** A group that does not exist is empty, as in its stream. */
    private byte[] latestView(ApiClient client, String name) {
        Answer answer = client.send(selector.apply(Request.get(ApiPath.group(namespace.namespace(), name))));
        return answer.status() == 404 && answer.problem().isPresent()
                ? Json.write(new View(namespace.namespace(), name, 0, null, List.of()))
                : ApiErrors.requireSuccess(answer).body();
    }

    private boolean show(SseEvent event) {
        if (output.isJson()) {
            invocation.print(event.data());
        } else {
            invocation.print(LocalTime.now(ZoneId.systemDefault()).format(TIME) + "   " + line(event));
        }
        return !invocation.out().checkError() && ++seen < events;
    }

    private String line(SseEvent event) {
        byte[] data = event.data().getBytes(StandardCharsets.UTF_8);
        return switch (event.type()) {
            case "view" -> {
                ViewChange change = Json.read(data, ViewChange.class);
                yield output.isWide() ? ViewChangeText.detailed(change) : ViewChangeText.of(change);
            }
            case "snapshot" ->
                Json.read(data, JsonNode.class).has("members")
                        ? ViewChangeText.of(Json.read(data, View.class))
                        : "snapshot   " + event.data();
            case "reset" ->
                "reset: some events are lost, starting over"
                        + (Json.read(data, JsonNode.class).has("members")
                                ? "   " + ViewChangeText.of(Json.read(data, View.class))
                                : "");
            default -> event.type() + "   " + event.data();
        };
    }
}
