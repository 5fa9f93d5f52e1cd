package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.e2e.client.StartedResources;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A node is told to stop while it starts, as when its pod is deleted just after a restart. */
@ExtendWith(StartedResources.class)
@Tag("long")
class EarlyStopIT {
    /** Java itself can fail if the signal arrives before it has called {@code main}. */
    private static final Duration FIRST_DELAY = Duration.ofMillis(200);

    @Test
    void aNodeThatIsStoppedAtAnyMomentOfItsStartReportsNoFailure(@TempDir Path directory) throws Exception {
        ProcessCluster cluster = ProcessCluster.ofOneNode(directory);
        String node = cluster.nodeIds().getFirst();
        String log = "";
        for (Duration delay = FIRST_DELAY; !log.contains("started in"); delay = delay.plus(delay.dividedBy(10))) {
            assertThat(delay).isLessThan(ProcessCluster.TIMEOUT);
            cluster.start(node);
            Thread.sleep(delay);

            cluster.terminate(node);

            int status = cluster.exitStatus(node);
            log = Files.readString(cluster.log(node));
            assertThat(status).as("after %s: %s", delay, log).isIn(0, 143);
            assertThat(log).doesNotContain("Shutdown in progress");
        }
    }
}
