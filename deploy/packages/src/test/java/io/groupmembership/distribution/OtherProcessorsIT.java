package io.groupmembership.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.testing.Needs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Under qemu, each image starts on an old processor and on another maker's, and the other architecture survives a failover. */
@Tag("long")
@Isolated("an emulated node needs a whole core to keep its lease")
@Needs({"root", "ip"})
class OtherProcessorsIT {
    /** Each takes minutes, and PortableCacheTest guards against the known cause of a crash on another processor. */
    static List<String> runs() {
        return Boolean.getBoolean("gm.soak")
                ? List.of(
                        "start amd64 Nehalem",
                        "start amd64 EPYC-Milan",
                        "start arm64 cortex-a53",
                        "start arm64 neoverse-n1",
                        "failover")
                : List.of("failover");
    }

    @ParameterizedTest
    @MethodSource("runs")
    void itRunsUnderEmulation(String arguments, @TempDir Path directory) throws Exception {
        List<String> command =
                new ArrayList<>(List.of("src/test/emulate", System.getProperty("gm.version"), directory.toString()));
        command.addAll(List.of(arguments.split(" ", -1)));
        Path log = directory.resolve("log");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = builder.start();
        try {
            boolean passed = process.waitFor(Duration.ofMinutes(20)) && process.exitValue() == 0;
            assertThat(passed).as(Files.readString(log)).isTrue();
        } finally {
            process.destroyForcibly();
        }
    }
}
