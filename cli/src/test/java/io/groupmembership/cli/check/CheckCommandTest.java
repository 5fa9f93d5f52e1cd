package io.groupmembership.cli.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.cli.CannedServer;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.GmRun;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class CheckCommandTest {
    private static final String GROUPS = """
            {"groups":[{"namespace":"default","group":"a","view":3,"members":4,"leader":"x","changedAt":"now"}]}\
            """;

    /** @param nodes as in "node-1:4" for one that lives, with 4 members, and "node-3-:0" for one that does not */
    private static CannedServer cluster(String... nodes) {
        String all = List.of(nodes).stream()
                .map(node -> node.split(":", -1))
                .map(part -> "{\"nodeId\":\"" + part[0].replaceAll("-$", "")
                        + "\",\"address\":\"http://n\",\"udp\":\"n:1\",\"hashKey\":\"0\",\"role\":\"follower\",\"live\":"
                        + !part[0].endsWith("-") + ",\"members\":" + part[1] + "}")
                .collect(Collectors.joining(","));
        // as for a caller who may not list namespaces
        return new CannedServer(exchange -> CannedServer.send(
                exchange,
                List.of("/v1/namespaces", "/v1/streams")
                                .contains(exchange.getRequestURI().getPath())
                        ? 404
                        : 200,
                "application/json",
                exchange.getRequestURI().getPath().endsWith("groups")
                        ? GROUPS
                        : "{\"leader\":\"node-1\",\"term\":3,\"nodes\":[" + all + "]}"));
    }

    @Test
    void aHealthyClusterIsReportedAsHealthy() {
        try (CannedServer server = cluster("node-1:2", "node-2:1", "node-3:1")) {
            GmRun run = GmRun.of(server.url(), "check");

            assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
            assertThat(run.out().lines())
                    .containsExactly(
                            "ok       " + server.url() + " answers",
                            "ok       a majority is up; node-1 leads",
                            "ok       3 nodes; 1 more may fail",
                            "ok       4 members in 1 group, each with a monitor");
        }
    }

    @Test
    void aNodeThatIsDownIsNamedWithWhatToDo() {
        try (CannedServer server = cluster("node-1:2", "node-2:2", "node-3-:0")) {
            GmRun run = GmRun.of(server.url(), "check");

            assertThat(run.exitCode()).isEqualTo(ExitCode.ERROR);
            assertThat(run.out())
                    .contains("failed   node-3 is down\n         -> start it, or if its disk is lost: gm nodes"
                            + " replace node-3")
                    .contains("warning  if one more of the 3 nodes fails, nobody can join or be removed");
        }
    }

    @Test
    void aLimitThatIsNearlyReachedIsAWarning() {
        // the fields of all answers that the check reads
        String answer = """
                {"nodeId":"node-1","leader":"node-1","term":3,"nodes":[],"groups":[],\
                "namespaces":[{"namespace":"shop","used":{"groups":3,"members":1},"limits":{"groups":4,"members":4}}],\
                "limits":[\
                {"name":"memory","used":429496730,"max":536870912},{"name":"store","used":74,"max":100},\
                {"name":"groups","used":0,"max":10000}]}\
                """;
        try (CannedServer server =
                new CannedServer(exchange -> CannedServer.send(exchange, 200, "application/json", answer))) {
            GmRun run = GmRun.of(server.url(), "check");

            assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
            assertThat(run.out().lines())
                    .contains(
                            "ok       limits in use: store 74 %, groups 0 %",
                            "warning  the state takes 409 of 512 MiB that the smallest heap has room for",
                            "warning  namespace shop has 3 of its 4 groups")
                    .noneMatch(line -> line.contains("of its 4 members"));
        }
    }

    @Test
    void checkAndMembersSayWhyALeaderDoesNotWork() {
        String problems = """
        {"total":1,"problems":[{"namespace":"default","group":"jobs","work":"lead","severity":"critical",\
        "reason":"LeaderStalled","detail":"the leader a runs nothing","since":"%s"}]}\
        """.formatted(Instant.now().minus(Duration.ofHours(3)));
        String others = """
        {"nodeId":"node-1","leader":"a","nodes":[],"groups":[],"namespaces":[],"memberIds":[],\
        "members":[{"memberId":"a","address":"h:1","monitor":"node-1"}]}\
        """;
        try (CannedServer server = new CannedServer(exchange -> CannedServer.send(
                exchange,
                200,
                "application/json",
                exchange.getRequestURI().getPath().endsWith("/problems") ? problems : others))) {
            String line = "LeaderStalled for 3h: the leader a runs nothing";
            assertThat(GmRun.of(server.url(), "check").out()).contains("warning  default/jobs: " + line);

            GmRun members = GmRun.of(server.url(), "members", "jobs");
            assertThat(members.err()).contains(line);
            assertThat(members.out()).contains("unavailable").doesNotContain("leading");
        }
    }

    @Test
    void oneNodeAloneIsAWarning() {
        try (CannedServer server = cluster("node-1:4")) {
            GmRun run = GmRun.of(server.url(), "check");

            assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
            assertThat(run.out()).contains("warning  the cluster has one node");
        }
    }

    @Test
    void withoutAMajorityItSaysWhatCanNotHappen() {
        try (CannedServer server = new CannedServer(exchange -> {
            boolean stale = exchange.getRequestURI().toString().contains("stale");
            CannedServer.send(
                    exchange,
                    stale ? 200 : 503,
                    stale ? "application/json" : "application/problem+json",
                    stale
                            ? "{\"term\":3,\"nodes\":[]}"
                            : "{\"status\":503,\"detail\":\"no majority of the nodes answered\"}");
        })) {
            GmRun run = GmRun.of(server.url(), "check", "--timeout", "1s");

            assertThat(run.exitCode()).isEqualTo(ExitCode.ERROR);
            assertThat(run.out()).contains("failed   the nodes have no working majority: no majority of");
        }
    }

    /** A follower of three nodes that has been declared down. Its one answer has the fields for all requests. */
    private static CannedServer follower(String nodeId, boolean hasMajority) {
        String answer = """
                {"nodeId":"ID","peerId":"ID.a","role":"follower","leader":"node-3","groups":[],"namespaces":[],\
                "peers":[{"peerId":"node-1.a"},{"peerId":"node-2.a"},{"peerId":"node-3.a"}],\
                "warnings":["DNS lookups fail: check them"],"nodes":[{"nodeId":"ID","live":false}]}\
                """.replace("ID", nodeId);
        return new CannedServer(exchange -> {
            boolean serves = hasMajority || exchange.getRequestURI().toString().matches(".*(stale|raft)");
            CannedServer.send(exchange, serves ? 200 : 503, "application/json", answer);
        });
    }

    @Test
    void nobodyIsToldToReplaceANodeThatAnswers() {
        try (CannedServer server = follower("node-1", true)) {
            assertThat(GmRun.of(server.url(), "check").out())
                    .contains("node-1 runs, but has no working connection", "node-1: DNS lookups fail")
                    .doesNotContain("replace", "is down");
        }
    }

    @Test
    void nobodyIsToldToRecoverIfAMajorityAnswers() {
        try (CannedServer one = follower("node-1", false);
                CannedServer two = follower("node-2", false)) {
            assertThat(GmRun.of(one.url() + "," + two.url(), "check", "--timeout", "3s")
                            .out())
                    .contains("enough nodes run (node-1, node-2), so check the network")
                    .doesNotContain("recover");
        }
    }

    @Test
    void aServerThatDoesNotAnswerIsNamed() {
        GmRun run = GmRun.of("http://127.0.0.1:1", "check", "--timeout", "1s");

        assertThat(run.exitCode()).isEqualTo(ExitCode.ERROR);
        assertThat(run.out()).startsWith("failed   http://127.0.0.1:1 does not answer: it can't be reached\n");
    }

    @Test
    void aMissingRightIsNotTakenForADeadNode() {
        String problem = "{\"status\":403,\"detail\":\"viewer may not list nodes\"}";
        try (CannedServer server =
                new CannedServer(exchange -> CannedServer.send(exchange, 403, "application/problem+json", problem))) {
            GmRun run = GmRun.of(server.url(), "check");

            assertThat(run.exitCode()).isEqualTo(ExitCode.ERROR);
            assertThat(run.out()).contains("refuses the check: viewer may not list nodes", "-> use a certificate");
        }
    }

    @Test
    void aNodeThatMakesNoProgressFailsAndTheReasonIsShown() {
        String stalled = """
                {"nodeId":"node-1","stall":{"part":"disk","millis":12300,"reason":"its disk has not finished a write"}}\
                """;
        try (CannedServer server =
                new CannedServer(exchange -> CannedServer.send(exchange, 200, "application/json", stalled))) {
            GmRun run = GmRun.of(server.url(), "check");

            assertThat(run.exitCode()).isEqualTo(ExitCode.ERROR);
            assertThat(run.out())
                    .contains("failed   node-1 makes no progress: for 12s, its disk has not finished a write")
                    .contains("gm nodes replace node-1");
        }
    }
}
