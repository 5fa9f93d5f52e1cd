package io.groupmembership.node.watch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StreamReauthorizerTest {
    @ParameterizedTest
    @CsvSource({"0, 30", "600, 30", "3300, 165", "20000, 1000"})
    void theCallsToTheApiServerStopGrowingWithTheAgents(int agents, long seconds) {
        assertThat(StreamReauthorizer.intervalMillisFor(agents)).isEqualTo(seconds * 1_000);
    }
}
