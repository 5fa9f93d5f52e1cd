package io.groupmembership.cli.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.cli.CannedServer;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.GmRun;
import io.groupmembership.protocol.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Where gm sends a token, and how it finds the cluster of the agent that runs it. */
final class CredentialsTest {
    private final List<String> authorizations = new CopyOnWriteArrayList<>();
    private final CannedServer node = new CannedServer(exchange -> {
        authorizations.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
        CannedServer.send(exchange, 403, "application/problem+json", "{\"status\":403,\"detail\":\"denied\"}");
    });

    @TempDir
    private Path directory = Path.of("");

    @AfterEach
    void close() {
        node.close();
    }

    private String token(String value) throws IOException {
        return Files.writeString(directory.resolve(value), value).toString();
    }

    private GmRun run(Map<String, String> environment, String line) {
        return GmRun.of(environment, "", line.replace("NODE", node.address()).split(" "));
    }

    @ParameterizedTest
    @CsvSource({
        "kv get k --server NODE, --ca: is required to send a token over TLS",
        "backup - --server NODE, --ca: is required to send a token over TLS",
        "backup - --admin NODE, --ca: is required to send a token over TLS",
        "kv get k --server http://NODE --ca ca.crt, --server: must not be http://",
        "nodes transfer n --admin http://NODE --ca ca.crt, --admin: must not be http://"
    })
    void aTokenIsNotSentUnencryptedByMistake(String line, String error) throws IOException {
        GmRun run = run(Map.of("GM_TOKEN_FILE", token("secret")), line);

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).startsWith("error: " + error);
        assertThat(node.seen()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"kv get k --server http://NODE", "nodes complete-upgrade --admin http://NODE"})
    void anHttpUrlSendsIt(String line) throws IOException {
        run(Map.of("GM_TOKEN_FILE", token("secret")), line);

        assertThat(authorizations).containsOnly("Bearer secret");
    }

    @Test
    void aTokenGoesToTheAdminPortOfAnotherMachineOnlyIfThatIsAllowed() {
        Connector connector = new Connector(Optional.empty(), Optional.empty(), Optional.of(() -> "secret"));
        HostPort other = new HostPort("node-2", 7720);

        assertThatThrownBy(() -> connector.url(other)).hasMessageStartingWith("--ca: is required");
        assertThat(connector.allowingPlainToken().url(other)).hasScheme("http");
        assertThat(connector.url(new HostPort("127.0.0.1", 7720))).hasScheme("http");
    }

    @Test
    void insideACommandGmUsesTheAgentsConnectionUnlessAServerIsGiven() throws IOException {
        Map<String, String> command =
                new HashMap<>(Map.of("GM_AGENT_SERVER", node.url(), "GM_AGENT_TOKEN_FILE", token("agent")));

        run(command, "kv put k v");
        run(command, "backup -");
        run(command, "kv put k v --token-file " + token("own"));
        run(command, "kv put k v --server http://NODE");
        command.put("GM_SERVER", node.url());
        run(command, "kv put k v");

        assertThat(authorizations).containsExactly("Bearer agent", "Bearer agent", "Bearer own", "null", "null");
    }
}
