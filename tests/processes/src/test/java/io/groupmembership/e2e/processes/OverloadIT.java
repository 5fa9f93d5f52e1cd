package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.cli.local.NodeLaunch;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.Needs;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A short case of {@link OverloadSoak}, without a claim about speed. */
@ExtendWith(StartedResources.class)
@Needs("root")
@Isolated("the nodes' quotas and the crowd leave no processor time to other classes")
@Tag("long")
class OverloadIT {
    private static final int BATCH = 100;

    @Test
    void leadersWorkAndHandOverWhileMoreAgentsArriveThanTheNodesCanTake(@TempDir Path directory) throws Exception {
        // the second compiler would use up most of the quota
        NodeLaunch launch = DefaultPod.launch().with("-XX:TieredStopAtLevel=1", "-Dgm.access=open");
        try (OverloadRig rig = new OverloadRig(directory, launch, BuildHome.PATH, 1_000)) {
            rig.crowd.join(10);
            await().atMost(OverloadRig.TIMEOUT).until(() -> !rig.handshakesWait());
            rig.limit(300);
            try (KubeletProbes probes = rig.probe()) {
                addUntilHandshakesWait(rig);
                rig.handOver();

                await("all newcomers are in")
                        .atMost(OverloadRig.TIMEOUT.multipliedBy(2))
                        .until(() -> rig.crowd.counts().absent() == 0);

                assertThat(rig.bystanders.pair().tokens()).hasSize(2);
                assertThat(rig.bystanders.stopped()).isZero();
                assertThat(probes.notLive).hasValue(0);
            }
        }
    }

    /** At most two batches are outstanding, so that a slow machine does not pile up thousands of newcomers. */
    private static void addUntilHandshakesWait(OverloadRig rig) {
        await("a handshake waits")
                .atMost(OverloadRig.TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .until(() -> {
                    if (rig.handshakesWait()) {
                        return true;
                    }
                    CrowdProcess.Counts counts = rig.crowd.counts();
                    assertThat(counts.joins())
                            .as("joins before any had to wait")
                            .isLessThan(1_000);
                    if (counts.absent() < BATCH) {
                        rig.crowd.add(BATCH, 1);
                    }
                    return false;
                });
    }
}
