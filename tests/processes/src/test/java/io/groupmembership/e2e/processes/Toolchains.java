package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** Runs the tools of Python and Go, none of which may use the network. */
final class Toolchains {
    static final Path PYTHON = BuildHome.PATH.resolve("libs/python");
    static final Path GO = BuildHome.PATH.resolve("libs/go");
    static final Path PROBES = BuildHome.PATH.resolve("tests/libraries");

    /** With the flags of the tests' other Go programs, so that the standard library is compiled only once. */
    static final Map<String, String> GO_SETTINGS =
            Map.of("CGO_ENABLED", "0", "GOFLAGS", "-trimpath -buildvcs=false", "GOPROXY", "off", "GOWORK", "off");

    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private Toolchains() {}

    /** The virtual environment with the linters, and with the wheels that pip needs for a build. */
    static Path pythonTools() {
        return Path.of(System.getenv("GM_PYTHON_TOOLS"));
    }

    static Map<String, String> pipSettings() {
        return Map.of(
                "PIP_NO_INDEX",
                "1",
                "PIP_FIND_LINKS",
                pythonTools().resolve("wheels").toString());
    }

    /** Returns what the command has printed. Fails unless it succeeds. */
    static String run(Path directory, Map<String, String> environment, String... command)
            throws IOException, InterruptedException {
        Path output = Files.createTempFile("tool-", ".log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().putAll(GO_SETTINGS);
        builder.environment().putAll(environment);
        Process process = builder.start();
        try {
            boolean succeeded = process.waitFor(TIMEOUT) && process.exitValue() == 0;
            String printed = Files.readString(output);
            assertThat(succeeded)
                    .as("%s succeeds; it printed\n%s", String.join(" ", command), printed)
                    .isTrue();
            return printed;
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
            Files.delete(output);
        }
    }

    static String run(Path directory, String... command) throws IOException, InterruptedException {
        return run(directory, Map.of(), command);
    }
}
