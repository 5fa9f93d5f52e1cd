package io.groupmembership.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code --timeout} holds for all servers together. A command that waited for each in turn would need 40 s or more. */
@Tag("slow")
@Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class SilentServersTest {
    private static final int SERVERS = 40;

    private final List<ServerSocket> silent = new ArrayList<>();

    @TempDir
    private Path directory = Path.of("");

    @BeforeEach
    void listen() throws IOException {
        for (int i = 0; i < SERVERS; i++) {
            silent.add(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
        }
    }

    @AfterEach
    void close() throws IOException {
        for (ServerSocket server : silent) {
            server.close();
        }
    }

    private String servers() {
        return silent.stream().map(one -> "127.0.0.1:" + one.getLocalPort()).collect(Collectors.joining(","));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "check",
                "members g",
                "lead g a",
                "explain g a",
                "watch g",
                "kv watch k",
                "backup FILE",
                "nodes add n --at 127.0.0.1:1 --admin SERVERS",
                "nodes remove n --admin SERVERS"
            })
    void aCommandGivesUp(String command) {
        String line = command.replace("SERVERS", servers().replace(",", " --admin "))
                .replace("FILE", directory.resolve("backup").toString());

        GmRun run = GmRun.of(servers(), (line + " --timeout 1s").split(" "));

        assertThat(run.exitCode())
                .as("%s", run)
                .isEqualTo(command.equals("check") ? ExitCode.ERROR : ExitCode.UNAVAILABLE);
        assertThat(run.out() + run.err()).contains("answer");
    }

    @Test
    void theCheckStillAsksAServerThatAnswers() {
        try (CannedServer node = CannedServer.json(
                200,
                "{\"nodeId\":\"node-1\",\"leader\":\"node-1\",\"term\":3,\"nodes\":[],\"groups\":[],\"namespaces\":[]}")) {
            GmRun run = GmRun.of(servers() + "," + node.address(), "check", "--timeout", "10s");

            assertThat(run.out()).contains("a majority is up");
            assertThat(run.out().lines().filter(line -> line.contains("does not answer")))
                    .hasSize(SERVERS);
        }
    }
}
