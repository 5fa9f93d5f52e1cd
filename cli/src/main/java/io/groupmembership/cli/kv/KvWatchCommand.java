package io.groupmembership.cli.kv;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.StandardOutput;
import io.groupmembership.cli.http.EventStreamFollower;
import io.groupmembership.cli.http.EventStreamFollower.SseEvent;
import io.groupmembership.cli.server.ServerOptions;
import io.groupmembership.cli.show.Json;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.api.Keys;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the values of keys, and then their changes. If the stream starts over, it prints only what differs. */
@Command(
        name = "watch",
        description = "Print a key, and then a line for each change of it.",
        footer = {"", "-o json prints each event on one line, with the whole value."})
public final class KvWatchCommand extends KeyCommand {
    /** How long all nodes may be down. It is long enough for a cluster to restart, so that the watch continues. */
    private static final Duration OUTAGE_TIMEOUT = Duration.ofSeconds(60);

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.SSS");

    @Parameters(paramLabel = "KEY", arity = "0..1", description = "The key.")
    private String key = "";

    @Option(names = "--prefix", description = "Watch all keys that begin with KEY; without KEY, the whole namespace.")
    private boolean prefix;

    @Option(names = "--events", paramLabel = "N", description = "Stop after this many lines.")
    private long events = Long.MAX_VALUE;

    private final Map<String, Shown> shownVersions = new HashMap<>();

    /** What was last printed for a key. In another cluster, the same version may have another value. */
    private record Shown(long version, int valueHash) {}

    /** Keys that were shown before a reset, and not listed since. */
    private final Set<String> unconfirmed = new TreeSet<>();

    private boolean everSynced;
    private long lines;

    /** A line of {@code -o json}. */
    record Line(
            String event,
            String key,
            @Nullable Long version,
            @Nullable String value,
            @Nullable String valueBase64) {}

    public KvWatchCommand(Invocation invocation) {
        super(invocation);
    }

    @Override
    public Integer call() throws InterruptedException {
        if (!prefix && (key.isEmpty() || key.endsWith("/"))) {
            throw new CliFailure(ExitCode.USAGE, "name a KEY, or add --prefix to watch several keys");
        }
        if (events < 1) {
            throw new CliFailure(ExitCode.USAGE, "--events must be 1 or more");
        }
        Request request = prefix ? list(key) : Request.get(path(key));
        ServerOptions.Target target = servers.target(invocation);
        if (invocation.out() instanceof StandardOutput standardOutput) {
            standardOutput.exitWhenPipeCloses();
        }
        new EventStreamFollower(
                        target.connector(),
                        target.servers(),
                        servers.timeout(),
                        OUTAGE_TIMEOUT,
                        "",
                        invocation.err()::println)
                .follow(request.query("watch", "true"), this::onEvent);
        return ExitCode.OK;
    }

    private boolean onEvent(SseEvent event) {
        byte[] data = event.data().getBytes(StandardCharsets.UTF_8);
        switch (event.type()) {
            case "reset" -> onReset();
            case "put" -> onPut(Json.read(data, Keys.Key.class));
            case "delete" -> onDelete(Json.read(data, Keys.Key.class).key());
            case "synced" -> onSynced();
            default -> {}
        }
        return !invocation.out().checkError() && lines < events;
    }

    private void onReset() {
        if (everSynced) {
            invocation.printErr("the node no longer has all changes: continuing with the current values");
        }
        unconfirmed.addAll(shownVersions.keySet());
    }

    private void onSynced() {
        unconfirmed.forEach(this::onDelete);
        unconfirmed.clear();
        if (!everSynced && shownVersions.isEmpty()) {
            invocation.printErr(prefix ? "no such keys yet: waiting" : key + " does not exist yet: waiting");
        }
        everSynced = true;
    }

    private void onPut(Keys.Key put) {
        unconfirmed.remove(put.key());
        Shown now = new Shown(put.version(), Objects.hash(put.value(), put.valueBase64()));
        if (!now.equals(shownVersions.put(put.key(), now))) {
            show(
                    new Line("put", put.key(), put.version(), put.value(), put.valueBase64()),
                    "put      " + put.key() + "   version " + put.version() + "   " + ValueText.of(put));
        }
    }

    private void onDelete(String deleted) {
        if (shownVersions.remove(deleted) != null) {
            show(new Line("delete", deleted, null, null, null), "delete   " + deleted);
        }
    }

    private void show(Line line, String text) {
        if (lines++ < events) {
            invocation.print(
                    output.isJson()
                            ? new String(Json.write(line), StandardCharsets.UTF_8)
                            : LocalTime.now(ZoneId.systemDefault()).format(TIME) + "   " + text);
        }
    }
}
