package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The guide to maintenance works as it is written. */
@Tag("long")
@ExtendWith(StartedResources.class)
@Needs({"root", "ip", "cc", "python"})
class MaintenanceGuideIT {
    @Test
    void theWorkMovesOnlyWhenItIsToldTo(@TempDir Path directory) throws Exception {
        Files.createSymbolicLink(directory.resolve("gm"), BuildHome.gm());
        Terminal terminal = Terminal.open(IsolatedMachine.start(directory).inside(), directory);
        for (String heading :
                List.of("Set it up", "Move the work", "Reboot a machine", "Upgrade the agents", "Stop the nodes")) {
            for (List<ManualCommand> block :
                    ManualCommand.below(BuildHome.PATH.resolve("docs/maintenance.md"), heading)) {
                terminal.type(block);
            }
        }

        assertThat(starts(directory.resolve("a.log")))
                .as("at first, and on its return")
                .isEqualTo(2);
        assertThat(starts(directory.resolve("b.log")))
                .as("for the reboot, and for the upgrade")
                .isEqualTo(2);
    }

    private static long starts(Path log) throws IOException {
        return Files.readAllLines(log).stream()
                .filter(line -> line.startsWith("started "))
                .count();
    }
}
