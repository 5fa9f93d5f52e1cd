package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RaftSettingsTest {
    @Test
    void noTwoNodesOfAClusterTakeTheirSnapshotsAtTheSameEntry() {
        for (String name : List.of("node-", "demo-")) {
            List<Long> entries = IntStream.rangeClosed(0, 6)
                    .mapToObj(number -> RaftSettings.staggeredThreshold(100_000, name + number))
                    .toList();

            assertThat(entries)
                    .doesNotHaveDuplicates()
                    .allSatisfy(each -> assertThat(each).isBetween(100_000L, 130_000L));
        }
    }
}
