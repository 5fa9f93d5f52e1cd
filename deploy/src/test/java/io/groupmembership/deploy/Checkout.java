package io.groupmembership.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.testing.ProcessOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A copy of the build scripts, with a build directory of its own. */
record Checkout(Path root) {
    static final Path ORIGINAL = Path.of("..").toAbsolutePath().normalize();

    /** The first run may have to fetch Helm or ORAS. */
    private static final Duration TIMEOUT = Duration.ofMinutes(15);

    /** @param output standard output and standard error together */
    record Result(int exitCode, String output) {
        String succeeded() {
            assertThat(exitCode).as(output).isZero();
            return output;
        }

        String failed() {
            assertThat(exitCode).as(output).isNotZero();
            return output;
        }
    }

    static Checkout in(Path root) throws IOException {
        Checkout checkout = new Checkout(root);
        checkout.run("""
                mkdir -p deploy/packages target/gm
                cp "$ORIGINAL"/{gm,pom.xml} .
                cp -r "$ORIGINAL"/deploy/{images,scripts} deploy/
                cp "$ORIGINAL/deploy/packages/chart" deploy/packages/
                cp -rL "$ORIGINAL/deploy/helm" deploy/
                """).succeeded();
        return checkout;
    }

    /** Runs a bash script in the root of the copy, without the user's logins. */
    Result run(String script) throws IOException {
        Path output = Files.createTempFile(Files.createDirectories(root.resolve("target")), "output", ".txt");
        ProcessBuilder builder = new ProcessBuilder("bash", "-euo", "pipefail", "-c", script)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("ORIGINAL", ORIGINAL.toString());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("HELM_REGISTRY_CONFIG", root + "/target/helm.json");
        builder.environment().put("DOCKER_CONFIG", root + "/target/docker");
        Process process = builder.start();
        try {
            String text = new ProcessOutput(process, output, TIMEOUT).afterExit();
            return new Result(process.exitValue(), text);
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
