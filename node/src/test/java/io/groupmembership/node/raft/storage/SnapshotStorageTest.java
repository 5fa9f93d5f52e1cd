package io.groupmembership.node.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotStorageTest {
    @Test
    void anEmptyDirectoryIsListedAgainOnlyIfASnapshotIsExpectedOrAfterAStart(@TempDir Path directory)
            throws IOException {
        try (RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(directory.toFile())
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setStorageFreeSpaceMin(SizeInBytes.ZERO)
                .build()) {
            storage.initialize();
            SnapshotStorage snapshots = new SnapshotStorage();
            snapshots.init(storage);
            Files.createFile(snapshots.getSnapshotFile(1, 7).toPath());
            assertThat(snapshots.getLatestSnapshot()).isNull();

            snapshots.beforeInstall();
            assertThat(snapshots.getLatestSnapshot()).hasFieldOrPropertyWithValue("index", 7L);

            SnapshotStorage restarted = new SnapshotStorage();
            restarted.init(storage);
            assertThat(restarted.getLatestSnapshot()).hasFieldOrPropertyWithValue("index", 7L);
        }
    }
}
