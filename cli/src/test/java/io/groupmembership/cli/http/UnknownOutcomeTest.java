package io.groupmembership.cli.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import io.groupmembership.cli.CannedServer;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.GmRun;
import io.groupmembership.cli.show.Json;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.testing.FreePorts;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The first attempt of a write may have taken effect, and all later ones are refused. */
final class UnknownOutcomeTest {
    private static final CannedServer.Script UNKNOWN = problem(503, "outcome-unknown");
    private static final CannedServer.Script BUSY = problem(429, "overloaded");
    private static final String VOLUME = "." + UUID.randomUUID();

    /** The last of a node's ports, none of which is open. */
    private static final String CLOSED = "127.0.0.1:" + (FreePorts.row(51) + 50);

    private static CannedServer.Script problem(int status, String code) {
        return exchange -> CannedServer.send(
                exchange,
                status,
                "application/problem+json",
                "{\"type\":\"urn:groupmembership:problem:" + code + "\",\"detail\":\"" + code + "\"}");
    }

    private static CannedServer answering(CannedServer.Script first, CannedServer.Script later) {
        AtomicBoolean asked = new AtomicBoolean();
        return new CannedServer(exchange -> (asked.getAndSet(true) ? later : first).answer(exchange));
    }

    /** Returns a node's state in a healthy cluster of two, as JSON. */
    private static String state(String nodeId, String role) {
        String peers = Stream.of("node-1" + VOLUME, "node-2" + VOLUME)
                .map(id ->
                        new String(Json.write(new RaftState.Peer(id, CLOSED, CLOSED, CLOSED)), StandardCharsets.UTF_8))
                .collect(Collectors.joining(","));
        return """
                {"clusterId":"c","nodeId":"%s","peerId":"%s","role":"%s","leader":"%s","peers":[%s],"oldPeers":[]}""".formatted(nodeId, nodeId + VOLUME, role, "node-1" + VOLUME, peers);
    }

    private static GmRun run(CannedServer server, String command) {
        return GmRun.of(server.url(), (command + " --timeout 2s").split(" "));
    }

    @ParameterizedTest
    @CsvSource({"429, overloaded", "507, cluster-full"})
    void theErrorHasTheLastRefusalAndTheKeyToRepeatTheWriteWith(int status, String code) {
        try (CannedServer server = answering(UNKNOWN, problem(status, code))) {
            GmRun run = run(server, "kv put a v");

            assertThat(run.exitCode()).isEqualTo(ExitCode.UNAVAILABLE);
            assertThat(run.err())
                    .contains(code + ". It may have been applied: to repeat it safely, add --idempotency-key "
                            + server.seen().getFirst().idempotencyKey());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"drain jobs a", "nodes complete-upgrade --admin URL"})
    void aCommandWithoutTheOptionDoesNotAdviseIt(String command) {
        try (CannedServer server = answering(UNKNOWN, BUSY)) {
            assertThat(run(server, command.replace("URL", server.url())).err())
                    .contains("It may have been applied")
                    .doesNotContain("--idempotency-key");
        }
    }

    @Test
    void aDeleteWhoseConnectionBreaksIsNotSentAgainUnnoticed() {
        try (CannedServer server = answering(HttpExchange::close, BUSY)) {
            assertThat(run(server, "kv delete a").err()).contains("It may have been applied");
        }
    }

    @ParameterizedTest
    @CsvSource({"outcome-unknown, true", "unavailable, false"})
    void aChangeOfTheNodesThatIsRefusedSaysIfAnEarlierOutcomeIsUnknown(String firstCode, boolean isUnknown) {
        AtomicInteger attempts = new AtomicInteger();
        try (CannedServer follower = CannedServer.json(200, state("node-2", "follower"));
                CannedServer server = new CannedServer(exchange -> {
                    if (exchange.getRequestMethod().equals("GET")) {
                        CannedServer.send(exchange, 200, "application/json", state("node-1", "leader"));
                    } else {
                        (attempts.getAndIncrement() == 0 ? problem(503, firstCode) : problem(409, "refused"))
                                .answer(exchange);
                    }
                })) {
            GmRun run =
                    run(server, "nodes transfer node-2 --admin " + server.address() + " --admin " + follower.address());

            assertThat(run.err())
                    .contains(isUnknown ? "refused; but an earlier attempt may have been applied" : "refused\n");
            assertThat(run.exitCode()).isEqualTo(isUnknown ? ExitCode.UNAVAILABLE : ExitCode.CONFLICT);
        }
    }

    @Test
    void aWriteThatWasOnlyRefusedHasNoWarning() {
        try (CannedServer server = answering(problem(503, "unavailable"), BUSY)) {
            assertThat(run(server, "kv put a v").err()).contains("error: ").doesNotContain("may have been applied");
        }
    }
}
