package io.groupmembership.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.testing.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class GmCommandTest {
    private static final String VIEW = """
        {"namespace":"default","group":"payments","view":3,"leader":"a","members":[
         {"memberId":"a","address":"10.1.2.3:7000","incarnation":17,"monitor":"node-1","fenced":true,
          "metadata":{"zone":"eu-1"},"later":1},
         {"memberId":"bb","address":"10.1.2.4:7000","incarnation":18,"monitor":"node-2","fenced":false,
          "metadata":{}}]}\
        """;

    @Test
    void membersAreATableInJoinOrder() {
        try (CannedServer server = CannedServer.json(200, VIEW)) {
            // When
            GmRun run = GmRun.of(server.url(), "members", "payments", "-o", "wide");

            // Then
            assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
            assertThat(run.out().lines())
                    .containsExactly(
                            "MEMBER   ADDRESS         INCARNATION   MONITOR   STATE     LEASE   METADATA",
                            "a        10.1.2.3:7000   17            node-1    leading   yes     zone=eu-1",
                            "bb       10.1.2.4:7000   18            node-2    serving   no      -");
            assertThat(run.err().lines()).containsExactly("view 3, 2 members, a leads");
            assertThat(server.seen().getFirst().uri()).isEqualTo("/v1/namespaces/default/groups/payments");
        }
    }

    @Test
    void jsonHasEveryFieldThatTheServerSent() {
        try (CannedServer server = CannedServer.json(200, VIEW)) {
            GmRun run = GmRun.of(server.url(), "members", "payments", "-o", "json", "--stale");
            assertThat(run.out()).contains("\"later\" : 1");
            assertThat(server.seen().getFirst().uri()).endsWith("/groups/payments?consistency=stale");
        }
    }

    @Test
    void membersAreSelectedByTheirMetadataAsWithKubectl() {
        try (CannedServer server = CannedServer.json(200, VIEW)) {
            GmRun run = GmRun.of(server.url(), "members", "payments", "-l", "zone=eu-1,role", "-l", "tags==a\\,b=c");

            assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
            assertThat(run.err().lines()).containsExactly("view 3, 2 matching members");
            assertThat(server.seen().getFirst().uri())
                    .endsWith("/groups/payments?metadata=zone:eu-1&metadata=role&metadata=tags:a%2Cb=c");
        }
    }

    @Test
    void aFilteredWatchHasALineForEachView() {
        String events = """
            event: view
            id: 4
            data: {"namespace":"default","group":"payments","view":4,"leader":"a","joined":[],"left":[]}

            """;
        try (CannedServer server =
                new CannedServer(exchange -> CannedServer.send(exchange, 200, "text/event-stream", events))) {
            GmRun run = GmRun.of(server.url(), "watch", "payments", "-l", "zone=eu-1", "--events", "1");

            assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
            assertThat(run.out()).contains("view 4", "no matching member", "leader a");
            assertThat(server.seen().getFirst().uri()).endsWith("/groups/payments?watch=true&metadata=zone:eu-1");
        }
    }

    @Test
    void groupsAreThoseOfTheNamespaceUnlessAllAreWanted() {
        String groups = """
            {"groups":[
             {"namespace":"default","group":"payments","view":3,"members":2,"leader":"a","changedAt":"2020-01-01T00:00:00Z"},
             {"namespace":"other","group":"empty","view":9,"members":0,"leader":null,"changedAt":"2020-01-01T00:00:00Z"}]}\
            """;
        try (CannedServer server = CannedServer.json(200, groups)) {
            assertThat(GmRun.of(server.url(), "groups").out().lines().map(line -> line.replaceAll(" +", " ")))
                    .first()
                    .isEqualTo("GROUP VIEW MEMBERS LEADER CHANGED");
            assertThat(GmRun.of(server.url(), "groups").out())
                    .contains("payments")
                    .doesNotContain("empty");
            assertThat(GmRun.of(server.url(), "groups", "-A").out().lines()).hasSize(3);
            assertThat(GmRun.of(server.url(), "groups", "-n", "other").out()).contains("empty   9      0         -");
        }
    }

    @ParameterizedTest
    @CsvSource({"400,1", "403,1", "404,3", "409,4", "412,4", "413,1", "500,1"})
    void aRefusalIsOneLineAndAnExitStatus(int httpStatus, int exitCode) {
        try (CannedServer server = CannedServer.problem(httpStatus, "that is not so")) {
            GmRun run = GmRun.of(server.url(), "leave", "payments", "a");
            assertThat(run.exitCode()).isEqualTo(exitCode);
            assertThat(run.err()).isEqualTo("error: that is not so\n");
            assertThat(run.out()).isEmpty();
        }
    }

    @Test
    void aServerErrorIsShownWithItsRequestId() {
        for (int status : List.of(500, 409)) {
            try (CannedServer server = new CannedServer(exchange -> {
                exchange.getResponseHeaders().set("X-Request-Id", "3f2a");
                CannedServer.send(exchange, status, "application/problem+json", "{\"detail\":\"the node failed\"}");
            })) {
                assertThat(GmRun.of(server.url(), "groups").err())
                        .isEqualTo("error: the node failed" + (status == 500 ? " (request 3f2a)" : "") + "\n");
            }
        }
    }

    @Test
    void aClusterWithoutAMajorityIsUnavailable() {
        try (CannedServer server = CannedServer.problem(503, "no majority of the nodes answers")) {
            GmRun run = GmRun.of(server.url(), "groups", "--timeout", "300ms");
            assertThat(run.exitCode()).isEqualTo(ExitCode.UNAVAILABLE);
            assertThat(run.err()).isEqualTo("error: no majority of the nodes answers\n");
        }
    }

    @Test
    void anUnexpectedFailureNamesItsClassOnlyIfTheMessageHasNoReason() {
        assertThat(CliFailure.describe(new AccessDeniedException("a"))).isEqualTo("a: permission denied");
        assertThat(CliFailure.describe(new NoSuchFileException("a"))).isEqualTo("a: no such file or directory");
        assertThat(CliFailure.describe(new FileSystemException("a", "b", "Too many links")))
                .isEqualTo("a -> b: Too many links");
        assertThat(CliFailure.describe(new IOException("Broken pipe"))).isEqualTo("Broken pipe");
        assertThat(CliFailure.describe(new IOException())).isEqualTo("java.io.IOException");
        assertThat(CliFailure.describe(new NotDirectoryException("a"))).endsWith("NotDirectoryException: a");
    }

    @Test
    void ifNoNodeAnswersTheErrorSaysWhatToTry() throws Exception {
        int free = FreePorts.next();
        GmRun run = GmRun.of("127.0.0.1:" + free, "groups");
        assertThat(run.exitCode()).isEqualTo(ExitCode.UNAVAILABLE);
        assertThat(run.err())
                .isEqualTo("error: no node answers at http://127.0.0.1:" + free + ": is the cluster running?"
                        + " try: ./gm up\n");
    }

    @Test
    void wrongUsageIsOneLineAndNoServerIsAsked() {
        try (CannedServer server = CannedServer.json(200, VIEW)) {
            for (List<String> arguments : List.of(
                    List.of("members"),
                    List.of("members", "UPPER"),
                    List.of("members", "../etc"),
                    List.of("members", "g", "-o", "xml"),
                    List.of("members", "g", "-l", ""),
                    List.of("members", "g", "-l", "=eu-1"),
                    List.of("members", "g", "-l", "zone!=eu-1"),
                    List.of("members", "g", "-l", "!zone"),
                    List.of("members", "g", "-l", "zone in (a,b)"),
                    List.of("watch", "-l", "zone=eu-1"),
                    List.of("groups", "--timeout", "soon"),
                    List.of("groups", "--server", "ftp://x"),
                    List.of("no-such-command"),
                    List.of("kv", "cas", "k", "v", "--version", "x"),
                    List.of("kv", "get", "a//b"),
                    List.of("up", "--nodes", "many"))) {
                GmRun run = GmRun.of(server.url(), arguments.toArray(String[]::new));
                assertThat(run.exitCode()).as("%s", arguments).isEqualTo(ExitCode.USAGE);
                assertThat(run.err().lines()).as("%s", arguments).hasSize(1);
                assertThat(run.err()).startsWith("error: ");
            }
            assertThat(server.seen()).isEmpty();
        }
    }

    @Test
    void leavingSendsTheIncarnationToRemove() {
        String left = "{\"namespace\":\"default\",\"group\":\"g\",\"memberId\":\"a\",\"incarnation\":9,\"view\":4}";
        try (CannedServer server = CannedServer.json(200, left)) {
            GmRun run = GmRun.of(server.url(), "leave", "g", "a", "--incarnation", "9");
            assertThat(run.out()).isEqualTo("a (incarnation 9) left g: view 4\n");
            assertThat(server.seen().getFirst().method()).isEqualTo("DELETE");
            assertThat(server.seen().getFirst().uri())
                    .isEqualTo("/v1/namespaces/default/groups/g/members/a?incarnation=9");
        }
    }

    @Test
    void aMemberWithALeaseIsOutWhenThatHasRunOut() {
        String revoked = "{\"namespace\":\"default\",\"group\":\"g\",\"memberId\":\"a\",\"incarnation\":17}";
        try (CannedServer server = CannedServer.json(202, revoked)) {
            GmRun run = GmRun.of(server.url(), "leave", "g", "a");
            assertThat(run.exitCode()).isZero();
            assertThat(run.out())
                    .isEqualTo("a (incarnation 17) is revoked and will be removed from g when its lease expires\n");
            assertThat(GmRun.of(server.url(), "leave", "g", "a", "-o", "json").out())
                    .contains("\"incarnation\" : 17");
        }
    }

    @Test
    void onlyThePolicyFieldsGivenAsOptionsChange() {
        try (CannedServer server =
                CannedServer.json(200, "{\"intervalMillis\":5000,\"misses\":3,\"maxMembers\":100}")) {
            GmRun run = GmRun.of(server.url(), "policy", "g", "--interval", "1s");
            assertThat(run.exitCode()).isZero();
            assertThat(server.seen()).extracting(CannedServer.Seen::method).containsExactly("GET", "GET", "PUT");
            assertThat(server.seen().getLast().body())
                    .isEqualTo("{\"intervalMillis\":1000,\"misses\":3,\"maxMembers\":100}");
        }
    }

    @Test
    void whyAMemberIsGoneIsShownWithItsEvidence() {
        String removal = """
            {"memberId":"b","incarnation":9,"view":4,"reason":"crashed","monitor":"node-2","committedBy":"node-1",
             "removedAt":"2026-01-01T00:00:00Z","lastAckMillisAgo":15010,
             "probes":[{"by":"node-3","path":"udp","result":"no answer"}],"monitorHealth":{"loopLagMillis":3}}\
            """;
        try (CannedServer server = explaining("default", removal)) {
            String out = GmRun.of(server.url(), "explain", "g", "b").out();
            assertThat(out.lines().map(line -> line.replaceAll(" +", " ")))
                    .startsWith("b was removed from default/g in view 4: no answer to node-3")
                    .contains("REASON crashed", "LAST HEARD 15.0 s before", "node-3 udp - no answer");
            assertThat(out).doesNotContain("without an agent");
        }
        try (CannedServer server = explaining("default", removal.replace("udp", "tcp"))) {
            assertThat(GmRun.of(server.url(), "explain", "g", "b").out())
                    .endsWith("\n\nA member without an agent must be joined again. With gm join --keep,"
                            + " it joins again by itself when it answers.\n");
        }
        String kept = removal.replace("udp", "tcp").replace("\"view\":4", "\"view\":4,\"kept\":true");
        try (CannedServer server = explaining("default", kept)) {
            assertThat(GmRun.of(server.url(), "explain", "g", "b").out())
                    .endsWith(
                            "\n\nIt was joined with --keep, so it joins again when it answers, if the limits leave room.\n");
        }
    }

    /** Has payments with its members a and bb, of which bb is silent, and one answer about removals. */
    private static CannedServer explaining(String notFound, String removal) {
        return new CannedServer(exchange -> {
            String path = exchange.getRequestURI().getPath();
            if (path.endsWith("/silent")) {
                CannedServer.send(exchange, 200, "application/json", """
                    {"total":1,"members":[{"namespace":"default","group":"payments","memberId":"bb","incarnation":18,
                     "monitor":"node-1","missed":2,"misses":3}]}\
                    """);
                return;
            }
            boolean asked = path.contains("/removals/");
            int status = asked && removal.isEmpty() ? 404 : 200;
            CannedServer.send(
                    exchange, status, "application/json", !asked ? VIEW : removal.isEmpty() ? notFound : removal);
        });
    }

    @Test
    void aCurrentMemberIsReportedAsStillInTheGroup() {
        String notFound = "{\"title\":\"not found\",\"status\":404,\"detail\":\"no removal of a is on record\"}";
        String removal = """
            {"memberId":"a","incarnation":9,"view":2,"reason":"crashed","monitor":"node-2","committedBy":"node-1",
             "removedAt":"2026-01-01T00:00:00Z","lastAckMillisAgo":1,"probes":[],"monitorHealth":{}}\
            """;
        try (CannedServer never = explaining(notFound, "");
                CannedServer once = explaining(notFound, removal)) {
            GmRun first = GmRun.of(never.url(), "explain", "payments", "a");
            assertThat(first.exitCode()).isZero();
            assertThat(first.out()).isEqualTo("a is in default/payments: incarnation 17, monitor node-1, leading\n");

            assertThat(GmRun.of(once.url(), "explain", "payments", "a").out())
                    .startsWith(
                            "a is in default/payments: incarnation 17, monitor node-1, leading\n\nBefore that:\na was removed");

            assertThat(GmRun.of(never.url(), "explain", "payments", "bb").out())
                    .endsWith(", missed 2 of 3 heartbeats: if it stays silent, it will be removed\n");

            GmRun nobody = GmRun.of(never.url(), "explain", "payments", "nobody");
            assertThat(nobody.exitCode()).isEqualTo(ExitCode.NOT_FOUND);
            assertThat(nobody.err())
                    .isEqualTo("error: nobody is not in default/payments, and no removal is on record at " + never.url()
                            + "\n");
        }
    }

    @Test
    void aMisspeltCommandOrOptionGetsASuggestion() {
        assertThat(GmRun.of("", "grops").err())
                .isEqualTo("error: no such command: 'grops': did you mean groups?: see gm --help\n");
        assertThat(GmRun.of("", "kv", "putt").err()).contains("no such command: 'putt'", "did you mean put?");
        assertThat(GmRun.of("", "groups", "--sever", "x").err())
                .contains("no such option: '--sever'", "did you mean --server?");
        assertThat(GmRun.of("", "members", "--stael").err())
                .isEqualTo("error: no such option: '--stael': did you mean --stale?: see gm members --help\n");
        assertThat(GmRun.of("", "members", "--xyzzy").err()).contains("no such option: '--xyzzy'", "after --");
        assertThat(GmRun.of("", "members", "a", "b").err()).contains("unexpected argument: 'b'");
        assertThat(GmRun.of("", "members", "--sever=x", "a").err())
                .contains("no such option: '--sever=x'", "did you mean --server?")
                .doesNotContain("after --");
    }

    @Test
    void everyCommandReadsItsArgumentsByOneRule() {
        List<CommandLine> commands = new ArrayList<>(List.of(GmCommand.commandLine(
                new Invocation(Path.of(""), Map.of(), InputStream.nullInputStream(), System.out, System.err))));
        // only the first reads files in the place of arguments
        assertThat(commands.getFirst().isExpandAtFiles()).isFalse();
        for (int i = 0; i < commands.size(); i++) {
            commands.addAll(commands.get(i).getSubcommands().values());
        }
        assertThat(commands)
                .hasSizeGreaterThan(30)
                .allSatisfy(command -> assertThat(command.isUnmatchedOptionsArePositionalParams())
                        .as(command.getCommandName())
                        .isTrue());
    }

    @Test
    void aTokenThatComesByAPipeServesEveryRequest() {
        List<String> authorizations = new CopyOnWriteArrayList<>();
        try (CannedServer server = new CannedServer(exchange -> {
            authorizations.add(exchange.getRequestHeaders().getFirst("Authorization"));
            CannedServer.send(
                    exchange, 200, "application/json", "{\"intervalMillis\":5000,\"misses\":3,\"maxMembers\":100}");
        })) {
            GmRun run = GmRun.withInput(server.url(), "secret\n", "policy", "g", "--misses", "4", "--token-file", "-");
            assertThat(run.exitCode()).as("%s", run).isZero();
            assertThat(authorizations).hasSizeGreaterThan(1).containsOnly("Bearer secret");
        }
    }

    @Test
    void aRehearsalRunsEachLineAndPrintsNothing() {
        try (CannedServer server = CannedServer.json(200, VIEW)) {
            GmRun run = GmRun.withInput(
                    server.url(), "members payments -o wide\nno-such-command\nmembers web\n", "rehearse");
            assertThat(run).isEqualTo(new GmRun(ExitCode.OK, "", ""));
            assertThat(server.seen())
                    .extracting(CannedServer.Seen::uri)
                    .containsSubsequence("/v1/namespaces/default/groups/payments", "/v1/namespaces/default/groups/web");
        }
    }

    @Test
    void helpAndCompletionKnowEveryCommand() {
        String help = GmRun.of("", "--help").out();
        String completion = GmRun.of("", "completion", "bash").out();
        for (String command : List.of(
                "up",
                "down",
                "status",
                "join",
                "leave",
                "groups",
                "members",
                "watch",
                "ui",
                "nodes",
                "kv",
                "explain",
                "policy",
                "certs",
                "backup",
                "restore",
                "recover",
                "bench",
                "completion",
                "version")) {
            assertThat(help).contains("  " + command);
            assertThat(completion).contains(command);
        }
        assertThat(help).contains("Exit status").doesNotContain("train", "rehearse");
    }

    @Test
    void evictPointsToLeave() {
        assertThat(GmRun.of("", "evict", "jobs", "a").err()).contains("no such command: 'evict': did you mean leave?");
    }
}
