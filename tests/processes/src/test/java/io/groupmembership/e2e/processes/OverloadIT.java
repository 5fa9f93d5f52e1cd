package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.cli.local.NodeLaunch;
import io.groupmembership.e2e.client.Started;
import io.groupmembership.testing.Needs;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A short case of {@link OverloadSoak}, without a claim about speed. */
@ExtendWith(Started.class)
@Needs("root")
class OverloadIT {
    @Test
    void leadersWorkAndHandOverWhileMoreAgentsArriveThanTheNodesCanTake(@TempDir Path directory) throws Exception {
        // small, and without the second compiler, because other classes run beside it
        NodeLaunch launch = DefaultPod.launch().with("-XX:TieredStopAtLevel=1");
        try (OverloadRig rig = new OverloadRig(directory, launch, Home.PATH, 1_000)) {
            rig.crowd.join(10);
            await().atMost(OverloadRig.PATIENCE).until(() -> !rig.handshakesWait());
            rig.limit(300);
            try (KubeletProbes probes = rig.probe()) {
                do {
                    assertThat(rig.crowd.add(60, 1).joins())
                            .as("joins before any had to wait")
                            .isLessThan(1_000);
                } while (!rig.handshakesWait());
                rig.handOver();

                await("all newcomers are in")
                        .atMost(OverloadRig.PATIENCE.multipliedBy(2))
                        .until(() -> rig.crowd.counts().absent() == 0);

                assertThat(rig.bystanders.pair().tokens()).hasSize(2);
                assertThat(rig.bystanders.stopped()).isZero();
                assertThat(probes.notLive).hasValue(0);
            }
        }
    }
}
