package io.groupmembership.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code .ci/long-part} gives each part of the long classes its turn. */
@Needs("git")
class LongPartTest {
    private static final String SCRIPT =
            Path.of("../../.ci/long-part").toAbsolutePath().toString();

    /** A rotation by the number of commits, or by the clock, would repeat one part in some of these cases. */
    @ParameterizedTest
    @CsvSource({"4, 12", "1, 3", "2, 96"})
    void fourLandingsRunAllFourParts(int commits, int hoursApart, @TempDir Path repository) throws Exception {
        Instant time = Instant.parse("2026-01-01T01:00:00Z");
        List<String> parts = new ArrayList<>();
        run(repository, time, "git", "init");

        for (int landing = 0; landing < 4; landing++) {
            for (int commit = 0; commit < commits; commit++) {
                run(
                        repository,
                        time.plus(Duration.ofMinutes(50L * commit)),
                        "sh",
                        "-c",
                        "git -c user.name=a -c user.email=a@example.org commit --allow-empty -m change");
            }
            parts.add(run(repository, time, SCRIPT, "4"));
            time = time.plus(Duration.ofHours(hoursApart));
        }

        assertThat(parts).containsExactlyInAnyOrder("1/4", "2/4", "3/4", "4/4");
    }

    private static String run(Path repository, Instant time, String... command)
            throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(repository.toFile()).redirectErrorStream(true);
        // the user's settings might sign commits, or name another repository
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().put("GIT_COMMITTER_DATE", time.toString());
        Process process = builder.start();
        String output = process.inputReader().readAllAsString().strip();
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
