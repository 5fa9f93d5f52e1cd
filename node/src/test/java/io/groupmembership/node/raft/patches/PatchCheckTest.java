package io.groupmembership.node.raft.patches;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keeps {@code ratis-patches.txt} in step with the source and the manual, and tests how results are judged. */
class PatchCheckTest {
    private static final Pattern CHECK = Pattern.compile("`([a-z-]+)` \\(`(\\w+)`\\)");

    /** The classes of {@code raft.ratis} that only serve the patches. */
    private static final Set<String> SUPPORT = Set.of(
            "package-info",
            "Divisions",
            "MessageHeaders",
            "PatchedGrpcTransport",
            "PatchedServer",
            "RatisInternals",
            "TransportHooks");

    private record Row(String patch, String checks) {}

    @Test
    void eachEditFitsTheSourceAndEachTestExists() throws IOException {
        for (Patch patch : Patch.readAll()) {
            assertThat(patch.editedSources()).isNotEmpty();
            assertThat(Files.readString(patch.test().source())
                            .contains("void " + patch.test().method() + "("))
                    .as("%s exists", patch.test())
                    .isTrue();
        }
    }

    @Test
    void theManualListsTheSameChecks() throws IOException {
        List<Patch> patches = Patch.readAll();

        assertThat(patches).extracting(Patch::name).doesNotHaveDuplicates();
        assertThat(rows().stream()
                        .flatMap(row -> CHECK.matcher(row.checks).results())
                        .map(MatchResult::group))
                .containsExactlyInAnyOrderElementsOf(patches.stream()
                        .map(patch -> "`%s` (`%s`)"
                                .formatted(patch.name(), patch.test().className()))
                        .toList());
    }

    @Test
    void eachRowHasACheckOrSaysWhyNot() throws IOException {
        assertThat(rows())
                .allMatch(row -> CHECK.matcher(row.checks).lookingAt()
                        || (row.checks.matches("\\*\\*None.*\\*\\*.+") && !row.patch.contains("Patch`")));
    }

    @Test
    void eachClassThatChangesRatisHasARow() throws IOException {
        List<Row> rows = rows();
        try (Stream<Path> files = Files.list(Path.of("src/main/java/io/groupmembership/node/raft/ratis"))) {
            assertThat(files.map(file -> file.getFileName().toString().replace(".java", "")))
                    .filteredOn(name -> rows.stream().noneMatch(row -> row.patch.contains("`" + name + "`")))
                    .as("classes without a row in docs/internals/ratis.md")
                    .containsExactlyInAnyOrderElementsOf(SUPPORT);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "passed, a vote is lost,",
        "passed, passed, its test passes without the patch",
        "passed, '', its test did not run",
        "'', a vote is lost, its test did not run",
        "a vote is lost, a vote is lost, its test fails even with the patch",
        "passed, a port is in use, 'its test fails, but not with: is lost'"
    })
    void onlyTheExpectedFailureOfAWorkingTestConfirmsAPatch(String with, String without, @Nullable String problem) {
        assertThat(PatchCheck.findProblem(with, without, "is lost")).isEqualTo(Optional.ofNullable(problem));
    }

    @ParameterizedTest
    @CsvSource({"no such text, exactly once", "import, exactly once", "final class, does not compile"})
    void aWrongEditIsAnError(String text, String message, @TempDir Path directory) {
        Patch patch = Patch.parse("[a]\nin LogPurge\n- " + text + "\ntest ATest#b\nfails c");

        assertThatThrownBy(() -> UnpatchedBuild.compile(patch, directory)).hasMessageContaining(message);
    }

    /** Returns the rows of the manual's tables of defects and gaps. */
    private static List<Row> rows() throws IOException {
        return Files.readAllLines(Patch.HOME.resolve("docs/internals/ratis.md")).stream()
                .dropWhile(line -> !line.equals("## Defects"))
                .takeWhile(line -> !line.equals("## Settings"))
                .filter(line -> line.startsWith("| ") && !line.endsWith("| check |"))
                .map(line -> line.split("\\|", -1))
                .map(cells -> new Row(cells[2], cells[3].strip()))
                .toList();
    }
}
