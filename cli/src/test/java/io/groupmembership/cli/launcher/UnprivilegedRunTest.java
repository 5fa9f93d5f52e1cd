package io.groupmembership.cli.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** {@code gm test --unprivileged} tests a copy of the checkout. {@link LauncherAsRootTest} has the case for root. */
@EnabledOnOs(OS.LINUX)
final class UnprivilegedRunTest extends FakeRepository {
    @Test
    void theTestsRunInATemporaryCopyWithABlankInItsPath() throws Exception {
        Files.createFile(Files.createDirectories(home.resolve("cli/target")).resolve("stale"));

        Run run = testUnprivileged("""
                echo "$PWD"
                echo "uid $EUID, $DOCKER_HOST"
                ls cli/target/stale 2>/dev/null
                """ + reports(ALL_PASS));

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.out().lines()).containsOnlyOnce("3 passed, 0 failed, 0 skipped");
        List<String> log = Files.readAllLines(home.resolve("target/gm/test.log"));
        assertThat(log.get(0)).endsWith("/my checkout");
        assertThat(Path.of(log.get(0)).getParent()).doesNotExist();
        assertThat(log.get(1)).matches("uid [1-9]\\d*, unix://.*/no-docker.sock");
        assertThat(log).doesNotContain("cli/target/stale");
    }

    @Test
    void aSkippedTestIsAFailureInCiAndTheCopyIsStillDeleted() throws Exception {
        environment.put("CI", "true");

        Run run = testUnprivileged("echo \"$PWD\"\n" + reports("Tests run: 5, Failures: 0, Errors: 0, Skipped: 1"));

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.err()).contains("tests were skipped");
        Path copy =
                Path.of(Files.readAllLines(home.resolve("target/gm/test.log")).getFirst());
        assertThat(copy).hasFileName("my checkout");
        assertThat(copy.getParent()).doesNotExist();
    }
}
