package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The manual's commands, typed one after the other as they stand there, print what the manual says. */
@ExtendWith(StartedResources.class)
@Needs({"root", "ip", "cc", "curl", "python", "pkill"})
@Tag("long")
class ManualIT {
    private static final Path DOCS = BuildHome.PATH.resolve("docs");

    @TempDir
    static Path directory;

    private static Terminal terminal(IsolatedMachine machine) throws IOException {
        return Terminal.open(machine.inside(), directory);
    }

    @Test
    void theExampleOfTheReadmeRunsOnBothMembers(@TempDir Path own) throws Exception {
        IsolatedMachine machine = IsolatedMachine.start(own);
        Files.createSymbolicLink(own.resolve("gm"), BuildHome.gm());
        Matcher example = Pattern.compile("(?s)## Without Kubernetes\n.*?```sh\n(.*?)```")
                .matcher(Files.readString(BuildHome.PATH.resolve("README.md")));
        assertThat(example.find()).isTrue();
        Terminal terminal = Terminal.open(machine.inside(), own);

        for (String line : example.group(1).lines().toList()) {
            terminal.type(new ManualCommand(line, ""));
        }

        terminal.awaitLine("a works");
        terminal.awaitLine("b works");
    }

    @Test
    void oneReaderTakesTheFirstStepsCallsTheApiAndRestoresABackup() throws Exception {
        IsolatedMachine machine = IsolatedMachine.start(directory);
        Files.createSymbolicLink(directory.resolve("gm"), BuildHome.gm());
        List<Terminal> terminals = new ArrayList<>();
        for (String heading : List.of("Run a cluster", "Ask what happened", "Add a server without an agent")) {
            for (List<ManualCommand> block : ManualCommand.below(DOCS.resolve("start.md"), heading)) {
                terminals.add(terminal(machine));
                terminals.getLast().type(block);
            }
        }
        // the standby has taken over
        terminals.get(2).awaitLine("b works");

        Terminal terminal = terminal(machine);
        // the next page starts the same listener
        terminal.type(new ManualCommand("pkill -f http.server", ""));
        for (List<ManualCommand> block : ManualCommand.below(DOCS.resolve("api.md"), "Members")) {
            terminal.type(block);
        }
        for (List<ManualCommand> block : ManualCommand.below(DOCS.resolve("keys.md"), "Over HTTP")) {
            terminal.type(block);
        }

        terminal.type(new ManualCommand("./gm kv put greeting hello", "greeting: version 1"));
        for (List<ManualCommand> block : ManualCommand.below(DOCS.resolve("backup.md"), "Example")) {
            terminal.type(block);
        }
    }
}
