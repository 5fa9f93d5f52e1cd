package io.groupmembership.sidecar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.sidecar.FakeNode.Answer;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.testing.FreePorts;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The agent as a process of its own, with real signals and real commands. */
@Tag("slow")
@Needs("cc")
class AgentProcessTest extends AgentProcesses {
    @Test
    void anAgentAnswersHeartbeatsServesItsStateAndLeavesOnSigterm() throws Exception {
        int port = FreePorts.next();
        Process agent = member("--listen", "127.0.0.1:" + port);
        awaitSaid("member payments/a incarnation 17 view 3 monitor node-1");
        assertThat(node.seen("POST").getLast().body()).contains("\"address\":\"" + node.heartbeatAddress() + "\"");
        assertThat(self(port)).contains("\"incarnation\":17").contains("\"state\":\"member\"");

        signal(agent, "TERM");

        assertThat(exitCode(agent)).isZero();
        assertThat(node.seen("DELETE")).hasSize(1);
        assertThat(said()).endsWith("left payments/a incarnation 17\n");
        assertThat(stdout().afterExit()).isEmpty();
        assertThat(errors()).isEmpty();
    }

    @Test
    void aSilentStreamIsKeptIfHeartbeatsCarryNoLaterView() throws Exception {
        node.raw(": the last sign of life\n\n");
        member();
        awaitSaid("member payments/a");

        await().during(Duration.ofSeconds(2)).untilAsserted(() -> {
            assertThat(errorsSoFar()).isEmpty();
            assertThat(node.watchesSeen()).hasSize(1);
        });
    }

    /** Starts an agent, and is told by it that the member leads. */
    private Process leader(String... command) throws IOException {
        int port = FreePorts.next();
        List<String> arguments = new ArrayList<>(List.of("--listen", "127.0.0.1:" + port, "--"));
        arguments.addAll(List.of(command));
        Process agent = member(arguments.toArray(String[]::new));
        node.state(9, true);
        awaitSaid("leading payments/a token 17");
        awaitOutput("up");
        assertThat(self(port)).contains("\"leader\":true");
        return agent;
    }

    @Test
    void aLeaderWhoseCommandHasEndedLeavesAtOnce() throws Exception {
        Process agent = leader("sh", "-c", "echo up; exec sleep 60");

        signal(agent, "TERM");

        exitCode(agent);
        assertThat(node.seen("DELETE"))
                .singleElement()
                .matches(seen -> seen.path().contains("?incarnation=17&exitCode=143&ranMillis="));
        assertThat(said()).endsWith("not-leading payments/a token 17\nleft payments/a incarnation 17\n");
    }

    @Test
    void aLeaderWhoseCommandLeftAProcessBehindIsRevoked() throws Exception {
        Path end = directory.resolve("end");
        Process agent =
                leader("sh", "-c", "sleep 60 & echo up $!; until [ -e \"$0\" ]; do sleep 0.02; done", end.toString());
        try {
            Files.createFile(end);

            assertThat(exitCode(agent)).isZero();
            assertThat(node.seen("DELETE"))
                    .singleElement()
                    .matches(seen -> seen.path().endsWith("?revoke=17"));
        } finally {
            ProcessHandle.of(Long.parseLong(stdout().linesWith("up ").getFirst().substring("up ".length())))
                    .ifPresent(ProcessHandle::destroyForcibly);
        }
    }

    @Test
    void heartbeatsByUdpAndByTcpAndProbesComeToOnePort() throws Exception {
        int port = FreePorts.next();
        String place = "127.0.0.1:" + port;
        member("--heartbeat-address", place, "--probe-listen", place);
        awaitSaid("member payments/a incarnation 17 view 3 monitor node-1");
        try (HttpCall call = new HttpCall(new HostPort("127.0.0.1", port))) {
            call.send(NodeRequest.get("/readyz"), Duration.ofSeconds(10), Duration.ofSeconds(10));
            assertThat(call.status()).isEqualTo(200);
        }
        assertThat(errorsSoFar()).isEmpty();
    }

    @Test
    void aProcessThatWasStoppedPastItsLeaseSaysSoFirst() throws Exception {
        node.onJoinAdmit(17, 3);
        int port = FreePorts.next();
        Process agent = agent("--listen", "127.0.0.1:" + port);
        awaitSaid("admitted payments/a incarnation 17 view 3 monitor node-1");
        assertThat(self(port)).contains("\"state\":\"joining\"").contains("\"clock\":\"boottime\"");
        FakeMonitor monitor = confirmed(17, 50, 600);
        awaitSaid("member payments/a incarnation 17 view 3 monitor node-1");
        assertThat(self(port)).contains("\"state\":\"member\"");

        signal(agent, "STOP");
        int before = monitor.confirmed();
        // pings pile up meanwhile, and so does the news that the member is gone
        await().pollDelay(Duration.ofSeconds(2)).until(() -> true);
        node.absent(3, "crashed");
        signal(agent, "CONT");

        await().atMost(Duration.ofSeconds(20)).until(() -> {
            // a fenced agent may open another stream, on which a real node would repeat the view
            node.absent(3, "crashed");
            return !stderr().linesWith("removed payments/a").isEmpty();
        });
        assertThat(monitor.confirmed()).isGreaterThanOrEqualTo(before);
        agent.destroyForcibly();
        assertThat(said().lines().limit(4))
                .containsExactly(
                        "joining payments/a",
                        "admitted payments/a incarnation 17 view 3 monitor node-1",
                        "member payments/a incarnation 17 view 3 monitor node-1",
                        "fenced payments/a incarnation 17");
    }

    @Test
    void aFenceIsLiftedByAFreshConfirmation() throws Exception {
        node.onJoinAdmit(17, 3);
        int port = FreePorts.next();
        Process agent = agent("--listen", "127.0.0.1:" + port);
        awaitSaid("admitted");
        FakeMonitor monitor = confirmed(17, 50, 1_000);
        awaitSaid("member payments/a");
        monitor.pause();
        awaitSaid("fenced payments/a incarnation 17\n");
        assertThat(self(port))
                .contains("\"state\":\"fenced\"")
                .contains("\"leaseRemainingMillis\":0")
                .contains("\"leader\":false");
        // a short lease could expire again before the next request
        monitor.grant(20_000);
        monitor.resume();
        awaitSaid("fenced payments/a incarnation 17\nmember payments/a incarnation 17");
        assertThat(self(port)).contains("\"state\":\"member\"");
        signal(agent, "TERM");
        assertThat(exitCode(agent)).isZero();
    }

    @Test
    void aNewKeyIsFetchedByJoiningAgainAndTheLeaseGoesOn() throws Exception {
        node.onJoinAdmit(17, 3);
        agent();
        awaitSaid("admitted");
        FakeMonitor monitor = confirmed(17, 50, 20_000);
        awaitSaid("member payments/a");
        await().until(() -> node.watchesSeen().size() == 1);
        node.onJoin(Answer.of(200, FakeNode.joined(17, 3, FakeMonitor.key(2))));
        monitor.use(FakeMonitor.key(2));
        int before = monitor.confirmed();
        await().until(() -> monitor.confirmed() > before + 1);
        assertThat(node.seen("POST")).hasSize(2);
        assertThat(stderr().linesWith("fenced")).isEmpty();
        assertThat(errorsSoFar()).isEmpty();
    }

    @Test
    void aFencedCommandIsSignalledAndSignalledAgain() throws Exception {
        node.onJoinAdmit(17, 3);
        Process agent = agent(
                "--on-fence",
                "signal",
                "--",
                "sh",
                "-c",
                "trap 'echo stands back' USR1; trap 'echo goes on' CONT; trap 'exit 3' TERM; echo up;"
                        + " while :; do sleep 0.02; done");
        awaitSaid("admitted");
        FakeMonitor monitor = confirmed(17, 50, 1_000);
        awaitOutput("up\n");
        monitor.pause();
        awaitOutput("stands back\n");
        assertThat(stdout().linesWith("goes on")).isEmpty();
        monitor.resume();
        awaitOutput("goes on\n");
        assertThat(stdout().linesWith("up")).hasSize(1);
        signal(agent, "TERM");
        assertThat(exitCode(agent)).isEqualTo(3);
    }

    @Test
    void aFencedCommandIsEndedIfTheOptionsSaySo() throws Exception {
        node.onJoinAdmit(17, 3);
        Process agent = agent(
                "--on-fence=stop",
                "--",
                "sh",
                "-c",
                "sleep 300 & echo $!; trap 'echo bye; exit 7' TERM; echo up; while :; do sleep 0.02; done");
        awaitSaid("admitted");
        FakeMonitor monitor = confirmed(17, 50, 1_000);
        awaitOutput("up\n");
        monitor.pause();
        assertThat(exitCode(agent)).isEqualTo(3);
        assertThat(said()).contains("fenced payments/a incarnation 17\n");
        List<String> output = stdout().afterExit().lines().toList();
        assertThat(output.subList(1, output.size())).containsExactly("up", "bye");
        awaitEnd(ProcessHandle.of(Long.parseLong(output.getFirst())).stream().toList());
        assertThat(errors())
                .isEqualTo("gm join: the lease of payments/a incarnation 17 has run out, so its command was stopped\n");
        assertThat(node.seen("DELETE")).hasSize(1);
    }

    @Test
    void nothingIsLeftOfTheCommandOfAnAgentThatWasKilled() throws Exception {
        Process agent = member("--", "sh", "-c", "(sleep 300 & echo pid $!); sleep 300 | (echo up; cat); echo over");
        awaitOutput("up\n");
        List<ProcessHandle> started = new ArrayList<>(agent.descendants().toList());
        ProcessHandle.of(printedPid()).ifPresent(started::add);
        assertThat(started).hasSizeGreaterThan(3);

        agent.destroyForcibly();

        awaitEnd(started);
        assertThat(stdout().afterExit()).doesNotContain("over");
    }

    @Test
    void aCommandStartsWithTheFirstConfirmation() throws Exception {
        node.onJoinAdmit(17, 3);
        Process agent = agent("--", "sh", "-c", "echo up; exit 4");
        awaitSaid("admitted");
        await().pollDelay(Duration.ofMillis(300)).until(() -> true);
        assertThat(stdout().linesWith("up")).isEmpty();
        confirmed(17, 50, 60_000);
        assertThat(exitCode(agent)).isEqualTo(4);
    }

    @Test
    void theParentOfACommandReturnsItsExitCodeAndLeaves() throws Exception {
        Process agent = member(
                "--",
                "sh",
                "-c",
                "echo child $GM_NAMESPACE $GM_GROUP $GM_MEMBER_ID $GM_INCARNATION $GM_NO_LISTEN; exit 42");

        assertThat(exitCode(agent)).isEqualTo(42);
        assertThat(stdout().afterExit()).isEqualTo("child default payments a 17 true\n");
        assertThat(said().lines())
                .containsExactly(
                        "joining payments/a",
                        "admitted payments/a incarnation 17 view 3 monitor node-1",
                        "member payments/a incarnation 17 view 3 monitor node-1",
                        "left payments/a incarnation 17");
        assertThat(node.seen("DELETE")).hasSize(1);
    }

    @Test
    void aCommandFindsItsAgent() throws Exception {
        String api = "127.0.0.1:" + FreePorts.next();
        assertThat(exitCode(member("--listen", api, "--", "sh", "-c", "echo $GM_AGENT")))
                .isZero();
        assertThat(stdout().afterExit()).isEqualTo("http://" + api + "\n");
    }

    @Test
    void signalsArePassedOnToTheCommand() throws Exception {
        for (Map.Entry<String, Integer> signal :
                Map.of("TERM", 3, "INT", 4, "HUP", 5).entrySet()) {
            Process agent = member(
                    "--",
                    "sh",
                    "-c",
                    "trap 'exit 3' TERM; trap 'exit 4' INT; trap 'exit 5' HUP; echo up; while :; do sleep 0.05; done");
            awaitOutput("up\n");
            signal(agent, signal.getKey());
            assertThat(exitCode(agent)).as(signal.getKey()).isEqualTo(signal.getValue());
            assertThat(errors()).isEmpty();
        }
        assertThat(node.seen("DELETE")).hasSize(3);
    }

    @Test
    void aCommandThatASignalHasEndedIsToldByTheExitCode() throws Exception {
        Process agent = member("--", "sh", "-c", "kill -KILL $$");
        assertThat(exitCode(agent)).isEqualTo(137);
    }

    @Test
    void aCommandThatCannotBeStartedLeavesAtOnce() throws Exception {
        Process agent = member("--", directory.resolve("no-such-program").toString());
        assertThat(exitCode(agent)).isEqualTo(127);
        assertThat(errors()).startsWith("gm join: can't start the command: ").hasLineCount(1);
        assertThat(node.seen("DELETE")).hasSize(1);
    }

    @Test
    void aMemberThatWasReplacedEndsItsCommandToo() throws Exception {
        Process agent = member("--", "sh", "-c", "echo up; exec sleep 300");
        awaitOutput("up\n");
        List<ProcessHandle> children = agent.descendants().toList();
        node.absent(4, "replaced");

        assertThat(exitCode(agent)).isEqualTo(3);
        assertThat(children).isNotEmpty().noneMatch(ProcessHandle::isAlive);
        assertThat(errors()).contains("another instance has replaced it").hasLineCount(1);
    }

    @Test
    void aCommandRunsOnWhenItsMemberWasRemovedAndJoinsAgain() throws Exception {
        Process agent = member("--", "sh", "-c", "echo up; trap 'exit 9' TERM; while :; do sleep 0.05; done");
        awaitOutput("up\n");
        node.absent(3, "crashed");
        node.onJoinAdmit(18, 5);
        awaitSaid("admitted payments/a incarnation 18");
        confirmed(18, 50, 60_000);
        awaitSaid("member payments/a incarnation 18");
        assertThat(stdout().linesWith("up")).hasSize(1);
        signal(agent, "TERM");
        assertThat(exitCode(agent)).isEqualTo(9);
        assertThat(node.seen("DELETE"))
                .singleElement()
                .satisfies(leave -> assertThat(leave.path()).contains("?incarnation=18&exitCode=9&ranMillis="));
    }

    @Test
    void aMemberThatAnswersForItselfIsJoinedOnceAndWithoutAnInstance() throws Exception {
        node.onJoinAdmit(17, 3);
        Process agent = agent("--heartbeat", "tcp", "--address", "127.0.0.1:7000");
        assertThat(exitCode(agent)).isZero();
        assertThat(stdout().afterExit()).isEqualTo("member payments/a incarnation 17 view 3 monitor node-1\n");
        assertThat(errors())
                .isEqualTo("gm join: no agent keeps running: if 127.0.0.1:7000 misses 3 heartbeats in a row"
                        + " (15.0 s), payments/a is removed and must be joined again; with --keep, it joins"
                        + " again when it answers\n");
        assertThat(node.seen("POST"))
                .singleElement()
                .satisfies(join -> assertThat(join.body())
                        .contains("\"heartbeat\":\"tcp\"")
                        .doesNotContain("instance"));
        assertThat(node.watchesSeen()).isEmpty();
        assertThat(node.seen("DELETE")).isEmpty();
    }

    @Test
    void aMemberThatIsKeptAsksTheNodesForIt() throws Exception {
        node.onJoinAdmit(17, 3);
        Process agent = agent("--heartbeat", "tcp", "--address", "127.0.0.1:7000", "--keep");
        assertThat(exitCode(agent)).isZero();
        assertThat(errors()).endsWith(" payments/a is removed until it answers again\n");
        assertThat(node.seen("POST"))
                .singleElement()
                .satisfies(join -> assertThat(join.body()).contains("\"keep\":true"));
    }

    @Test
    void aRefusedJoinIsOneLineAndExitCodeOne() throws Exception {
        node.onJoin(Answer.of(400, FakeNode.problem(400, "must be lower case", "group", null)));
        Process agent = agent("--", "sh", "-c", "echo never");
        assertThat(exitCode(agent)).isEqualTo(1);
        assertThat(errors()).isEqualTo("gm join: group: must be lower case\n");
        assertThat(stdout().afterExit()).doesNotContain("never");
    }

    @Test
    void aSignalBeforeTheJoinEndsTheAgentAtOnce() throws Exception {
        Process agent = agent("--", "sh", "-c", "echo never");
        await().atMost(Duration.ofSeconds(20)).until(() -> !node.seen("POST").isEmpty());
        signal(agent, "TERM");
        assertThat(exitCode(agent)).isEqualTo(143);
        assertThat(stdout().afterExit()).doesNotContain("never");
    }

    @Test
    void badArgumentsAreOneLineAndExitCodeTwo() throws Exception {
        Process agent = agent("--listen", "nowhere");
        assertThat(exitCode(agent)).isEqualTo(2);
        assertThat(errors()).isEqualTo("gm join: --listen: must be host:port\n");
    }

    @Test
    void aPortInUseIsToldPlainly() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Process agent = agent("--listen", "127.0.0.1:" + taken.getLocalPort());
            assertThat(exitCode(agent)).isEqualTo(1);
            assertThat(errors())
                    .startsWith("gm join: --listen: 127.0.0.1:" + taken.getLocalPort())
                    .hasLineCount(1);
        }
        assertThat(node.seen).isEmpty();
    }
}
