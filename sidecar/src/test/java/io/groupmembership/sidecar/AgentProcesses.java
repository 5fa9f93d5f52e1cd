package io.groupmembership.sidecar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.testing.ProcessOutput;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** For tests of the agent as a process of its own, beside a scripted node. */
abstract class AgentProcesses {
    private static final String ERROR = "gm join: ";
    private static final Predicate<String> IS_ERROR = line -> line.startsWith(ERROR);
    private static final Duration OUTPUT_TIMEOUT = Duration.ofSeconds(20);

    @TempDir
    Path directory;

    private final List<Process> processes = new ArrayList<>();
    private final List<FakeMonitor> monitors = new ArrayList<>();
    /** The words before the agent's own. */
    List<String> prefix = List.of();

    String launcherProgram = System.getProperty("gm.launcher");

    FakeNode node;
    String server;

    @BeforeEach
    void open() throws IOException {
        node = new FakeNode();
        server = node.url();
    }

    @AfterEach
    void close() {
        for (Process process : processes) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
        monitors.forEach(FakeMonitor::close);
        node.close();
    }

    /** Its other child is the supervisor. */
    static ProcessHandle launcherOf(Process agent) {
        return agent.children()
                .filter(child -> child.children().findAny().isPresent())
                .findFirst()
                .orElseThrow();
    }

    Process agent(String... arguments) throws IOException {
        List<String> line = new ArrayList<>(prefix);
        line.addAll(List.of(
                // a script that starts the tests in the background has SIGINT ignored
                "env",
                "--default-signal=INT",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx32m",
                "--enable-native-access=ALL-UNNAMED",
                "-Dgm.launcher=" + launcherProgram,
                "-cp",
                System.getProperty("java.class.path"),
                "io.groupmembership.sidecar.Main",
                "--group",
                "payments",
                "--id",
                "a",
                "--server",
                server));
        line.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(line)
                .redirectOutput(directory.resolve("out").toFile())
                .redirectError(directory.resolve("err").toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("GM_"));
        Process process = builder.start();
        processes.add(process);
        return process;
    }

    /** Returns the standard output of the last agent, which its command shares. */
    ProcessOutput stdout() {
        return new ProcessOutput(processes.getLast(), directory.resolve("out"), OUTPUT_TIMEOUT);
    }

    ProcessOutput stderr() {
        return new ProcessOutput(processes.getLast(), directory.resolve("err"), OUTPUT_TIMEOUT);
    }

    /** Waits for the agent's exit, and returns what it has said of its state. */
    String said() {
        return lines(stderr().afterExit(), IS_ERROR.negate());
    }

    /** Waits for the agent's exit, and returns its errors. */
    String errors() {
        return lines(stderr().afterExit(), IS_ERROR);
    }

    List<String> errorsSoFar() {
        return stderr().linesWith(ERROR);
    }

    private static String lines(String output, Predicate<String> wanted) {
        return output.lines().filter(wanted).map(line -> line + "\n").collect(Collectors.joining());
    }

    void awaitOutput(String text) {
        stdout().await(text);
    }

    /** Waits until the command has printed "pid" and a number, and returns that number. */
    long printedPid() {
        awaitOutput("pid ");
        return Long.parseLong(stdout().linesWith("pid ").getFirst().substring("pid ".length()));
    }

    void awaitSaid(String text) {
        stderr().await(text, output -> lines(output, IS_ERROR.negate()).contains(text));
    }

    void awaitError(String text) {
        stderr().await(text, output -> lines(output, IS_ERROR).contains(text));
    }

    static int exitCode(Process process) throws InterruptedException {
        assertThat(process.waitFor(20, TimeUnit.SECONDS)).isTrue();
        return process.exitValue();
    }

    static void signal(Process process, String name) throws IOException, InterruptedException {
        new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                .start()
                .waitFor();
    }

    /** From now on the member of the last join is confirmed, with a lease of this process's choice. */
    FakeMonitor confirmed(long incarnation, int intervalMillis, int leaseMillis) throws IOException {
        HostPort place = node.heartbeatAddress();
        FakeMonitor started = new FakeMonitor(new InetSocketAddress(place.host(), place.port()))
                .watch(incarnation, intervalMillis, leaseMillis);
        monitors.add(started);
        return started;
    }

    /** An agent that has been admitted, and confirmed with a lease that no test outlives. */
    Process member(String... arguments) throws IOException {
        node.onJoinAdmit(17, 3);
        Process agent = agent(arguments);
        awaitSaid("admitted payments/a incarnation 17");
        confirmed(17, 50, 60_000);
        return agent;
    }

    static String self(int port) throws IOException {
        try (HttpCall self = new HttpCall(new HostPort("127.0.0.1", port))) {
            self.send(NodeRequest.get("/v1/self"), Duration.ofSeconds(5), Duration.ofSeconds(5));
            return new String(self.bodyOfAtMost(1_000), StandardCharsets.UTF_8);
        }
    }

    /** An orphan counts as alive until its new parent has reaped it. */
    static void awaitEnd(List<ProcessHandle> processes) {
        await().atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(processes).noneMatch(ProcessHandle::isAlive));
    }
}
