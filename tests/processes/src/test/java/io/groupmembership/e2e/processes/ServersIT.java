package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.DocsExampleFile;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The recipes of the manual run their job once in real servers, whatever happens. The test prints each gap. */
@Tag("long")
@ExtendWith(StartedResources.class)
@Needs({"root", "ip", "cc", "curl", "go", "python-tools"})
class ServersIT {
    private static final Path DOCS = BuildHome.PATH.resolve("docs");
    private static final Path PAGE = DOCS.resolve("servers.md");
    private static final Pattern WORK = Pattern.compile("([ab]) works in process (\\d+) with token (\\d+)\n");

    @TempDir
    static Path directory;

    private static IsolatedMachine machine;

    private record Copy(String member, String pid, String token) {}

    @BeforeAll
    static void install() throws Exception {
        machine = IsolatedMachine.start(directory);
        Files.createSymbolicLink(directory.resolve("gm"), BuildHome.gm());
        for (String name : List.of("reports.py", "poller.py", "cache/main.go")) {
            // so that a short overlap shows
            Path file = DocsExampleFile.save(PAGE, name, directory);
            Files.writeString(
                    file,
                    Files.readString(file)
                            .replace("seconds=1", "seconds=0.02")
                            .replace("sleep(1)", "sleep(0.02)")
                            .replace("time.Second", "time.Second / 50"));
        }
        GuidesIT.install(directory, DOCS.resolve("python.md"), "python", Toolchains.pipSettings());
        GuidesIT.install(directory, DOCS.resolve("go.md"), "go", Map.of(), "worker.go");
        Terminal.open(machine.inside(), directory).type(new ManualCommand("./gm up", "ready in 5.6 s"));
    }

    @ParameterizedTest
    @CsvSource({"APScheduler under gunicorn, reports", "FastAPI under uvicorn, pollers"})
    void aPythonServerRunsItsJobOnce(String heading, String group) throws Exception {
        Members members = new Members(heading, group);

        members.disturb("a reload", "kill -HUP $a", "a");
        members.disturb("a drain", "./gm drain " + group + " a", "b");
        members.type("./gm drain " + group + " a --undo");
        members.disturb(
                "a killed worker", "kill -KILL " + members.copies().getLast().pid(), "b");
        members.disturb("a killed agent", "kill -KILL $b", "a");

        members.assertNoOverlap();
        members.type("kill $a");
    }

    @Test
    void aGoServiceRunsItsJobOnceAndKnowsItsPeers() throws Exception {
        Members members = new Members("A Go service that knows its peers", "caches");
        members.awaitPeers(8161, "[127.0.0.1:8161 127.0.0.1:8162]");

        members.disturb("a restart", "kill $a", "b");
        members.restart("a");
        members.awaitPeers(8162, "[127.0.0.1:8162 127.0.0.1:8161]");
        members.disturb("a drain", "./gm drain caches b", "a");
        members.awaitPeers(8162, "[127.0.0.1:8161]");
        members.type("./gm drain caches b --undo");
        members.disturb(
                "a killed worker", "kill -KILL " + members.copies().getLast().pid(), "b");
        members.restart("a");
        members.disturb("a killed agent", "kill -KILL $b", "a");
        members.awaitPeers(8161, "[127.0.0.1:8161]");

        members.assertNoOverlap();
        members.type("kill $a");
    }

    /** Two members of a recipe. They append to one file, whose order shows any overlap. */
    private static final class Members {
        private final Terminal terminal = Terminal.open(machine.inside(), directory);
        private final ManualCommand join;
        private final Path output;

        Members(String heading, String group) throws Exception {
            List<ManualCommand> commands = ManualCommand.below(PAGE, heading).getFirst();
            Toolchains.run(
                    directory,
                    Toolchains.pipSettings(),
                    "bash",
                    "-c",
                    commands.getFirst().text());
            join = commands.getLast();
            output = Files.createFile(directory.resolve(group + ".out"));
            start("a");
            await("the job").atMost(Nodes.TIMEOUT).until(() -> join.prints(Files.readString(output)));
            start("b");
        }

        private void start(String id) throws IOException {
            String command = id.equals("a")
                    ? join.text()
                    : join.text().replace("--id a", "--id b").replaceAll("\\b([78]1\\d)1\\b", "$12");
            // under nohup, the agent would ignore SIGHUP
            type("env --default-signal " + command + " >>" + output + " & " + id + "=$!");
            String address = command.replaceAll("(?s).*--address (\\S+).*", "$1");
            type("until curl --noproxy '*' " + address + " &>/dev/null; do sleep 0.2; done");
        }

        void restart(String id) throws IOException {
            type("wait $" + id + " || true");
            start(id);
        }

        void type(String command) throws IOException {
            terminal.type(new ManualCommand(command, ""));
        }

        void awaitPeers(int port, String peers) throws IOException {
            type("until curl --noproxy '*' 127.0.0.1:" + port + "/peers | grep -Fx '" + peers
                    + "'; do sleep 0.2; done");
        }

        /** The copies in the order in which they have worked. One that overlaps with another is listed repeatedly. */
        List<Copy> copies() throws IOException {
            List<Copy> copies = new ArrayList<>();
            for (MatchResult line :
                    WORK.matcher(Files.readString(output)).results().toList()) {
                Copy copy = new Copy(line.group(1), line.group(2), line.group(3));
                if (copies.isEmpty() || !copies.getLast().equals(copy)) {
                    copies.add(copy);
                }
            }
            return copies;
        }

        /** Waits until a new copy on that member has worked for a while. */
        void disturb(String what, String command, String next) throws IOException {
            Copy before = copies().getLast();
            List<Instant> writes = new ArrayList<>(List.of(Instant.now()));
            type("(sleep 0.5; " + command + ") &");
            await("the job after " + what)
                    .pollInterval(Duration.ofMillis(20))
                    .during(Duration.ofSeconds(4))
                    .atMost(Nodes.TIMEOUT)
                    .until(() -> {
                        writes.add(Files.getLastModifiedTime(output).toInstant());
                        Copy last = copies().getLast();
                        return !last.equals(before)
                                && last.member().equals(next)
                                && writes.getLast().plusSeconds(1).isAfter(Instant.now());
                    });
            long gapMillis = IntStream.range(1, writes.size())
                    .mapToLong(i ->
                            Duration.between(writes.get(i - 1), writes.get(i)).toMillis())
                    .max()
                    .orElseThrow();
            System.out.println(output.getFileName() + ": the gap after " + what + " was " + gapMillis + " ms");
        }

        void assertNoOverlap() throws IOException {
            assertThat(copies()).doesNotHaveDuplicates();
        }
    }
}
