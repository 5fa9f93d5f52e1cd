package io.groupmembership.e2e.processes;

import static org.awaitility.Awaitility.await;

import io.groupmembership.cli.local.NodeLaunch;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.ProcessOutput;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A member's agent as a process of its own, started with what follows {@code gm join}. */
public final class AgentProcess implements StartedResources.Part {
    private static final Pattern MEMBER = Pattern.compile("^member \\S+ incarnation (\\d+) ", Pattern.MULTILINE);
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration LAUNCH_TIMEOUT = Duration.ofSeconds(1);
    private static final int WAVE = 10;

    private final String id;
    private final Process process;
    private final ProcessOutput output;
    private final Set<ProcessHandle> orphans = ConcurrentHashMap.newKeySet();
    private Optional<Process> outputReader = Optional.empty();

    /** @param writer the process that writes the agent's output to the file */
    private AgentProcess(String id, Process process, Process writer, Path output) {
        this.id = id;
        this.process = process;
        this.output = new ProcessOutput(writer, output, ProcessCluster.TIMEOUT);
    }

    /**
     * Starts one and returns at once.
     *
     * @param servers the nodes that it asks
     * @param more further arguments, perhaps a command after {@code --}
     */
    static AgentProcess join(Path directory, String servers, String group, String id, String... more)
            throws IOException {
        return join(directory, Map.of(), servers, group, id, more);
    }

    /** The same with more in its environment. */
    static AgentProcess join(
            Path directory, Map<String, String> environment, String servers, String group, String id, String... more)
            throws IOException {
        return start(List.of(), BuildHome.agentJar(), directory, environment, servers, group, id, more);
    }

    /** Starts the agent of another build, below its root. */
    public static AgentProcess ofBuild(
            Path home, Path directory, String servers, String group, String id, String... more) throws IOException {
        return ofBuild(List.of(), home, directory, servers, group, id, more);
    }

    /** The same behind these words. */
    public static AgentProcess ofBuild(
            List<String> words, Path home, Path directory, String servers, String group, String id, String... more)
            throws IOException {
        return start(words, BuildHome.agentJar(home), directory, Map.of(), servers, group, id, more);
    }

    /** Starts one behind these words, such as those that enter a network namespace. */
    public static AgentProcess behind(
            List<String> words, Path directory, String servers, String group, String id, String... more)
            throws IOException {
        return start(words, BuildHome.agentJar(), directory, Map.of(), servers, group, id, more);
    }

    /** The same, with its output in a pipe that {@link #closeOutput} can close. */
    public static AgentProcess piped(
            List<String> words, Path directory, String servers, String group, String id, String... more)
            throws IOException {
        Path output = Files.createTempFile(directory, "agent-" + id + "-", ".log");
        List<Process> pipeline = ProcessBuilder.startPipeline(List.of(
                builder(words, BuildHome.agentJar(), servers, group, id, more),
                new ProcessBuilder("cat").redirectOutput(output.toFile())));
        AgentProcess agent = new AgentProcess(id, pipeline.getFirst(), pipeline.getLast(), output);
        agent.outputReader = Optional.of(pipeline.getLast());
        return StartedResources.add(agent);
    }

    private static AgentProcess start(
            List<String> before,
            Path jar,
            Path directory,
            Map<String, String> environment,
            String servers,
            String group,
            String id,
            String... more)
            throws IOException {
        Path output = Files.createTempFile(directory, "agent-" + id + "-", ".log");
        ProcessBuilder builder = builder(before, jar, servers, group, id, more).redirectOutput(output.toFile());
        builder.environment().putAll(environment);
        Process process = builder.start();
        return StartedResources.add(new AgentProcess(id, process, process, output));
    }

    private static ProcessBuilder builder(
            List<String> before, Path jar, String servers, String group, String id, String... more) {
        List<String> command = new ArrayList<>(List.of(
                NodeLaunch.currentJava().toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xms8m",
                "-Xmx32m",
                "-XX:-UsePerfData",
                "-jar",
                jar.toString(),
                "--group",
                group,
                "--id",
                id,
                "--server",
                servers));
        command.addAll(0, before);
        command.addAll(List.of(more));
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectInput(new File("/dev/null")).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("GM_"));
        return builder;
    }

    /** So that many processes do not start at one instant: waits for the last one now and then. */
    static void awaitWave(List<AgentProcess> agents) {
        if (agents.size() % WAVE == 0) {
            agents.getLast().incarnation();
        }
    }

    String id() {
        return id;
    }

    public long pid() {
        return process.pid();
    }

    /** The incarnation that the agent said last that it has; waits for the first. */
    public long incarnation() {
        return incarnationAfter(0);
    }

    /** The first incarnation that the agent says that it has, and that is larger than one that it had. */
    public long incarnationAfter(long earlier) {
        return await("a membership of " + id)
                .atMost(ProcessCluster.TIMEOUT)
                .until(this::lastIncarnation, incarnation -> incarnation > earlier);
    }

    /** The incarnation that the agent said last that it has; 0 before the first. */
    public long lastIncarnation() throws IOException {
        long last = 0;
        Matcher matcher = MEMBER.matcher(Files.readString(output.file()));
        while (matcher.find()) {
            last = Long.parseLong(matcher.group(1));
        }
        return last;
    }

    public void awaitOutput(String... texts) {
        output.await(texts);
    }

    public String outputAfterExit() {
        return output.afterExit();
    }

    /** See {@link ProcessOutput#linesWith}. */
    public List<String> linesWith(String... texts) {
        return output.linesWith(texts);
    }

    /** The first word of each line of output, except for those about the lead, and about a stream that was slow. */
    List<String> states(String... expectedWarnings) throws IOException {
        return Files.readAllLines(output.file()).stream()
                .filter(line -> !line.contains("the event stream is behind"))
                .filter(line -> Stream.of(expectedWarnings).noneMatch(line::contains))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .filter(word -> !word.endsWith("leading"))
                .toList();
    }

    boolean hasAnnounced(long token) {
        return linesWith(" token ").stream().anyMatch(line -> line.endsWith(" token " + token));
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public void kill() {
        end();
    }

    /** Kills only the agent. Its launchers have to end its commands, and then themselves. */
    public void killAlone() {
        process.children().forEach(orphans::add);
        process.destroyForcibly();
    }

    /** The same, so long after it has next started a launcher. If it starts none, it is killed after a second. */
    public void killDuringLaunch(Duration delay) {
        Set<Long> before = children();
        Set<Long> now = before;
        long endNanos = System.nanoTime() + LAUNCH_TIMEOUT.toNanos();
        while (before.containsAll(now) && System.nanoTime() - endNanos < 0) {
            now = children();
        }
        LockSupport.parkNanos(delay.toNanos());
        process.destroyForcibly();
        now.forEach(pid -> ProcessHandle.of(pid).ifPresent(orphans::add));
    }

    /** {@link Process#children} reads all processes of the machine, which takes longer than a launcher's start. */
    private Set<Long> children() {
        Set<Long> children = new HashSet<>();
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + pid() + "/task"))) {
            for (Path thread : threads.toList()) {
                Stream.of(Files.readString(thread.resolve("children")).split(" ", -1))
                        .filter(word -> !word.isEmpty())
                        .forEach(word -> children.add(Long.valueOf(word)));
            }
        } catch (IOException | UncheckedIOException _) {
            // the agent or one of its threads has ended
        }
        return children;
    }

    /** The launchers that still run although the agent was killed. A zombie has no command. */
    public List<ProcessHandle> orphans() {
        return orphans.stream()
                .filter(one -> one.isAlive() && one.info().command().isPresent())
                .toList();
    }

    /** Ends the reader of a {@link #piped} agent's output, as Ctrl-C ends {@code tee}. */
    public void closeOutput() {
        outputReader.orElseThrow().destroyForcibly();
    }

    public void terminate() {
        process.destroy();
    }

    public void signal(Signal signal) throws IOException, InterruptedException {
        signal.to(process.pid());
    }

    public int exitStatus() throws InterruptedException {
        if (!process.waitFor(ProcessCluster.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new IllegalStateException("agent " + id + " does not end");
        }
        return process.exitValue();
    }

    @Override
    public void end() {
        for (ProcessHandle orphan : orphans()) {
            orphan.descendants().forEach(ProcessHandle::destroyForcibly);
            orphan.destroyForcibly();
        }
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        try {
            if (!process.waitFor(KILL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IllegalStateException("agent " + id + " does not end, even when killed");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public String lastWords() {
        return FileTail.of(output.file());
    }
}
