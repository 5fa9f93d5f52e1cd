package io.groupmembership.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

@Tag("slow")
class WatchdogTest {
    @Test
    void aTestThatIgnoresInterruptsIsNamedAndEnded(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        Process jvm = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Dtest.timeout-seconds=5",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Stuck.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(jvm.waitFor(Duration.ofMinutes(2))).isTrue();
        } finally {
            jvm.destroyForcibly();
        }

        assertThat(jvm.exitValue()).isEqualTo(Watchdog.EXIT_CODE);
        assertThat(Files.readString(output))
                .containsSubsequence("acquireUninterruptibly", "timed out after 5 s", "waitsForever");
    }

    /** Maven does not run static nested classes, but an IDE does. */
    @EnabledIfSystemProperty(named = "test.timeout-seconds", matches = "5")
    static class Stuck {
        static void main() {
            LauncherFactory.create()
                    .execute(LauncherDiscoveryRequestBuilder.request()
                            .selectors(selectClass(Stuck.class))
                            .build());
        }

        @Test
        void waitsForever() {
            new Semaphore(0).acquireUninterruptibly();
        }
    }
}
