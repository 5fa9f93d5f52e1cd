package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;

/** The program that runs a pod's command while the pod leads. */
final class Launcher {
    private Launcher() {}

    /** Builds it with sanitizers, and lets it copy itself into a directory, as it does in a pod. Returns the copy. */
    static Path install(Path directory) throws IOException, InterruptedException {
        Path built = directory.resolve("built");
        Path program = directory.resolve("gm-launcher");
        Process build = new ProcessBuilder(
                        BuildHome.PATH.resolve("sidecar/launcher/build").toString(), "--sanitize", built.toString())
                .redirectErrorStream(true)
                .start();
        String said = String.join("\n", build.inputReader().lines().toList());
        assertThat(build.waitFor()).as(said).isZero();
        assertThat(Tool.status(built.toString(), "--install", program.toString()))
                .isZero();
        return program;
    }
}
