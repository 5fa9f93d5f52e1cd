package io.groupmembership.sidecar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.groupmembership.sidecar.FakeNode.Answer;
import io.groupmembership.sidecar.FakeNode.Seen;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a leader's command is stopped, and what it gets from the agent. */
@Tag("slow")
@Needs("cc")
class StopTest extends AgentProcesses {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String IDLE = "echo up; while :; do sleep 0.05 & wait; done 2>/dev/null";

    private Process leader(String script, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("--while-leader"));
        arguments.addAll(List.of(options));
        arguments.addAll(List.of("--", "sh", "-c", script));
        Process agent = member(arguments.toArray(String[]::new));
        view(9, false);
        awaitOutput("up\n");
        return agent;
    }

    private void view(long view, boolean drained) {
        node.state(view, true, drained, true, 17);
    }

    private static void end(Process agent, String victim) throws IOException, InterruptedException {
        switch (victim) {
            case "agent" -> agent.destroyForcibly();
            case "launcher" -> launcherOf(agent).destroyForcibly();
            default -> signal(agent, "TERM");
        }
    }

    private boolean hasGivenUp() {
        return node.amendments().stream().map(Seen::body).anyMatch(body -> body.contains("\"lead\":false"));
    }

    private void awaitGivenUp() {
        await().atMost(TIMEOUT).until(this::hasGivenUp);
    }

    @Test
    void aProgramBehindAStartScriptWithoutAnyMarkEndsBeforeTheMemberLeaves() throws Exception {
        Process agent = leader("ulimit -w unlimited; env -i /bin/sh -c 'echo pid $$; echo up; exec sleep 60'; true");
        ProcessHandle program = ProcessHandle.of(printedPid()).orElseThrow();

        signal(agent, "TERM");

        assertThat(exitCode(agent)).isEqualTo(143);
        assertThat(program.isAlive()).isFalse();
    }

    @Test
    void onlyTheFirstProcessGetsTheChosenSignalAndTheOthersAfterIt() throws Exception {
        leader(
                "trap 'sleep 0.3; echo first; exit' USR1; (trap 'echo second; exit' USR1; " + IDLE + ") & wait",
                "--stop-signal=sigusr1",
                "--stop-target=first");

        view(10, true);

        awaitGivenUp();
        assertThat(stdout().linesWith("up", "first", "second")).containsExactly("up", "first", "second");
        assertThat(errorsSoFar()).isEmpty();
    }

    private FakeMonitor leaderThatEndsWhenTold(Path told) throws IOException {
        node.onJoin(
                Answer.of(201, FakeNode.joined(17, 3).replace("5000", "50").replace("\"misses\":3", "\"misses\":99")));
        String stop = "echo asked; until [ -e " + told + " ]; do sleep 0.05; done; echo finished; exit";
        agent(
                "--while-leader",
                "--stop-time=200ms",
                "--stop-grace=1m",
                "--",
                "sh",
                "-c",
                "trap '" + stop + "' TERM; " + IDLE);
        awaitSaid("admitted");
        FakeMonitor monitor = confirmed(17, 50, 3_000);
        view(9, false);
        awaitOutput("up\n");
        view(10, true);
        awaitOutput("asked");
        return monitor;
    }

    @Test
    void aPlannedStopKeepsTheLeadForLongerThanALease() throws Exception {
        Path told = directory.resolve("told");
        leaderThatEndsWhenTold(told);

        await().during(Duration.ofSeconds(4)).atMost(TIMEOUT).until(() -> !hasGivenUp());
        Files.createFile(told);

        awaitGivenUp();
        assertThat(stdout().linesWith("finished")).hasSize(1);
    }

    @Test
    void theLeaseEndsAGraceTime() throws Exception {
        leaderThatEndsWhenTold(directory.resolve("never")).pause();

        awaitSaid("fenced");

        awaitSaid("stopped");
        awaitError("got SIGKILL");
    }

    @Test
    void theLeadMovesOnlyAfterTheStopCommand() throws Exception {
        leader("trap 'echo ended; exit' TERM; " + IDLE, "--stop-command", "sleep 0.3; echo demoted $GM_FENCING_TOKEN");

        view(10, true);

        awaitGivenUp();
        assertThat(stdout().linesWith("up", "ended", "demoted")).containsExactly("up", "ended", "demoted 17");
    }

    @Test
    void aStopCommandThatFailsHoldsTheLeadUntilTheLeaseExpires() throws Exception {
        Process agent = leader(IDLE, "--stop-command", "exit 4");

        view(10, true);

        assertThat(exitCode(agent)).isOne();
        assertThat(errors()).contains("the stop command has failed with code 4", "two copies may run");
        assertThat(hasGivenUp()).isFalse();
        assertThat(node.seen("DELETE"))
                .singleElement()
                .matches(seen -> seen.path().contains("?revoke=17"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"agent", "launcher", "nobody"})
    void theStopCommandRunsOnceWhoeverIsKilled(String victim) throws Exception {
        Process agent = leader("trap '' TERM; " + IDLE, "--stop-time=400ms", "--stop-command", "echo demoted");
        List<ProcessHandle> run = Stream.concat(
                        Stream.of(launcherOf(agent)), launcherOf(agent).descendants())
                .toList();

        end(agent, victim);

        awaitOutput("demoted");
        awaitEnd(run);
        assertThat(stdout().linesWith("up", "demoted")).containsExactly("up", "demoted");
    }

    /** This happens after Ctrl-C on {@code gm join ... | tee log}. */
    @ParameterizedTest
    @ValueSource(strings = {"agent", "launcher", "nobody"})
    void theStopCommandMayPrintAfterTheOutputHasLostItsReader(String victim) throws Exception {
        Path demoted = directory.resolve("demoted");
        prefix = List.of("bash", "-c", "exec \"$@\" > >(read -r line; exec <&-; echo $line)", "bash");
        Process agent = leader(IDLE, "--stop-command", "echo demoting && touch " + demoted);

        end(agent, victim);

        await().atMost(TIMEOUT).until(() -> Files.exists(demoted));
    }

    @Test
    void theStopCommandSurvivesIfTheOutputLosesItsReaderMeanwhile() throws Exception {
        Path demoted = directory.resolve("demoted");
        prefix = List.of("bash", "-c", "exec \"$@\" > >(read -r line; echo $line; read -r line)", "bash");
        leader(IDLE, "--stop-command", "while echo demoting; do :; done; touch " + demoted);

        view(10, true);

        await().atMost(TIMEOUT).until(() -> Files.exists(demoted));
    }

    /** The script takes away the first message of a check's launcher, as if the agent had not sent it yet. */
    @Test
    void theCommandEndsIfTheAgentIsKilledWhileItStartsAnotherLauncher() throws Exception {
        Path script = Files.writeString(directory.resolve("launcher"), """
                #!/usr/bin/env bash
                if [ -e "$0.armed" ]; then dd bs=8192 count=1 <&"$2" &>/dev/null; echo starting; fi
                exec '%s' "$@"
                """.formatted(launcherProgram));
        assertThat(script.toFile().setExecutable(true)).isTrue();
        launcherProgram = script.toString();
        Process agent = member("--check", "true", "--on-fence", "stop", "--", "sh", "-c", IDLE);
        awaitOutput("up\n");
        Files.createFile(directory.resolve("launcher.armed"));
        awaitOutput("starting\n");
        List<ProcessHandle> started = agent.descendants().toList();

        agent.destroyForcibly();

        try {
            awaitEnd(started);
        } finally {
            started.forEach(ProcessHandle::destroyForcibly);
        }
        assertThat(stderr().afterExit()).doesNotContain("another release");
    }

    @Test
    void aLauncherThatWasStoppedStillEndsTheCommand() throws Exception {
        Process agent = leader(IDLE);
        long launcher = launcherOf(agent).pid();
        assertThat(new ProcessBuilder("sh", "-c", "kill -STOP " + launcher)
                        .start()
                        .waitFor())
                .isZero();

        view(10, true);

        awaitGivenUp();
        assertThat(ProcessHandle.of(launcher)).isEmpty();
    }

    @Test
    void aStandbySurvivesSignalsThatAreMeantForTheCommand() throws Exception {
        Process agent = member("--while-leader", "--", "sh", "-c", "trap 'echo 1' USR1; " + IDLE);
        for (String name : List.of("HUP", "USR1")) {
            signal(agent, name);
        }
        // the JVM handles each signal on a new thread, which must not be so late that the command has started
        await().during(Duration.ofSeconds(1)).atMost(TIMEOUT).until(agent::isAlive);
        view(9, false);
        awaitOutput("up\n");

        signal(agent, "USR1");
        awaitOutput("1\n");
    }

    @Test
    void theSignalsOfJavasFlightRecorderDoNotReachTheCommand() throws Exception {
        prefix = List.of("env", "JDK_JAVA_OPTIONS=-XX:StartFlightRecording -Xlog:jfr+startup=off");

        assertThat(exitCode(member("--", "sleep", "1"))).isZero();
    }

    /** A run takes a thread, a launcher and the command. */
    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void atALimitOfProcessesNoCommandRunsWithoutSupervision(int room) throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "needs root, to be a user without other processes");
        prefix = List.of(
                "setpriv",
                "--reuid=" + (50_000_000 + ProcessHandle.current().pid() + room),
                "--inh-caps=+dac_override",
                "--ambient-caps=+dac_override");
        Process agent = member("--while-leader", "--", "sh", "-c", "echo up; exec sleep 60");
        awaitSaid("member payments/a");
        List<String> limit = new ArrayList<>(prefix);
        limit.addAll(List.of(
                "sh",
                "-c",
                "prlimit --pid $0 --nproc=$(($(ls /proc/$0/task | wc -l) + $1))",
                "" + agent.pid(),
                "" + room));
        assertThat(new ProcessBuilder(limit).inheritIO().start().waitFor()).isZero();

        view(9, false);

        // a thread of the agent may have ended meanwhile
        stderr().await("the start or the exit", output -> !agent.isAlive() || output.contains("started payments/a"));
        if (stderr().linesWith("started payments/a").isEmpty()) {
            assertThat(agent.exitValue()).isEqualTo(127);
            assertThat(stdout().afterExit()).doesNotContain("up\n");
        }
    }

    @Test
    void theCommandGetsWhatTheAgentWasGiven() throws Exception {
        prefix = List.of(
                "env",
                "--ignore-signal=HUP",
                "a.b=1",
                "LC_ALL=C.UTF-8",
                "GM_GIVEN_LC_ALL=",
                "GM_GIVEN_JAVA_TOOL_OPTIONS==-Dx");
        Path script = Files.writeString(
                directory.resolve("without-first-line"),
                "grep -E 'SigBlk|SigIgn' /proc/self/status; tr '\\0' '\\n' </proc/$$/environ; echo $1; ls /proc/self/fd | xargs\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));

        assertThat(exitCode(member("--", script.toString(), "argument"))).isZero();

        assertThat(stdout().afterExit().lines())
                .contains("a.b=1", "JAVA_TOOL_OPTIONS=-Dx", "argument", "0 1 2 3")
                .anyMatch(line -> line.matches("SigBlk:\\s0+"))
                .anyMatch(line -> line.matches("SigIgn:.*[13579bdf]"))
                .noneMatch(line -> line.startsWith("LC_ALL") || line.startsWith("GM_GIVEN"));
    }

    @Test
    void aDrainGivesTheCommandMoreThanTheStopTime() throws Exception {
        leader("trap 'sleep 1; echo saved; exit' TERM; " + IDLE, "--stop-time=200ms");

        view(10, true);

        awaitGivenUp();
        assertThat(stdout().linesWith("saved")).hasSize(1);
    }

    @Test
    void killingTheCommandByItsNameWouldSpareTheLauncher() throws Exception {
        Process agent = leader(IDLE);

        assertThat(Files.readString(Path.of("/proc/" + launcherOf(agent).pid() + "/cmdline")))
                .startsWith("gm-launcher")
                .doesNotContain("echo up");
    }

    @Test
    void theCommandLearnsTheAgentsConnectionInVariablesThatNoLibraryReads() throws Exception {
        Path token =
                Path.of("").toAbsolutePath().relativize(Files.writeString(directory.resolve("token"), "top-secret"));
        prefix = List.of("env", "GM_AGENT_CA=/of/an/outer/agent");

        assertThat(exitCode(member("--token-file", token.toString(), "--", "env")))
                .isZero();

        assertThat(stdout().afterExit().lines())
                .contains(
                        "GM_AGENT_SERVER=" + node.url(),
                        "GM_AGENT_TOKEN_FILE=" + token.toAbsolutePath(),
                        "GM_AGENT_CA=")
                .noneMatch(line -> line.contains("top-secret") || line.startsWith("GM_SERVER="));
    }

    @Test
    void onOtherSystemsAShellEndsTheCommandOfAnAgentThatWasKilled() throws Exception {
        prefix = List.of("env", "JAVA_TOOL_OPTIONS=-Dos.name=Other");
        Process agent = member("--", "sh", "-c", "sleep 60 | (echo up; cat)");
        awaitOutput("up\n");
        await().atMost(TIMEOUT).until(() -> agent.children().count() == 2);
        List<ProcessHandle> command = agent.descendants()
                .filter(process -> !process.info().commandLine().orElse("").contains("gm-guard"))
                .toList();

        agent.destroyForcibly();

        awaitEnd(command);
    }
}
