package io.groupmembership.cli.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import io.groupmembership.cli.CannedServer;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.GmRun;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The first attempt of a write may have taken effect, and all later ones are refused. */
final class UnknownOutcomeTest {
    private static final CannedServer.Script UNKNOWN = problem(503, "outcome-unknown");
    private static final CannedServer.Script BUSY = problem(429, "overloaded");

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

    @Test
    void aWriteThatWasOnlyRefusedHasNoWarning() {
        try (CannedServer server = answering(problem(503, "unavailable"), BUSY)) {
            assertThat(run(server, "kv put a v").err()).contains("error: ").doesNotContain("may have been applied");
        }
    }
}
