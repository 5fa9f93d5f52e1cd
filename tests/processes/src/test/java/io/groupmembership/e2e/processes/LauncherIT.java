package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.testing.FreePorts;
import io.groupmembership.testing.Needs;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The launcher of pods, beside real agents that are set up like sidecars. */
@ExtendWith(StartedResources.class)
@Tag("long")
@Needs("cc")
class LauncherIT {
    /** A lease that no test outlives, so a handover proves that the promise was given back. */
    private static final Map<String, Integer> ENDLESS = Map.of("intervalMillis", 30_000, "misses", 10);

    /** All processes of a run inherit the lock, so the next run gets it only if none of them is left. */
    private static final String BEGIN = """
            exec 9>lock
            flock -n 9 || echo "two runs at once" >>lines
            tell() { echo "$*" >>lines; }
            work() { tell "$GM_MEMBER_ID runs"; echo "$GM_FENCING_TOKEN" >>tokens; sleep 600 & while :; do wait; sleep 0.1; done; }
            """;

    /** A child that ignores SIGTERM, and has its own session, no parent and no environment. */
    private static final String STUBBORN = "(trap '' TERM; env -i setsid sleep 600 &)\n";

    @TempDir
    static Path shared;

    private static ProcessCluster cluster;
    private static Path program;

    @TempDir
    Path directory;

    private final List<String> options = new ArrayList<>();
    private final List<Process> launchers = new ArrayList<>();
    private final List<AgentProcess> sidecars = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        program = Launcher.install(shared);
        cluster = ProcessCluster.create(shared).startAll();
    }

    @AfterEach
    void end() {
        for (Process launcher : launchers) {
            launcher.descendants().forEach(ProcessHandle::destroyForcibly);
            launcher.destroyForcibly();
        }
        sidecars.forEach(AgentProcess::kill);
    }

    private record Pod(Process launcher, AgentProcess sidecar, int port) {}

    private Pod pod(Group group, String name, String script) throws IOException {
        return pod(group, name, script, Map.of("GM_WHILE_LEADER", "true", "GM_STOP_TIME", "1s"));
    }

    private Pod pod(Group group, String name, String script, Map<String, String> settings, String... arguments)
            throws IOException {
        int port = FreePorts.next();
        Process launcher = launch(port, "sh", "-c", BEGIN + script);
        Map<String, String> environment = new HashMap<>(settings);
        environment.put("GM_POD_UID", UUID.randomUUID().toString());
        environment.put("GM_LISTEN", "127.0.0.1:" + port);
        AgentProcess sidecar = AgentProcess.join(shared, environment, cluster.urls(), group.name(), name, arguments);
        sidecars.add(sidecar);
        sidecar.incarnation();
        return new Pod(launcher, sidecar, port);
    }

    /** Nobody reads its standard error until it has ended. */
    private Process launch(int port, String... command) throws IOException {
        List<String> words = new ArrayList<>(List.of(program.toString(), "--port", Integer.toString(port)));
        words.addAll(options);
        words.add("--");
        words.addAll(List.of(command));
        Process launcher = new ProcessBuilder(words)
                .directory(directory.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectOutput(Redirect.DISCARD)
                .start();
        launchers.add(launcher);
        return launcher;
    }

    private static int exitCode(Process launcher) throws InterruptedException {
        assertThat(launcher.waitFor(ProcessCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as("it has ended")
                .isTrue();
        return launcher.exitValue();
    }

    private static List<String> errors(Process launcher) {
        return launcher.errorReader().lines().toList();
    }

    private List<String> read(String file) throws IOException {
        Path path = directory.resolve(file);
        return Files.exists(path) ? Files.readAllLines(path) : List.of();
    }

    private void awaitLines(String... lines) {
        await().atMost(ProcessCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(read("lines")).containsExactly(lines));
    }

    private void awaitGrowingTokens(int count) throws IOException {
        await().atMost(ProcessCluster.TIMEOUT).until(() -> read("tokens").size() >= count);
        assertThat(read("tokens").stream().map(Long::valueOf).toList())
                .isSorted()
                .doesNotHaveDuplicates();
    }

    private static void drain(Group group, String name, boolean drained) throws Exception {
        assertThat(cluster.apis()
                        .getFirst()
                        .post(group.member(name), Map.of("drained", drained))
                        .status())
                .isEqualTo(200);
    }

    @Test
    void aDrainMovesTheCommandOnceItsLastProcessHasEnded() throws Exception {
        Group group = new Group(cluster, "drained").withPolicy(ENDLESS);
        String script = STUBBORN + "trap 'tell $GM_MEMBER_ID of $GM_GROUP stops; exit 1' TERM; work";
        pod(group, "a", script);
        pod(group, "b", script);
        awaitLines("a runs");

        drain(group, "a", true);
        awaitLines("a runs", "a of drained stops", "b runs");
        drain(group, "a", false);
        drain(group, "b", true);

        awaitLines("a runs", "a of drained stops", "b runs", "b of drained stops", "a runs");
        awaitGrowingTokens(3);
    }

    private Pod podWithHook(Group group, String hook) throws IOException {
        String port = Integer.toString(FreePorts.next());
        options.addAll(List.of("--with", "7", "--hook", port, "/probes/app/prestop", "0", "sh", "-c", hook));
        Pod pod = pod(
                group,
                "a",
                "trap 'tell a stops; exit 1' TERM; work",
                Map.of(
                        "GM_WHILE_LEADER",
                        "true",
                        "GM_STOP_TIME",
                        "1s",
                        "GM_STOP_GRACE",
                        "1h",
                        "GM_POD_IP",
                        "127.0.0.2",
                        "GM_FORWARD_PORT",
                        port,
                        "GM_FORWARD_HOOKS",
                        """
    [{"container":"app","kind":"prestop","delay":0,"period":1,"timeout":3600,"successes":1,"failures":1}]"""));
        options.clear();
        pod(group, "b", "work");
        awaitLines("a runs");
        return pod;
    }

    @Test
    void theStopSignalWaitsForTheHookWhichFindsNoLauncherByItsWords() throws Exception {
        Group group = new Group(cluster, "hooked").withPolicy(ENDLESS);
        podWithHook(
                group, "sleep 2; echo hook sees $(grep -ls probes/app/pres[t]op /proc/$PPID/cmdline | wc -l) >>lines");

        drain(group, "a", true);

        awaitLines("a runs", "hook sees 0", "a stops", "b runs");
    }

    @Test
    void aStopSignalDuringTheHookArrivesAtOnce() throws Exception {
        Group group = new Group(cluster, "signalled").withPolicy(ENDLESS);
        Pod a = podWithHook(group, "echo hook >>lines; sleep 600");
        drain(group, "a", true);
        awaitLines("a runs", "hook");

        a.launcher.toHandle().destroy();

        awaitLines("a runs", "hook", "a stops", "b runs");
    }

    @Test
    void theDeadlineEndsAHookThatHangs() throws Exception {
        Group group = new Group(cluster, "hung").withPolicy(Map.of("intervalMillis", 1_000, "misses", 8));
        Pod a = podWithHook(group, "trap '' TERM; echo hook >>lines; sleep 600");
        drain(group, "a", true);
        awaitLines("a runs", "hook");

        a.sidecar.signal(Signal.STOP);

        awaitLines("a runs", "hook", "a stops", "b runs");
        assertThat(a.launcher.descendants()).isEmpty();
    }

    @Test
    void theDeadlineHoldsIfTheSidecarIsFrozenOrKilledAndNobodyReadsTheLog() throws Exception {
        Group group = new Group(cluster, "silent").withPolicy(Group.QUICK);
        String script = STUBBORN + "yes >&2 & work";
        Pod a = pod(group, "a", script);
        Pod b = pod(group, "b", script);
        pod(group, "c", script);
        awaitLines("a runs");

        a.sidecar.signal(Signal.STOP);
        awaitLines("a runs", "b runs");
        b.sidecar.kill();

        awaitLines("a runs", "b runs", "c runs");
        assertThat(a.launcher.isAlive()).as("it stands by").isTrue();
        assertThat(a.launcher.descendants()).isEmpty();
    }

    @Test
    void aCommandThatWasStoppedAtItsDeadlineRunsAgainWithAnotherToken() throws Exception {
        // SIGTERM comes long before the lease ends, so the member survives the pause
        Group group = new Group(cluster, "late").withPolicy(Map.of("intervalMillis", 1_000, "misses", 10));
        Pod a = pod(
                group,
                "a",
                "trap 'tell stops; exit' TERM; work",
                Map.of("GM_WHILE_LEADER", "true", "GM_STOP_TIME", "5s"));
        awaitLines("a runs");

        a.sidecar.signal(Signal.STOP);
        awaitLines("a runs", "stops");
        a.sidecar.signal(Signal.CONT);

        awaitGrowingTokens(2);
    }

    @Test
    void signalsAndExitCodesArePassedOnAndTheLeadMovesAtTheEnd() throws Exception {
        Group group = new Group(cluster, "ending").withPolicy(ENDLESS);
        String script = STUBBORN + "trap 'tell reloads' HUP; trap 'exit 7' TERM; echo $$ >pid; work";
        Pod a = pod(group, "a", script);
        Pod b = pod(group, "b", script);
        Pod c = pod(group, "c", script);
        awaitLines("a runs");

        assertThat(Tool.status("sh", "-c", "kill -HUP " + a.launcher.pid())).isZero();
        awaitLines("a runs", "reloads");
        Signal.TERM.to(a.launcher.pid());
        assertThat(exitCode(a.launcher)).isEqualTo(7);
        awaitLines("a runs", "reloads", "b runs");

        Signal.KILL.to(Long.parseLong(read("pid").getFirst()));
        assertThat(exitCode(b.launcher)).isEqualTo(128 + 9);
        awaitLines("a runs", "reloads", "b runs", "c runs");
        assertThat(errors(b.launcher)).anyMatch(line -> line.endsWith("the command has exited with code 137"));
        assertThat(c.launcher.isAlive()).isTrue();
    }

    @Test
    void aStandbyEndsAtSigtermEvenWithoutItsSidecar() throws Exception {
        Process standby = launch(FreePorts.next(), "sh", "-c", "echo runs >lines");
        assertThat(standby.errorReader().readLine()).startsWith("gm-launcher: standing by");

        Signal.TERM.to(standby.pid());

        assertThat(exitCode(standby)).as("a Job must not count it").isEqualTo(128 + 15);
        assertThat(read("lines")).isEmpty();
    }

    @Test
    void aCommandThatLostTheLeadHalfwayIsNoSuccessAndGetsNoSecondSigterm() throws Exception {
        Group group = new Group(cluster, "halfway").withPolicy(ENDLESS);
        // it exits with 0 only at SIGWINCH, which is delivered after a pending SIGTERM because its number is higher
        Pod a = pod(
                group,
                "a",
                "trap 'tell stops' TERM; trap 'exit 0' WINCH; work",
                Map.of("GM_WHILE_LEADER", "true", "GM_STOP_TIME", "60s"));
        awaitLines("a runs");
        drain(group, "a", true);
        awaitLines("a runs", "stops");

        Signal.TERM.to(a.launcher.pid());
        Signal.WINCH.to(a.launcher.pid());

        assertThat(exitCode(a.launcher)).isEqualTo(128 + 15);
        assertThat(read("lines")).containsExactly("a runs", "stops");
    }

    @Test
    void aDrainAfterTheDeletionSignalsOnlyTheOtherProcesses() throws Exception {
        Group group = new Group(cluster, "deleted").withPolicy(ENDLESS);
        Pod a = pod(
                group,
                "a",
                "trap 'tell stops' TERM; (trap 'tell child stops; exit 0' TERM; work) & until wait; do :; done",
                Map.of("GM_WHILE_LEADER", "true", "GM_STOP_TIME", "60s"));
        awaitLines("a runs");
        Signal.TERM.to(a.launcher.pid());
        awaitLines("a runs", "stops");

        drain(group, "a", true);

        assertThat(exitCode(a.launcher)).isZero();
        assertThat(read("lines")).containsExactly("a runs", "stops", "child stops");
    }

    @Test
    void aDrainedCommandGetsItsOwnSignalAndAGraceTimeBeyondTheLease() throws Exception {
        Group group = new Group(cluster, "grace").withPolicy(Group.QUICK);
        Map<String, String> settings = Map.of(
                "GM_WHILE_LEADER",
                "true",
                "GM_STOP_TIME",
                "500ms",
                "GM_STOP_SIGNAL",
                "USR1",
                "GM_STOP_TARGET",
                "first",
                "GM_STOP_GRACE",
                "1m");
        String script = "trap 'tell stops; sleep 5; tell stopped; exit' USR1; work";
        pod(group, "a", script, settings);
        pod(group, "b", script, settings);
        awaitLines("a runs");

        drain(group, "a", true);

        awaitLines("a runs", "stops", "stopped", "b runs");
    }

    /** Makes the next launchers of this pod run a stop command. */
    private void useStopCommand(String name, String script) {
        options.clear();
        options.addAll(List.of("--with", "5", "--stop-command", name + ".marker", "sh", "-c", script));
    }

    private Pod podWithStopCommand(Group group, String name, String script, String stopScript) throws IOException {
        useStopCommand(name, stopScript);
        return pod(
                group,
                name,
                script,
                Map.of("GM_WHILE_LEADER", "true", "GM_STOP_TIME", "1s", "GM_LAUNCHERS", "1"),
                "--launcher-runs=stop-command");
    }

    @Test
    void theNextPodWaitsForAStopCommandThatOutlastsTheLease() throws Exception {
        Group group = new Group(cluster, "demoted").withPolicy(Group.QUICK);
        String stop = "flock -n lock true || echo too early >>lines; echo $GM_FENCING_TOKEN >stopped; sleep 600 &"
                + " sleep 5; echo $GM_MEMBER_ID of $GM_GROUP is demoted >>lines";
        Pod a = podWithStopCommand(group, "a", STUBBORN + "work", stop);
        podWithStopCommand(group, "b", "work", "true");
        awaitLines("a runs");

        drain(group, "a", true);

        awaitLines("a runs", "a of demoted is demoted", "b runs");
        assertThat(read("stopped")).containsExactly(read("tokens").getFirst());
        assertThat(a.launcher.descendants()).isEmpty();
        assertThat(directory.resolve("a.marker")).doesNotExist();
    }

    @Test
    void theStopCommandRunsIfThePodIsDeletedOrItsCommandExits() throws Exception {
        Group group = new Group(cluster, "handed").withPolicy(ENDLESS);
        String stop = "sleep 1; echo $GM_MEMBER_ID is demoted >>lines";
        Pod a = podWithStopCommand(group, "a", "work", stop);
        Pod b = podWithStopCommand(group, "b", "tell b runs; exit 7", stop);
        podWithStopCommand(group, "c", "work", stop);
        awaitLines("a runs");

        Signal.TERM.to(a.launcher.pid());

        awaitLines("a runs", "a is demoted", "b runs", "b is demoted", "c runs");
        assertThat(exitCode(b.launcher)).isEqualTo(7);
    }

    @Test
    void theStopCommandRunsInTimeIfTheSidecarIsFrozen() throws Exception {
        Group group = new Group(cluster, "frozen").withPolicy(Group.QUICK);
        Pod a = podWithStopCommand(group, "a", STUBBORN + "work", "echo a is demoted >>lines");
        podWithStopCommand(group, "b", "work", "true");
        awaitLines("a runs");

        a.sidecar.signal(Signal.STOP);

        awaitLines("a runs", "a is demoted", "b runs");
    }

    @Test
    void aFailedStopCommandKeepsTheLeadAndRunsAgainInTheNextContainer() throws Exception {
        Group group = new Group(cluster, "failed").withPolicy(ENDLESS);
        Pod a = podWithStopCommand(group, "a", "work", "exit 5");
        podWithStopCommand(group, "b", "work", "true");
        awaitLines("a runs");

        drain(group, "a", true);

        assertThat(exitCode(a.launcher)).isOne();
        assertThat(errors(a.launcher).getLast()).contains("the stop command has failed with code 5");
        useStopCommand("a", "echo fails again >>lines; exit 6");
        Process next = launch(a.port, "true");
        assertThat(exitCode(next)).isOne();
        assertThat(errors(next)).noneMatch(line -> line.contains("standing by"));
        await().during(Duration.ofSeconds(2))
                .untilAsserted(() -> assertThat(read("lines")).containsExactly("a runs", "fails again"));
    }

    @Test
    void afterAKillTheNextPodWaitsForTheLeaseAndTheNextContainerRunsTheStopCommand() throws Exception {
        Group group = new Group(cluster, "killed").withPolicy(Map.of("intervalMillis", 1_000, "misses", 10));
        String stop = "echo $GM_MEMBER_ID of $GM_GROUP is demoted >>lines; echo $GM_FENCING_TOKEN >stopped";
        String script = "tell $GM_MEMBER_ID runs; echo $GM_FENCING_TOKEN >>tokens; exec sleep 600";
        Pod a = podWithStopCommand(group, "a", script, stop);
        podWithStopCommand(group, "b", script, stop);
        awaitGrowingTokens(1);

        a.launcher.destroyForcibly();

        await().during(Duration.ofSeconds(3))
                .untilAsserted(() -> assertThat(read("lines")).containsExactly("a runs"));
        useStopCommand("a", stop);
        Process next = launch(a.port, "sh", "-c", BEGIN + script);
        awaitLines("a runs", "a of killed is demoted", "b runs");
        assertThat(read("stopped")).containsExactly(read("tokens").getFirst());
        assertThat(next.errorReader().lines().limit(3).toList().getLast()).contains("standing by");
        assertThat(directory.resolve("a.marker")).doesNotExist();
    }

    private Pod podWithChecks(Group group, String name, String check, String standbyCheck) throws IOException {
        String port = Integer.toString(FreePorts.next());
        options.clear();
        options.addAll(List.of("--with", "7", "--check", port, "/checks/check", "0", "sh", "-c", check));
        options.addAll(List.of("--with", "7", "--standby-check", port, "/checks/standby-check", "0"));
        options.addAll(List.of("sh", "-c", standbyCheck));
        return pod(
                group,
                name,
                "trap 'tell $GM_MEMBER_ID stops; exit' TERM; work",
                Map.of(
                        "GM_WHILE_LEADER", "true",
                        "GM_LAUNCHERS", "1",
                        "GM_POD_IP", "127.0.0.2",
                        "GM_FORWARD_PORT", port,
                        "GM_CHECK", "[]",
                        "GM_STANDBY_CHECK", "[]",
                        "GM_CHECK_INTERVAL", "200ms",
                        "GM_CHECK_TIMEOUT", "1500ms"),
                "--launcher-runs=check,standby-check");
    }

    /** Sends the readiness probe that the webhook gives a pod with a standby check. */
    private static boolean isReady(Pod pod) throws IOException {
        URLConnection probe =
                URI.create("http://127.0.0.1:" + pod.port + "/healthz").toURL().openConnection();
        probe.setRequestProperty("GM-Standby", "fit");
        return ((HttpURLConnection) probe).getResponseCode() == 200;
    }

    @Test
    void commandsInTheContainerDecideWhoIsFitAndWhetherTheLeaderWorks() throws Exception {
        Group group = new Group(cluster, "checked").withPolicy(ENDLESS);
        String check = "test ! -e $GM_MEMBER_ID.broken";
        String standbyCheck = "echo $GM_NAMESPACE $GM_GROUP $GM_AGENT ${GM_FENCING_TOKEN:-none} >>$GM_MEMBER_ID.seen;"
                + " test -e $GM_MEMBER_ID.synced";
        Pod a = podWithChecks(group, "a", check, standbyCheck);
        Pod b = podWithChecks(group, "b", check, standbyCheck);
        a.sidecar.awaitOutput("unfit", "exited with 1");
        assertThat(isReady(a)).isFalse();

        Files.createFile(directory.resolve("b.synced"));
        awaitLines("b runs");
        b.sidecar.awaitOutput("ready checked/b");
        Files.delete(directory.resolve("b.synced"));
        Files.createFile(directory.resolve("a.synced"));
        await().until(() -> isReady(a));
        assertThat(isReady(b)).as("the leader is not checked as a standby").isTrue();

        int checks = read("b.seen").size();
        Files.createFile(directory.resolve("b.broken"));
        awaitLines("b runs", "b stops", "a runs");
        await().until(() -> read("b.seen").size() > checks);
        assertThat(isReady(b)).isFalse();
        assertThat(read("b.seen")).containsOnly("default checked http://127.0.0.1:" + b.port + " none");
    }

    @Test
    void aCheckThatHangsFailsAtItsTimeoutAndLeavesNoProcess() throws Exception {
        Group group = new Group(cluster, "hanging").withPolicy(ENDLESS);
        String standbyCheck = "exec 8>check.lock; flock -n 8 || echo a process is left >>lines; (setsid sleep 600 &);"
                + " test -e synced || sleep 600";
        Pod a = podWithChecks(group, "a", "true", standbyCheck);
        a.sidecar.awaitOutput("unfit", "has not ended within 1500ms");

        Files.createFile(directory.resolve("synced"));

        awaitLines("a runs");
        assertThat(Tool.status("flock", "-n", directory.resolve("check.lock").toString(), "true"))
                .isZero();
    }

    @Test
    void aStandbyWhoseContainerIsKilledIsUnfit() throws Exception {
        Group group = new Group(cluster, "gone").withPolicy(ENDLESS);
        podWithChecks(group, "a", "true", "true");
        awaitLines("a runs");
        Pod b = podWithChecks(group, "b", "true", "true");
        await().until(() -> isReady(b));

        b.launcher.destroyForcibly();

        b.sidecar.awaitOutput("unfit", "the launcher has not run the check's command");
        assertThat(isReady(b)).isFalse();
    }

    @Test
    void aMissingStopCommandIsReportedBeforeTheLead() throws Exception {
        options.addAll(List.of("--with", "3", "--stop-command", "marker", "no-such-program"));
        Process launcher = launch(FreePorts.next(), "true");

        assertThat(exitCode(launcher)).isEqualTo(127);
    }

    @Test
    void aSmallerTokenEndsTheLauncherInsteadOfResigningForEver() throws Exception {
        long ends = BootClock.system().nanos() + ProcessCluster.TIMEOUT.toNanos();
        String event = "data: {\"incarnation\":%d,\"leader\":true,\"clock\":\"boottime\",\"terminateAtBoottimeNanos\":"
                + ends + ",\"killAtBoottimeNanos\":" + (ends + 1) + "}\n\n";
        try (ServerSocket sidecar = new ServerSocket(0, 16, InetAddress.getLoopbackAddress())) {
            Process launcher = launch(sidecar.getLocalPort(), "sh", "-c", "echo runs >>lines; exec sleep 600");
            try (Socket stream = sidecar.accept()) {
                stream.getOutputStream()
                        .write(("HTTP/1.1 200 OK\r\n\r\n" + event.formatted(1_000_000))
                                .getBytes(StandardCharsets.US_ASCII));
                awaitLines("runs");

                stream.getOutputStream().write(event.formatted(3).getBytes(StandardCharsets.US_ASCII));

                assertThat(exitCode(launcher)).isOne();
                assertThat(errors(launcher).getLast()).contains("token 3 is smaller than the last one");
            }
        }
    }

    @Test
    void aSidecarWithoutDeadlinesStartsNothing() throws Exception {
        Pod a = pod(new Group(cluster, "plain"), "a", "work", Map.of());

        assertThat(exitCode(a.launcher)).isEqualTo(2);
        assertThat(errors(a.launcher).getLast()).contains("the sidecar gives no deadlines");
        assertThat(read("lines")).isEmpty();
    }

    @Test
    void aMissingProgramIsReportedBeforeTheLead() throws Exception {
        Process launcher = launch(FreePorts.next(), "no-such-program");

        assertThat(exitCode(launcher)).isEqualTo(127);
        assertThat(errors(launcher))
                .containsExactly("gm-launcher: can't start no-such-program: no such program in this container");
    }

    @Test
    void anyUserMayRunTheInstalledCopy() throws IOException {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(program)))
                .isEqualTo("rwxr-xr-x");
    }
}
