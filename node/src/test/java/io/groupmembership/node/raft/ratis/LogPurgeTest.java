package io.groupmembership.node.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.node.raft.TestCluster;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogPurgeTest {
    @Test
    void aSegmentThatHasJustBeenCreatedSurvives(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
            var division = cluster.node(cluster.leader()).division().orElseThrow();
            File current = division.getRaftStorage().getStorageDir().getCurrentDir();
            Path stillEmpty = Files.createFile(current.toPath().resolve("log_inprogress_1000000"));

            LogPurge.keepAtMost(0, division, 0);

            assertThat(stillEmpty).exists();
        }
    }
}
