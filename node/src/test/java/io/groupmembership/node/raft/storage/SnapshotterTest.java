package io.groupmembership.node.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.raft.replica.StateHolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotterTest {
    @Test
    void aShortLogGetsASnapshotWheneverTheLastOneIsOld(@TempDir Path directory) throws IOException {
        try (RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(directory.toFile())
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setStorageFreeSpaceMin(SizeInBytes.ZERO)
                .build()) {
            storage.initialize();
            SnapshotStorage snapshots = new SnapshotStorage();
            snapshots.init(storage);
            AtomicLong nanos = new AtomicLong();
            Snapshotter snapshotter = new Snapshotter(
                    new StateHolder(new MembershipState(UUID.randomUUID())),
                    snapshots,
                    new Snapshotter.Thresholds(1_000, 1_000, 100),
                    nanos::get);

            for (long due = 100; due <= 200; due += 100) {
                nanos.set(due - 1);
                var _ = snapshotter.poll(TermIndex.valueOf(1, due - 1));
                nanos.set(due);
                TermIndex applied = TermIndex.valueOf(1, due);

                await().until(() -> snapshotter.poll(applied), OptionalLong::isPresent);
                assertThat(snapshots.getLatestSnapshot()).hasFieldOrPropertyWithValue("index", due);
            }
        }
    }
}
