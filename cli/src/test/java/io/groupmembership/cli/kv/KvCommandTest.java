package io.groupmembership.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.cli.CannedServer;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.GmRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class KvCommandTest {
    private static final String WRITTEN = "{\"namespace\":\"default\",\"key\":\"a/b\",\"version\":7}";

    private static CannedServer holding(String value) {
        return new CannedServer(exchange -> {
            exchange.getResponseHeaders().set("ETag", "\"7\"");
            CannedServer.send(exchange, 200, "application/octet-stream", value);
        });
    }

    @Test
    void putSendsTheBytesUnderAnIdempotencyKeyAndSaysTheVersion() {
        try (CannedServer server = CannedServer.json(200, WRITTEN)) {
            assertThat(GmRun.of(server.url(), "kv", "put", "a/b", "hällo").out())
                    .isEqualTo("a/b: version 7\n");
            GmRun.withInput(server.url(), "from stdin", "kv", "put", "a/b", "-");

            assertThat(server.seen()).extracting(CannedServer.Seen::body).containsExactly("hällo", "from stdin");
            assertThat(server.seen().getFirst().uri()).isEqualTo("/v1/namespaces/default/kv/a/b");
            assertThat(server.seen().getFirst().idempotencyKey())
                    .isNotEmpty()
                    .isNotEqualTo(server.seen().get(1).idempotencyKey());
        }
    }

    /** Neither the shell nor gm knows better than who typed it. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "-5m",
                "-----BEGIN CERTIFICATE-----\nMIIB=\n-----END CERTIFICATE-----\n",
                "-1",
                "@note",
                "@/etc/hostname",
                "@",
                "\"quoted\"",
                "",
                "a=b",
                "${user.home}",
                "Zürich 東京 🐘"
            })
    void aValueIsStoredAsItWasTyped(String value) {
        try (CannedServer server = CannedServer.json(200, WRITTEN)) {
            GmRun run = GmRun.of(server.url(), "kv", "put", "a/b", value);
            GmRun.of(server.url(), "kv", "cas", "a/b", "--version", "6", "--", value);

            assertThat(run.exitCode()).as("%s", run).isZero();
            assertThat(server.seen()).extracting(CannedServer.Seen::body).containsExactly(value, value);
        }
    }

    @Test
    void aWordThatLooksLikeAnOptionIsAValueBehindTwoDashesOnly() {
        try (CannedServer server = CannedServer.json(200, WRITTEN)) {
            GmRun refused = GmRun.of(server.url(), "kv", "put", "a/b", "--stdin");
            GmRun swallowed = GmRun.of(server.url(), "kv", "put", "a/b", "-note");
            assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
            assertThat(refused.err()).contains("no such option: '--stdin'", "after --");
            assertThat(swallowed.err()).contains("'VALUE'", "after --");
            assertThat(server.seen()).isEmpty();

            GmRun.of(server.url(), "kv", "put", "a/b", "--", "--stdin");
            assertThat(server.seen()).extracting(CannedServer.Seen::body).containsExactly("--stdin");
        }
    }

    @Test
    void aWriteIsRepeatedUnderItsKey() {
        try (CannedServer server = CannedServer.json(200, WRITTEN)) {
            GmRun.of(server.url(), "kv", "put", "a/b", "v", "--idempotency-key", "mine");
            assertThat(server.seen().getFirst().idempotencyKey()).isEqualTo("mine");
            assertThat(GmRun.of(server.url(), "kv", "delete", "a", "--idempotency-key", "a b")
                            .err())
                    .contains("--idempotency-key: must be 1 to 128");
        }
    }

    @Test
    void anUnauthenticatedWriterIsToldWhichCredentialsToPass() {
        try (CannedServer server = CannedServer.problem(401, "no token and no certificate")) {
            assertThat(GmRun.of(server.url(), "kv", "put", "a", "v").err())
                    .isEqualTo("error: " + server.url()
                            + " does not know who you are: use --certificate and --key, or --token-file\n");
            assertThat(GmRun.of(server.url(), "kv", "get", "a").err())
                    .isEqualTo("error: no token and no certificate\n");
        }
    }

    @Test
    void getEncodesAValueWithAControlCharacterAsAListDoes() {
        try (CannedServer server = holding("a\0b")) {
            assertThat(GmRun.of(server.url(), "kv", "get", "a", "-o", "json").out())
                    .contains("\"valueBase64\" : \"YQBi\"")
                    .doesNotContain("\"value\"");
        }
    }

    @Test
    void getPrintsTheBytesAndNothingElse() {
        try (CannedServer server = holding("no newline")) {
            assertThat(GmRun.of(server.url(), "kv", "get", "a").out()).isEqualTo("no newline");
            assertThat(GmRun.of(server.url(), "kv", "get", "a", "--version").out())
                    .isEqualTo("7\n");
            assertThat(GmRun.of(server.url(), "kv", "get", "a", "-o", "json").out())
                    .contains("\"version\" : 7")
                    .contains("\"value\" : \"no newline\"");
        }
    }

    @Test
    void keysAreListedAThousandAtATime() {
        try (CannedServer server = new CannedServer(exchange -> {
            boolean first = !exchange.getRequestURI().getQuery().contains("after");
            CannedServer.send(
                    exchange,
                    200,
                    "application/json",
                    "{\"namespace\":\"default\",\"keys\":[{\"key\":\"a/" + (first ? 1 : 2)
                            + "\",\"version\":7,\"bytes\":3}],\"more\":" + first + "}");
        })) {
            GmRun run = GmRun.of(server.url(), "kv", "list", "a/");

            assertThat(run.out().lines().map(line -> line.replaceAll(" +", " ")))
                    .containsExactly("KEY VERSION BYTES", "a/1 7 3", "a/2 7 3");
            assertThat(server.seen())
                    .extracting(CannedServer.Seen::uri)
                    .containsExactly(
                            "/v1/namespaces/default/kv?prefix=a/", "/v1/namespaces/default/kv?prefix=a/&after=a/1");
        }
    }

    @Test
    void casSendsTheExpectedVersionOrExpectsNoKey() {
        try (CannedServer server = CannedServer.json(200, WRITTEN)) {
            GmRun.of(server.url(), "kv", "cas", "a/b", "v", "--version", "6");
            GmRun.of(server.url(), "kv", "cas", "a/b", "v", "--version", "absent");

            assertThat(server.seen()).extracting(CannedServer.Seen::ifMatch).containsExactly("\"6\"", "");
            assertThat(server.seen()).extracting(CannedServer.Seen::ifNoneMatch).containsExactly("", "*");
        }
    }

    @Test
    void casThatComesTooLateIsAConflict() {
        try (CannedServer server = CannedServer.problem(412, "the key has version 8, not 6")) {
            GmRun run = GmRun.of(server.url(), "kv", "cas", "a/b", "v", "--version", "6");
            assertThat(run.exitCode()).isEqualTo(ExitCode.CONFLICT);
            assertThat(run.err()).isEqualTo("error: the key has version 8, not 6\n");
        }
    }

    @Test
    void everyWriteCanNameALeader() {
        try (CannedServer server = CannedServer.json(200, WRITTEN)) {
            GmRun.of(server.url(), "kv", "put", "a/b", "v", "--if-leader", "jobs:17");
            GmRun.of(server.url(), "kv", "cas", "a/b", "v", "--version", "6", "--if-leader", "jobs:17");
            GmRun.of(server.url(), "kv", "delete", "a/b", "--if-leader", "jobs:17");

            assertThat(server.seen())
                    .extracting(CannedServer.Seen::uri)
                    .hasSize(3)
                    .containsOnly("/v1/namespaces/default/groups/jobs/if-leader/17/kv/a/b");
            assertThat(server.seen()).extracting(CannedServer.Seen::ifMatch).containsExactly("", "\"6\"", "");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "jobs", "17", "jobs:", ":17", "jobs:0", "jobs:-1", "jobs:null", "Jobs:17", "a:1/kv/b"})
    void aWriteWithAnInvalidLeaderIsNotSent(String leader) {
        try (CannedServer server = CannedServer.json(200, WRITTEN)) {
            GmRun run = GmRun.of(server.url(), "kv", "put", "a", "v", "--if-leader", leader);

            assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
            assertThat(server.seen()).isEmpty();
        }
    }

    @Test
    void aFormerLeaderHasAnExitCodeOfItsOwn() {
        try (CannedServer server = refusing(409, "not-leader")) {
            GmRun run = GmRun.of(server.url(), "kv", "put", "a", "v", "--if-leader", "jobs:17");

            assertThat(run.exitCode()).isEqualTo(6);
            assertThat(run.err()).contains("token 17 does not lead the group jobs");
        }
    }

    @Test
    void aConditionalDeletionReportsAMissingKey() {
        try (CannedServer current = refusing(404, "key-not-found")) {
            assertThat(GmRun.of(current.url(), "kv", "delete", "a", "--if-leader", "jobs:17")
                            .exitCode())
                    .isEqualTo(ExitCode.NOT_FOUND);
        }
    }

    private static CannedServer refusing(int status, String code) {
        return new CannedServer(exchange -> CannedServer.send(
                exchange,
                status,
                "application/problem+json",
                "{\"type\":\"urn:groupmembership:problem:" + code + "\"}"));
    }

    @Test
    void aKeyThatIsNotThereIsNotFound() {
        try (CannedServer server = CannedServer.problem(404, "no such key")) {
            assertThat(GmRun.of(server.url(), "kv", "get", "a").exitCode()).isEqualTo(ExitCode.NOT_FOUND);
            assertThat(GmRun.of(server.url(), "kv", "delete", "a").exitCode()).isEqualTo(ExitCode.NOT_FOUND);
        }
    }
}
