package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ProcessExitTest {
    @Test
    void aProcessEndsEvenIfNobodyReadsItsOutput() throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        FullPipe.class.getName())
                .start();
        try {
            assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).isEqualTo(ProcessExit.EXIT_BROKEN);
        } finally {
            process.destroyForcibly();
        }
    }

    static final class FullPipe {
        private FullPipe() {}

        static void main() {
            String moreThanAPipeTakes = "x".repeat(4 << 20);
            ProcessExit.HALT.exitAfter(Duration.ZERO, moreThanAPipeTakes);
            System.err.println(moreThanAPipeTakes);
        }
    }
}
