package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The packages for Python and Go, and their probes, are formatted, and pass the linters and the type checks. */
@Needs({"go", "python-tools"})
@Tag("lint")
class LintersIT {
    @Test
    void ruffAndMypyFindNothing(@TempDir Path cache) throws Exception {
        Path tools = Toolchains.pythonTools().resolve("bin");
        String ruff = tools.resolve("ruff").toString();
        String probe = Toolchains.PROBES.toString();

        Toolchains.run(Toolchains.PYTHON, ruff, "check", "--no-cache", "--config=pyproject.toml", ".", probe);
        Toolchains.run(
                Toolchains.PYTHON,
                ruff,
                "format",
                "--diff",
                "--no-cache",
                "--config=pyproject.toml",
                "groupmembership",
                probe);
        Toolchains.run(
                Toolchains.PYTHON,
                tools.resolve("python").toString(),
                "-m",
                "mypy",
                "--cache-dir=" + cache,
                "groupmembership",
                probe);
    }

    @Test
    void gofmtAndVetFindNothing() throws Exception {
        assertThat(Toolchains.run(Toolchains.GO, "gofmt", "-s", "-d", ".", Toolchains.PROBES.toString()))
                .isEmpty();
        Toolchains.run(Toolchains.PROBES, "go", "vet", "./...", "groupmembership");
    }

    @Test
    void theGoPackagePassesItsOwnTests() throws Exception {
        assertThat(Toolchains.run(Toolchains.GO, "go", "test", ".")).startsWith("ok");
    }

    @Test
    void thePackagesHaveNoDependencies() throws Exception {
        assertThat(Toolchains.run(Toolchains.GO, "go", "list", "-m", "all")).isEqualTo("groupmembership\n");
        assertThat(Files.readString(Toolchains.PYTHON.resolve("pyproject.toml")))
                .doesNotContain("dependencies");
    }

    @Test
    void thePythonPackageHasTheVersionOfTheRelease() throws IOException {
        Matcher revision =
                Pattern.compile("<revision>([0-9.]+)").matcher(Files.readString(BuildHome.PATH.resolve("pom.xml")));

        assertThat(revision.find()).isTrue();
        assertThat(Files.readAllLines(Toolchains.PYTHON.resolve("pyproject.toml")))
                .contains("version = \"" + revision.group(1) + "\"");
    }
}
