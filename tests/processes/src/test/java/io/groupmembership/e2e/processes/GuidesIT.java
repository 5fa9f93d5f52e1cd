package io.groupmembership.e2e.processes;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.groupmembership.e2e.client.Started;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The guides to {@code --while-leader} print what they say, with each block typed into a terminal of its own. */
@Tag("long")
@ExtendWith(Started.class)
class GuidesIT {
    private static final Path DOCS = Home.PATH.resolve("docs");

    @TempDir
    static Path directory;

    private static OwnMachine machine;

    @BeforeAll
    static void start() throws Exception {
        machine = OwnMachine.start(directory);
        Files.createSymbolicLink(directory.resolve("gm"), Home.gm());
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
        assumeTrue(Tool.status("haproxy", "-v") == 0, "needs haproxy");
        Path page = DOCS.resolve("singleton-worker.md");
        String afterName = Files.readString(page).split("`haproxy.cfg`:\n```\n", -1)[1];
        Files.writeString(directory.resolve("haproxy.cfg"), afterName.substring(0, afterName.indexOf("```")));

        type(page, "Start it on each machine", "Fence its writes", "Check that it works", "Send requests to it");
    }

    @Test
    void aCronJobRunsOnce() throws Exception {
        type(DOCS.resolve("cron.md"), "Try it");
    }
}
