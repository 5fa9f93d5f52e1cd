package io.groupmembership.cli.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.cli.CannedServer;
import io.groupmembership.cli.GmRun;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class WatchExecTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    @TempDir
    private Path directory = Path.of("");

    private final AtomicInteger view = new AtomicInteger(1);
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private FutureTask<Boolean> running = new FutureTask<>(() -> false);

    private ViewHook start(String script, Duration timeout) {
        ViewHook hook = new ViewHook(
                "cd '" + directory + "'; " + script,
                timeout,
                () -> view.toString().getBytes(StandardCharsets.UTF_8),
                warnings::add);
        running = new FutureTask<>(() -> {
            hook.run();
            return true;
        });
        Thread.ofPlatform().daemon().start(running);
        hook.onChange();
        return hook;
    }

    private String seen() throws IOException {
        Path file = directory.resolve("seen");
        return Files.exists(file) ? Files.readString(file) : "";
    }

    @Test
    void aBurstDuringARunGivesOneMoreRunWithTheLatestView() throws Exception {
        ViewHook hook = start("cat >>seen; until [ -e go ]; do sleep 0.01; done", LONG);
        await().atMost(LONG).until(() -> seen().equals("1\n"));

        while (view.incrementAndGet() < 100) {
            hook.onChange();
        }
        Files.createFile(directory.resolve("go"));
        hook.end();

        running.get();
        assertThat(seen()).isEqualTo("1\n100\n");
    }

    @Test
    void aRunThatHangsIsKilledAndRepeatedWithoutAnotherChange() throws Exception {
        ViewHook hook = start("mkdir first && sleep 60; cat >>seen", Duration.ofSeconds(2));

        await().atMost(LONG).until(() -> seen().equals("1\n"));

        hook.end();
        assertThat(warnings).first().isEqualTo("the command was killed after 2s; trying again in 1 s");
    }

    @Test
    void aGroupThatDoesNotExistIsEmptyAndTheLastFailureIsTheExitStatus() throws Exception {
        try (CannedServer server = new CannedServer(exchange -> {
            if (exchange.getRequestURI().toString().contains("watch")) {
                CannedServer.send(exchange, 200, "text/event-stream", "event: snapshot\nid: 0\ndata: {}\n\n");
            } else {
                CannedServer.send(
                        exchange,
                        404,
                        "application/problem+json",
                        "{\"type\":\"urn:groupmembership:problem:x\",\"title\":\"x\",\"status\":404,\"detail\":\"x\"}");
            }
        })) {
            GmRun run = GmRun.of(
                    server.url(), "watch", "web", "--events", "1", "--exec", "cat >'" + directory + "/seen'; exit 9");

            assertThat(seen()).contains("\"group\":\"web\"", "\"members\":[]");
            assertThat(run.exitCode()).isEqualTo(1);
            assertThat(run.err()).endsWith("error: the command exited with 9\n");
        }
    }

    @Test
    void aGroupIsRequired() {
        assertThat(GmRun.of("http://127.0.0.1:9", "watch", "--exec", "true").err())
                .contains("--exec requires a GROUP");
    }
}
