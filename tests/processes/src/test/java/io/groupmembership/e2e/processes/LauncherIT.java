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
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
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

    private record Pod(Process launcher, AgentProcess sidecar) {}

    private Pod pod(Group group, String name, String script) throws IOException {
        return pod(group, name, script, Map.of("GM_WHILE_LEADER", "true", "GM_STOP_TIME", "1s"));
    }

    private Pod pod(Group group, String name, String script, Map<String, String> settings) throws IOException {
        int port = FreePorts.next();
        Process launcher = launch(port, "sh", "-c", BEGIN + script);
        Map<String, String> environment = new HashMap<>(settings);
        environment.put("GM_POD_UID", UUID.randomUUID().toString());
        AgentProcess sidecar = AgentProcess.join(
                shared, environment, cluster.urls(), group.name(), name, "--listen", "127.0.0.1:" + port);
        sidecars.add(sidecar);
        sidecar.incarnation();
        return new Pod(launcher, sidecar);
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
