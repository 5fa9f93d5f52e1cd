package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.testing.DocsExampleFile;
import io.groupmembership.testing.FreePorts;
import io.groupmembership.testing.Needs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The packages for Python and Go install from a git URL, as their guides say. {@link GuidesIT} uses a path. */
@Tag("long")
@Needs({"git", "go", "python-tools"})
class InstallFromGitIT {
    @TempDir
    static Path repository;

    @TempDir
    Path application;

    /** A repository of its own, because the checkout may have changes that are not committed. */
    @BeforeAll
    static void commit() throws Exception {
        Files.createDirectory(repository.resolve("libs"));
        Toolchains.run(repository, "cp", "-r", Toolchains.PYTHON.toString(), Toolchains.GO.toString(), "libs");
        Toolchains.run(repository, "git", "init", "--initial-branch=main");
        Toolchains.run(repository, "git", "add", ".");
        Toolchains.run(
                repository, "git", "-c", "user.name=test", "-c", "user.email=", "commit", "-m", "Add the packages");
    }

    @Test
    void pipInstallsThePackageWithItsTypes() throws Exception {
        Path page = BuildHome.PATH.resolve("docs/python.md");
        Toolchains.run(application, "python3", "-m", "venv", "venv");

        type(page, Toolchains.pipSettings(), ". venv/bin/activate");

        String python = application.resolve("venv/bin/python").toString();
        assertThat(Toolchains.run(
                        application, python, "-c", "import groupmembership as g; print(g.shard_of('user-1', 256))"))
                .isEqualTo("228\n");
        Files.writeString(
                application.resolve("types_of.py"),
                "import groupmembership\nreveal_type(groupmembership.Lease().token())\n");
        assertThat(Toolchains.run(
                        application,
                        Toolchains.pythonTools().resolve("bin/python").toString(),
                        "-m",
                        "mypy",
                        "--python-executable=" + python,
                        "types_of.py"))
                .contains("int | None");
    }

    @Test
    void goFetchesTheModule() throws Exception {
        Path page = BuildHome.PATH.resolve("docs/go.md");
        DocsExampleFile.save(page, "worker.go", application);
        Toolchains.run(application, "go", "mod", "init", "worker");
        // Go insists on https, which git translates. Neither may reach a network, or change the user's settings
        Map<String, String> settings = Map.of(
                "GIT_ALLOW_PROTOCOL",
                "file:https",
                "https_proxy",
                "http://127.0.0.1:" + FreePorts.next(),
                "GIT_CONFIG_GLOBAL",
                application.resolve(".gitconfig").toString(),
                "GOMODCACHE",
                application.resolve(".modules").toString(),
                "GOFLAGS",
                Toolchains.GO_SETTINGS.get("GOFLAGS") + " -modcacherw");

        type(page, settings, "true");

        Toolchains.run(application, settings, "go", "build");
        assertThat(Toolchains.run(application, "go", "version", "-m", "worker"))
                .contains("local.invalid/gm.git/libs/go");
    }

    private void type(Path page, Map<String, String> settings, String first) throws Exception {
        List<String> script = new ArrayList<>(List.of(first));
        ManualCommand.below(page, "Install from git")
                .getFirst()
                .forEach(command -> script.add(command.text().replace("/path/to/checkout", repository.toString())));
        Toolchains.run(application, settings, "bash", "-e", "-c", String.join("\n", script));
    }
}
