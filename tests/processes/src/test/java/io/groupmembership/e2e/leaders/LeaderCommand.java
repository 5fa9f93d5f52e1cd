package io.groupmembership.e2e.leaders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.processes.Journal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The command that the agents of one group run while they lead. It is a writer, and also creates a file that only its
 * stop command removes, like a script that promotes a database.
 */
final class LeaderCommand {
    private final Journal journal;
    private final Path promoted;
    private int reportedRuns;

    LeaderCommand(Path directory) throws IOException {
        this.promoted = Files.createDirectories(directory.resolve("promoted"));
        this.journal = Journal.create(directory.resolve("journal"));
    }

    /** The check makes the agent start a launcher twice a second. The stop command writes to the agent's output. */
    List<String> arguments() {
        String file = "'" + promoted + "'/$GM_FENCING_TOKEN";
        List<String> arguments = new ArrayList<>(List.of("--check", "true", "--check-interval", "500ms"));
        arguments.addAll(List.of("--stop-command", "echo demoting; rm -f " + file));
        arguments.addAll(List.of("--while-leader", "--", "sh", "-c", ": >" + file + "; exec \"$@\"", "sh"));
        arguments.addAll(journal.writer("plain"));
        return arguments;
    }

    boolean runs() {
        return journal.currentWriter().isPresent();
    }

    void awaitOneCopy() {
        await("the command runs, and all earlier runs were demoted")
                .atMost(Nodes.TIMEOUT)
                .untilAsserted(() -> {
                    assertThat(runs()).isTrue();
                    assertThat(promoted.toFile().list()).hasSize(1);
                });
    }

    /** The overlaps since the last call. */
    List<String> newViolations() {
        try {
            List<String> violations = journal.crowdedRuns().stream()
                    .skip(reportedRuns)
                    .map(token -> "the command with token " + token + " began beside another")
                    .toList();
            reportedRuns += violations.size();
            return violations;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
