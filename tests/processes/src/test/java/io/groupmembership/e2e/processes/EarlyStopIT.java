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
    private static final Duration FIRST_DELAY = Duration.ofMillis(50);

    /** Each round waits 10% longer, until the signal is too late to prevent the start. */
    @Test
    void aNodeThatIsStoppedBeforeItHasStartedReportsNoFailure(@TempDir Path directory) throws Exception {
        ProcessCluster cluster = ProcessCluster.ofOneNode(directory);
        String node = cluster.nodeIds().getFirst();
        String log = "";
        int rounds = 0;
        for (Duration delay = FIRST_DELAY; !log.contains("started in"); delay = delay.plus(delay.dividedBy(10))) {
            assertThat(delay).isLessThan(ProcessCluster.TIMEOUT);
            Files.deleteIfExists(cluster.log(node));
            cluster.start(node);
            Thread.sleep(delay);

            cluster.terminate(node);

            int status = cluster.exitStatus(node);
            log = Files.readString(cluster.log(node));
            // the JVM itself can fail if the signal arrives before it has called main
            if (!log.contains("Error occurred during initialization")) {
                assertThat(status).as("after %s: %s", delay, log).isIn(0, 143);
                assertThat(log).doesNotContain("could not start");
            }
            rounds++;
        }
        assertThat(rounds).isGreaterThan(1);
    }
}
