package io.groupmembership.node.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Needs("root")
class VoteWritePatchTest {

    @TempDir
    Path disk;

    private static void run(String... command) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder(command).inheritIO().start().waitFor()).isZero();
    }

    @Test
    void aFullDiskLeavesTheLastVote() throws Exception {
        run("mount", "-t", "tmpfs", "-o", "size=64k", "tmpfs", disk.toString());
        try (RaftStorage storage = VoteWritePatch.wrap(RaftStorage.newBuilder()
                .setDirectory(disk.toFile())
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setStorageFreeSpaceMin(SizeInBytes.ZERO)
                .build())) {
            storage.initialize();
            RaftStorageMetadata vote = RaftStorageMetadata.valueOf(5, RaftPeerId.valueOf("node-2"));
            storage.getMetadataFile().persist(vote);
            assertThatIOException().isThrownBy(() -> Files.write(disk.resolve("filler"), new byte[1 << 20]));

            assertThatIOException()
                    .isThrownBy(() -> storage.getMetadataFile().persist(RaftStorageMetadata.valueOf(6, null)));

            assertThat(disk.resolve("current/raft-meta"))
                    .content()
                    .as("the saved vote")
                    .contains("term=5", "votedFor=node-2");
            assertThat(storage.getMetadataFile().getMetadata()).isEqualTo(vote);
        } finally {
            run("umount", "--lazy", disk.toString());
        }
    }
}
