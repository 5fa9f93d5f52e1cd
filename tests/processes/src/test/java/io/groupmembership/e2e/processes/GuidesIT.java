package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.DocsExampleFile;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The guides to leading print what they say, with each block typed into a terminal of its own. */
@Tag("long")
@ExtendWith(StartedResources.class)
@Needs({"root", "ip", "cc", "curl", "jq", "pkill", "haproxy", "go", "python-tools"})
class GuidesIT {
    private static final Path DOCS = BuildHome.PATH.resolve("docs");

    @TempDir
    static Path directory;

    private static IsolatedMachine machine;

    @BeforeAll
    static void start() throws Exception {
        machine = IsolatedMachine.start(directory);
        Files.createSymbolicLink(directory.resolve("gm"), BuildHome.gm());
        Terminal.open(machine.inside(), directory).type(new ManualCommand("./gm up", "ready in 5.6 s"));
    }

    private static void type(Path page, String... headings) throws IOException {
        for (String heading : headings) {
            for (List<ManualCommand> block : ManualCommand.below(page, heading)) {
                Terminal.open(machine.inside(), directory).type(block);
            }
        }
    }

    @Test
    void aWorkerRunsInOnePlaceBehindHaproxy() throws Exception {
        Path page = DOCS.resolve("singleton-worker.md");
        DocsExampleFile.save(page, "haproxy.cfg", directory);

        type(page, "Start it on each machine", "Fence its writes", "Check that it works", "Send requests to it");
    }

    @Test
    void aPythonProgramLeadsAndOwnsShards() throws Exception {
        Path page = DOCS.resolve("python.md");
        install(directory, page, "python", Toolchains.pipSettings(), "worker.py");

        leadsAndStops(page, "snakes", "venv/bin/python worker.py");
        DocsExampleFile.save(DOCS.resolve("shards.md"), "shards.py", directory);
        type(DOCS.resolve("shards.md"), "In your own code");
    }

    @Test
    void aGoProgramKnowsWhetherItLeads() throws Exception {
        Path page = DOCS.resolve("go.md");
        install(directory, page, "go", Map.of(), "worker.go", "indexer/main.go");
        Toolchains.run(directory, "go", "build", "-o", "index", "./indexer");

        leadsAndStops(page, "gophers", "./worker");
        type(page, "Own shards");
    }

    /** Saves the guide's programs, and installs the package from a release's file. That may take too long for a terminal. */
    static void install(Path directory, Path page, String language, Map<String, String> settings, String... programs)
            throws Exception {
        for (String program : programs) {
            assertThat(Files.readAllLines(DocsExampleFile.save(page, program, directory)))
                    .hasSizeLessThan(30);
        }
        String pack = BuildHome.PATH.resolve("deploy/packages/sources").toString();
        Toolchains.run(directory, pack, language, "groupmembership-VERSION-" + language + ".tar.gz");
        for (ManualCommand command : ManualCommand.below(page, "Install").getFirst()) {
            Toolchains.run(directory, settings, "bash", "-c", command.text());
        }
    }

    /** First as the guide says. Then the agent freezes, so that only the program's own clock can end its lead. */
    private static void leadsAndStops(Path page, String group, String program) throws IOException {
        List<List<ManualCommand>> blocks = ManualCommand.below(page, "Try it");
        Terminal leader = behindADeadProxy();
        leader.type(blocks.getFirst());
        Terminal other = behindADeadProxy();
        other.type(blocks.getLast());
        leader.awaitLast("standing by");

        other.type(new ManualCommand("./gm drain " + group + " a --undo", ""));
        leader.awaitLast("leading with token");
        other.type(new ManualCommand("kill -STOP $(pgrep -f '^[^ ]*java .*" + group + " .*" + program + "')", ""));
        leader.awaitLast("standing by");
    }

    private static Terminal behindADeadProxy() throws IOException {
        Terminal terminal = Terminal.open(machine.inside(), directory);
        terminal.type(
                new ManualCommand("unset no_proxy NO_PROXY; export {http_proxy,HTTP_PROXY}=http://127.0.0.1:9", ""));
        return terminal;
    }

    @Test
    void commandsDivideShards() throws Exception {
        type(DOCS.resolve("shards.md"), "One process for each shard");
    }

    @Test
    void aCronJobRunsOnce() throws Exception {
        type(DOCS.resolve("cron.md"), "Try it");
    }
}
