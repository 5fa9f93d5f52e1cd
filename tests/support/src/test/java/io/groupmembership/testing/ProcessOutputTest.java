package io.groupmembership.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessOutputTest {
    @Test
    void theWholeOutputIsAvailableOnlyAfterTheExit(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("output");
        Process process = new ProcessBuilder("sh", "-c", "echo one; echo two; cat; echo three")
                .redirectOutput(file.toFile())
                .start();
        ProcessOutput output = new ProcessOutput(process, file, Duration.ofMinutes(1));
        ProcessOutput withoutWaiting = new ProcessOutput(process, file, Duration.ZERO);

        try (var _ = process.getOutputStream()) {
            output.await("one", "two");

            assertThat(output.linesWith("two", "three")).containsExactly("two");
            assertThatThrownBy(() -> withoutWaiting.await("one", "three")).hasMessageContainingAll("three", "one\ntwo");
            assertThatThrownBy(withoutWaiting::afterExit).hasMessageContaining("waiting for the exit");
        }

        assertThat(output.afterExit()).isEqualTo("one\ntwo\nthree\n");
    }
}
