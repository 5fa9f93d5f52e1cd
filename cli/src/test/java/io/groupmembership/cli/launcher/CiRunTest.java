package io.groupmembership.cli.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** {@code .ci/run} runs its stages in order, stops at the first that fails, and adds up their tests. */
@EnabledOnOs(OS.LINUX)
final class CiRunTest extends FakeRepository {
    @Test
    void theSiteAndTheLintersComeFirstAndTheTotalComesLast() throws Exception {
        Run run = runWithFailingStage("none");

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(Files.readAllLines(home.resolve("stages")))
                .containsExactly("test --tools", "docs", "test --lint", "test --unprivileged", "test --slow", "sbom");
        assertThat(run.out()).endsWith("\n18 passed, 0 failed, 0 skipped\n");
    }

    @Test
    void theFirstFailedStageEndsTheRun() throws Exception {
        Run run = runWithFailingStage("test --unprivileged");

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(Files.readAllLines(home.resolve("stages"))).endsWith("test --unprivileged");
        assertThat(run.out())
                .contains("FAILED  ./gm test --unprivileged\n")
                .endsWith("\n13 passed, 2 failed, 1 skipped\n");
    }

    private Run runWithFailingStage(String stage) throws IOException, InterruptedException {
        copy(".ci/run");
        program(home.resolve("gm"), """
                echo "$*" >>stages
                if [[ $* == '%s' ]]; then echo '4 passed, 2 failed, 1 skipped' && exit 1; fi
                echo '3 passed, 0 failed, 0 skipped'
                """.formatted(stage));
        environment.put("PATH", "/usr/bin:/bin");
        return run(home, ".ci/run");
    }
}
