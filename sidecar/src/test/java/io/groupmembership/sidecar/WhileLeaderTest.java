package io.groupmembership.sidecar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.sidecar.FakeNode.Answer;
import io.groupmembership.sidecar.FakeNode.Seen;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.testing.FreePorts;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code --while-leader} and {@code --check}, with real commands and signals. */
@Tag("slow")
@Needs("cc")
class WhileLeaderTest extends AgentProcesses {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String GIVE_UP = "{\"lead\":false,\"token\":17}";

    /** Leaves a process that ignores SIGTERM, has its own session, no parent and no environment. */
    private static final String STUBBORN = """
            (setsid env -i /bin/sh -c 'trap "" TERM; echo pid $$; exec sleep 60' &)
            echo pid $$; echo token $GM_FENCING_TOKEN
            exec sleep 60""";

    private long view = 8;

    @AfterEach
    void killCommand() throws IOException {
        commandProcesses().forEach(ProcessHandle::destroyForcibly);
    }

    private Process standby(String options, String script) throws IOException {
        List<String> arguments =
                new ArrayList<>(List.of(("--while-leader " + options).strip().split(" ")));
        arguments.addAll(List.of("--", "sh", "-c", script));
        return member(arguments.toArray(String[]::new));
    }

    private void view(String leader, boolean drained, boolean ready, long order) {
        view++;
        node.state(view, leader.equals("a"), drained, ready, order);
    }

    private void lead() {
        view("a", false, true, 17);
    }

    /** The processes that have printed their ids, and are neither gone nor zombies. */
    private List<ProcessHandle> commandProcesses() {
        return stdout().linesWith("pid ").stream()
                .flatMap(line -> ProcessHandle.of(Long.parseLong(line.substring(4))).stream())
                .filter(process -> process.info().command().isPresent())
                .toList();
    }

    private void awaitProcesses(int count) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> commandProcesses().size() == count);
    }

    private void awaitAmendment(String body) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> node.amendments().stream().map(Seen::body).anyMatch(body::equals));
    }

    private static int status(int port, String method, String path) throws IOException {
        try (HttpCall call = new HttpCall(new HostPort("127.0.0.1", port))) {
            call.send(new NodeRequest(method, path, List.of(), null), TIMEOUT, TIMEOUT);
            return call.status();
        }
    }

    @Test
    void aDrainedLeaderGivesUpOnceItsLastProcessHasEndedAndRunsAgainWithANewToken() throws Exception {
        standby("--stop-time 500ms --stop-grace 500ms", STUBBORN);
        view("b", false, true, 17);
        awaitSaid("member payments/a");
        assertThat(stdout().file()).isEmptyFile();
        lead();
        awaitOutput("token 17");
        awaitProcesses(2);

        view("a", true, true, 17);

        awaitAmendment(GIVE_UP);
        assertThat(commandProcesses()).isEmpty();
        view("a", false, true, 20);
        awaitOutput("token 20");
        awaitSaid("stopped payments/a token 17\n");
        awaitError("got SIGKILL");
        assertThat(errorsSoFar())
                .containsExactly("gm join: token 17: the command has not ended in time, and got SIGKILL");
    }

    @Test
    void aCommandGetsOneSigtermAndIsKilledBeforeTheLeaseEnds() throws Exception {
        node.onJoinAdmit(17, 3);
        agent("--while-leader", "--", "sh", "-c", "trap 'echo asked' TERM; echo pid $$; while :; do sleep 0.05; done");
        awaitSaid("admitted");
        FakeMonitor monitor = confirmed(17, 50, 9_000);
        lead();
        awaitProcesses(1);

        monitor.pause();

        awaitSaid("fenced");
        assertThat(commandProcesses()).isEmpty();
        assertThat(stdout().linesWith("asked")).hasSize(1);
        awaitError("stopping the command, because no heartbeat has renewed the lease in time");
    }

    @ParameterizedTest
    @ValueSource(strings = {"STOP", "KILL"})
    void theLauncherEndsAllProcessesOfAnAgentThatGets(String signal) throws Exception {
        node.onJoin(
                Answer.of(201, FakeNode.joined(17, 3).replace("5000", "50").replace("\"misses\":3", "\"misses\":99")));
        Process agent = agent("--while-leader", "--stop-time", "1s", "--", "sh", "-c", STUBBORN);
        awaitSaid("admitted");
        confirmed(17, 50, 4_000);
        lead();
        awaitProcesses(2);

        signal(agent, signal);

        awaitProcesses(0);
        if (signal.equals("STOP")) {
            signal(agent, "CONT");
            awaitAmendment(GIVE_UP);
            assertThat(agent.isAlive()).as("it stands by again").isTrue();
        }
    }

    @Test
    void aPolicyThatShrinksPostponesSigtermAlthoughTheLeaseEndsAsBefore() throws Exception {
        node.onJoin(Answer.of(201, FakeNode.joined(17, 3).replace("\"misses\":3", "\"misses\":10")));
        agent("--while-leader", "--stop-time", "30s", "--", "sh", "-c", "echo pid $$; exec sleep 60");
        awaitSaid("admitted");
        // leaves 35.8 s, so SIGTERM is due 5.6 s after each heartbeat
        FakeMonitor monitor = confirmed(17, 50, 43_000);
        lead();
        awaitProcesses(1);

        monitor.grant(15_000);

        await().during(Duration.ofSeconds(7))
                .atMost(TIMEOUT)
                .until(() -> commandProcesses().size() == 1);
        awaitError("the command has 3625ms to stop instead of 30s");
    }

    @Test
    void theLauncherSurvivesASignalToTheAgentsProcessGroup() throws Exception {
        prefix = List.of("setsid");
        Process agent = standby("--stop-time 200ms", STUBBORN);
        lead();
        awaitProcesses(2);

        assertThat(new ProcessBuilder("sh", "-c", "kill -KILL -" + agent.pid())
                        .start()
                        .waitFor())
                .isZero();

        awaitProcesses(0);
    }

    @Test
    void aCommandIsStoppedIfItsLauncherIsKilled() throws Exception {
        Process agent = standby("", STUBBORN);
        lead();
        awaitProcesses(2);

        launcherOf(agent).destroyForcibly();

        awaitAmendment(GIVE_UP);
        assertThat(commandProcesses()).isEmpty();
        awaitError("killing the command, because its launcher has ended");
    }

    @Test
    void aCommandThatEndsByItselfTakesItsProcessesWithIt() throws Exception {
        Process agent = standby("--stop-time 200ms", STUBBORN);
        lead();
        awaitProcesses(2);
        awaitSaid("started");

        String started = stderr().linesWith("started payments/a").getFirst();
        ProcessHandle.of(Long.parseLong(started.replaceAll(".* pid ", "")))
                .orElseThrow()
                .destroyForcibly();

        assertThat(exitCode(agent)).isEqualTo(137);
        assertThat(commandProcesses()).isEmpty();
        assertThat(node.seen("DELETE"))
                .singleElement()
                .matches(seen -> seen.path().contains("?incarnation=17&exitCode=137&ranMillis="));
    }

    @Test
    void signalsGoToTheCommandAndOnlySigtermEndsTheAgent() throws Exception {
        Process agent =
                standby("", "trap 'echo reloads' HUP; trap 'exit 7' TERM; echo up; while :; do sleep 0.02; done");
        lead();
        awaitOutput("up");

        signal(agent, "HUP");
        awaitOutput("reloads");
        signal(agent, "TERM");

        assertThat(exitCode(agent)).isEqualTo(7);
    }

    @Test
    void aStopTimeThatDoesNotFitIsRefusedBeforeTheJoin() throws Exception {
        node.view("{\"intervalMillis\":5000,\"misses\":3,\"maxMembers\":10}");

        assertThat(exitCode(agent("--while-leader", "--stop-time", "8s", "--", "true")))
                .isEqualTo(2);

        assertThat(errors())
                .startsWith("gm join: --stop-time: 8s does not fit: the group's policy leaves less than 7250ms");
        assertThat(node.seen("POST")).isEmpty();
    }

    @Test
    void itIsRefusedAfterTheJoinIfNoNodeShowsThePolicy() throws Exception {
        node.onJoinAdmit(17, 3);

        assertThat(exitCode(agent("--while-leader", "--stop-time", "8s", "--", "true")))
                .isEqualTo(2);

        assertThat(errors()).contains("--stop-time: 8s does not fit").hasLineCount(1);
    }

    @Test
    void aJobIsSkippedIfAnotherMemberLeads() throws Exception {
        Process agent = standby("--or-skip --hold 0s", "echo ran");
        view("b", false, true, 17);
        lead();

        assertThat(exitCode(agent)).isEqualTo(75);
        assertThat(stdout().afterExit()).isEmpty();
    }

    /** The member joins in view 3, and its first event is of view 9. */
    @ParameterizedTest
    @CsvSource({"9, 75, ''", "3, 0, ran"})
    void aJobIsSkippedIfTheRecordShowsThatAnotherMemberHasLedSinceItsJoin(long handoverView, int code, String output)
            throws Exception {
        node.view("""
                {"recorded":true,"terms":[{"memberId":"a","token":17,"view":%d,"end":null},\
                {"memberId":"b","token":16,"view":null,"end":{"view":%1$d,"reason":"left"}}]}""".formatted(handoverView));
        Process agent = standby("--or-skip --hold 0s", "echo ran");
        view = 8;

        lead();

        assertThat(exitCode(agent)).isEqualTo(code);
        assertThat(stdout().afterExit().strip()).isEqualTo(output);
    }

    /** Nodes of 0.6.0 refuse to show the record to a caller with only the rights of an agent. */
    @ParameterizedTest
    @CsvSource({"b, 75, ''", "a, 0, ran"})
    void theReplayedViewsDecideIfTheRecordIsForbidden(String firstLeader, int code, String output) throws Exception {
        node.view(Answer.of(403, FakeNode.problem(403, "no right", null, null)));
        Process agent = standby("--or-skip --hold 0s", "echo ran");
        await().until(() -> !node.watchesSeen().isEmpty());
        String event = "event: view\ndata: {\"view\":%d,\"leader\":\"%s\"}\n\n";
        node.onWatch(Answer.of(200, event.formatted(3, firstLeader) + event.formatted(4, "a")));
        view = 3;

        lead();

        assertThat(exitCode(agent)).isEqualTo(code);
        assertThat(stdout().afterExit().strip()).isEqualTo(output);
        assertThat(node.watchesSeen().getLast().lastEventId()).isEqualTo("2");
    }

    /** A node that has forgotten a view begins its stream with the present one. */
    @Test
    void aJobDoesNotRunIfTheReplayLacksAView() throws Exception {
        node.view(Answer.of(403, FakeNode.problem(403, "no right", null, null)));
        Process agent = standby("--or-skip", "echo ran");
        await().until(() -> !node.watchesSeen().isEmpty());
        node.onWatch(Answer.of(200, "event: view\ndata: {\"view\":4,\"leader\":\"a\"}\n\n"));
        view = 3;

        lead();

        stderr().await("nor all views since the join");
        signal(agent, "TERM");
        assertThat(exitCode(agent)).isEqualTo(143);
        assertThat(stdout().afterExit()).isEmpty();
    }

    @Test
    void aJobDoesNotRunWhileTheRecordCannotBeRead() throws Exception {
        node.view(Answer.of(403, FakeNode.problem(403, "no right", null, null)));
        Process agent = standby("--or-skip --hold 0s", "echo ran");
        view = 8;

        lead();

        await().until(() -> node.seen("GET").stream()
                        .filter(get -> get.path().contains("/leaders"))
                        .count()
                > 1);
        signal(agent, "TERM");
        assertThat(exitCode(agent)).isEqualTo(143);
        assertThat(stdout().afterExit()).isEmpty();
    }

    @Test
    void aJobIsSkippedIfItsLastRunStillHasTheName() throws Exception {
        node.onJoin(Answer.of(409, FakeNode.problem(409, "another instance", null, 12L)));

        assertThat(exitCode(agent("--while-leader", "--or-skip", "--", "true"))).isEqualTo(75);

        assertThat(node.seen("POST"))
                .singleElement()
                .matches(join -> !join.body().contains("replaces"));
    }

    @Test
    void aJobHoldsTheLeadAndReturnsItsOwnExitCode() throws Exception {
        int port = FreePorts.next();
        Process agent = standby("--or-skip --hold 1h --probe-listen 127.0.0.1:" + port, "exit 5");
        view = 2; // the first event is of the join, so no record is needed
        lead();
        awaitSaid("stopped payments/a token 17");
        assertThat(status(port, "GET", "/leader")).isEqualTo(503);
        assertThat(stderr().linesWith("not-leading")).isEmpty();

        signal(agent, "TERM");

        assertThat(exitCode(agent)).isEqualTo(5);
    }

    @Test
    void aStandbyLeadsUncheckedAndGivesUpWhenItsCheckFails() throws Exception {
        Path healthy = directory.resolve("healthy");
        int port = FreePorts.next();
        member(
                "--while-leader",
                "--probe-listen=127.0.0.1:" + port,
                "--check=test -e " + healthy,
                "--check-interval=50ms",
                "--",
                "sh",
                "-c",
                "echo pid $$; exec sleep 60");
        assertThat(node.seen("POST").getFirst().body()).contains("\"standby\":true");
        view("a", false, false, 17);
        awaitProcesses(1);
        assertThat(status(port, "GET", "/leader")).isEqualTo(503);

        Files.createFile(healthy);
        awaitAmendment("{\"ready\":true}");
        for (String method : List.of("GET", "HEAD", "OPTIONS", "POST")) {
            assertThat(status(port, method, "/leader")).isEqualTo(200);
        }

        Files.delete(healthy);
        awaitAmendment(GIVE_UP);
        assertThat(commandProcesses()).isEmpty();
        assertThat(status(port, "GET", "/serving")).isEqualTo(503);
        awaitError("giving up the lead for at least 2 s, because the check fails");
    }

    @Test
    void aMemberLeadsAndServesOnlyWhileItsCheckPasses() throws Exception {
        Path healthy = Files.createFile(directory.resolve("healthy"));
        int port = FreePorts.next();
        member("--listen=127.0.0.1:" + port, "--check=test -e " + healthy, "--check-interval=50ms");
        assertThat(node.seen("POST").getFirst().body()).contains("\"ready\":false");
        awaitAmendment("{\"ready\":true}");
        lead();
        awaitSaid("leading payments/a token 17");
        assertThat(status(port, "HEAD", "/serving")).isEqualTo(200);

        Files.delete(healthy);

        awaitAmendment("{\"ready\":false}");
        assertThat(self(port)).contains("\"leader\":false");
        assertThat(status(port, "GET", "/serving")).isEqualTo(503);
        assertThat(status(port, "GET", "/readyz")).isEqualTo(200);
        awaitSaid("not-ready payments/a: the check's command exited with 1");
    }
}
