package io.groupmembership.bench.training;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * By default, an AOT cache has machine code for the processor that created it, which can crash the JVM on another one.
 * Every program is trained and run with one of these argument files.
 */
@Tag("slow")
class PortableCacheTest {
    private static final String LOG = "-Xlog:aot+codecache+init";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"node/jvm.args", "cli/jvm.args", "cli/agent-jvm.args", "deploy/images/operator.args"})
    void noMachineCodeIsStoredOrLoaded(String arguments) throws Exception {
        java(arguments, "-XX:AOTCacheOutput=test.aot");

        assertThat(java(
                        arguments,
                        "-XX:AOTCache=test.aot",
                        LOG,
                        "-XX:+UnlockDiagnosticVMOptions",
                        "-XX:+AOTAdapterCaching"))
                .as("a JVM that looks for code")
                .contains("AOT Code Cache is empty");
        assertThat(java(arguments, "-XX:AOTCache=test.aot", LOG))
                .as("the program does not look for code")
                .doesNotContain("AOT Code Cache is empty");
    }

    private String java(String arguments, String... options) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("@" + Path.of("../..", arguments).toAbsolutePath());
        command.addAll(List.of(options));
        command.add("-version");
        Path log = directory.resolve("java.log");
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES))
                    .as("%s ends", command)
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
        String output = Files.readString(log);
        assertThat(process.exitValue()).as(output).isZero();
        return output;
    }
}
