package io.groupmembership.bench.training;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.cli.local.NodeLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Standard output may be a value or a backup. Every script and image starts Java with one of these argument files. */
@Tag("slow")
class JavaWarningsTest {
    @TempDir
    Path directory;

    private record Output(String out, String err) {}

    @ParameterizedTest
    @ValueSource(
            strings = {
                "node/jvm.args",
                "cli/jvm.args",
                "cli/agent-jvm.args",
                "cli/bench/jvm.args",
                "deploy/images/operator.args"
            })
    void javasOwnMessagesGoToStandardErrorAndTheUsersLogFileIsKept(String arguments) throws Exception {
        // these sizes cause a warning in Java's log; the flags are printed without that log
        Output output = java(
                arguments,
                "-XX:+PrintCommandLineFlags -Xlog:gc:file=gc.log",
                List.of("-XX:-UseG1GC", "-XX:-UseParallelGC", "-XX:+UseSerialGC", "-Xms16m", "-Xmx64m", "-Xmn128m"));

        assertThat(output.out()).isEmpty();
        assertThat(output.err()).contains("[warning]", "-XX:+DisplayVMOutputToStderr");
        assertThat(directory.resolve("gc.log")).content().contains("Using Serial");
    }

    @Test
    void anUnsuitableCacheCausesNoMessage() throws Exception {
        Files.writeString(directory.resolve("bad.aot"), "x".repeat(10_000));
        List<String> options = new ArrayList<>(List.of("-XX:AOTCache=bad.aot"));
        assertThat(java("cli/jvm.args", "", options).err()).contains("[aot");

        options.addAll(NodeLaunch.SILENT_CACHE);

        assertThat(java("cli/jvm.args", "", options).toString()).doesNotContain("[aot");
    }

    private Output java(String arguments, String toolOptions, List<String> options)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(NodeLaunch.currentJava().toString());
        command.add("@" + Path.of("../..", arguments).toAbsolutePath());
        command.addAll(options);
        command.add("-version");
        Path out = directory.resolve("out");
        Path err = directory.resolve("err");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().put("JAVA_TOOL_OPTIONS", toolOptions);
        Process process = builder.start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        assertThat(process.exitValue()).as(Files.readString(err)).isZero();
        return new Output(Files.readString(out), Files.readString(err));
    }
}
