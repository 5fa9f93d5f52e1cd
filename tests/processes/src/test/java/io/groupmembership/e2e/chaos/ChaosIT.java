package io.groupmembership.e2e.chaos;

import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.Needs;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** One minute of faults with a fixed seed, for every landing. {@link LongChaosIT} has the long and random runs. */
@ExtendWith(StartedResources.class)
@Isolated
@Needs({"root", "ip", "iptables", "cc", "go"})
class ChaosIT {
    /**
     * The first two rounds of this seed wipe, pause and kill nodes, fill a disk, and cut off the leader. In the third,
     * DNS hangs and the leader's machine is lost.
     */
    private static final long SEED = Long.getLong("gm.seed", 26_972_428);

    private static final double SHARE_OF_A_FULL_STATE = 0.2;

    @TempDir
    static Path directory;

    @Test
    void theGuaranteesHoldWhileNodesAndMembersFail() throws Exception {
        try (ChaosFixture chaos = new ChaosFixture(directory, SHARE_OF_A_FULL_STATE)) {
            chaos.assertNoViolation(ChaosFixture.chosenFaults(), SEED, Duration.ofMinutes(1));
        }
    }
}
