package io.groupmembership.node.raft.adversary;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A short run of the {@link Adversary}; {@code gm soak adversary} makes long ones. */
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "other systems lack the address 127.0.0.2")
class AdversaryTest {
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void theServersKeepRaftsRules(int size, @TempDir Path directory) throws Exception {
        assertThat(Adversary.run(directory, size, size, Duration.ofSeconds(15)))
                .containsKeys("messages", "elections", "commits");
    }
}
