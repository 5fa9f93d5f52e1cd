package io.groupmembership.node.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.protocol.files.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VolumeMetadataTest {
    private static final ClusterFormation FORMATION =
            new ClusterFormation("c0ffee00-0000-4000-8000-000000000000", "demo", 0, true, 3);

    @TempDir
    Path directory;

    @Test
    void anEmptyVolumeGetsAPeerIdThatStays() {
        VolumeMetadata drawn = VolumeMetadata.open(directory, "demo-0");
        assertThat(drawn.peerId()).startsWith("demo-0.");
        assertThat(drawn.formed()).isEmpty();
        assertThat(VolumeMetadata.open(directory, "demo-0")).isEqualTo(drawn);
    }

    @Test
    void aVolumeThatWasEmptiedIsAnotherPeer() throws IOException {
        String first = VolumeMetadata.open(directory, "demo-0").peerId();
        Files.delete(directory.resolve(VolumeMetadata.FILE_NAME));
        assertThat(VolumeMetadata.open(directory, "demo-0").peerId()).isNotEqualTo(first);
    }

    @Test
    void theFormedStateSurvivesARestart() throws IOException {
        VolumeMetadata formed = VolumeMetadata.open(directory, "demo-0").form(FORMATION, directory);
        assertThat(VolumeMetadata.open(directory, "demo-0")).isEqualTo(formed);
        assertThat(formed.formed()).contains(FORMATION);
    }

    @Test
    void lostAndFoundAndTemporaryFilesDoNotCountAsData() throws IOException {
        Files.createDirectory(directory.resolve("lost+found"));
        Files.writeString(directory.resolve("volume.json.new"), "{");
        DurableFile.createTemporary(directory.resolve(VolumeMetadata.FILE_NAME));
        assertThat(VolumeMetadata.open(directory, "demo-0").formed()).isEmpty();
    }

    @Test
    void aVolumeWithDataButWithoutItsFileIsRefused() throws IOException {
        Files.createDirectory(directory.resolve("raft"));
        assertThatThrownBy(() -> VolumeMetadata.open(directory, "demo-0"))
                .isInstanceOf(InvalidSetupException.class)
                .hasMessageContaining("has raft but no volume.json");
    }

    @Test
    void aVolumeOfAnotherNodeIsRefused() {
        VolumeMetadata.open(directory, "demo-0");
        assertThatThrownBy(() -> VolumeMetadata.open(directory, "demo-1"))
                .isInstanceOf(InvalidSetupException.class)
                .hasMessageContaining("belongs to demo-0");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void aResetThatCrashedAfterAnyMoveIsCompletedAtTheNextStart(int moves) throws IOException {
        VolumeMetadata old = VolumeMetadata.open(directory, "demo-0").form(FORMATION, directory);
        Files.writeString(Files.createDirectory(directory.resolve("raft")).resolve("log"), "entries");
        Files.createFile(directory.resolve("raft.started"));
        Files.createDirectory(directory.resolve("lost+found"));
        RetainedData.beginReset(directory);
        Path retained = directory.resolve("retained").resolve(old.peerId());
        for (String name : List.of("raft", "raft.started", "volume.json.reset").subList(0, moves)) {
            Files.move(
                    directory.resolve(name), Files.createDirectories(retained).resolve(name.replace(".reset", "")));
        }

        VolumeMetadata.prepare(directory);
        VolumeMetadata successor = VolumeMetadata.open(directory, "demo-0");

        assertThat(successor.peerId()).isNotEqualTo(old.peerId());
        assertThat(successor.formed()).isEmpty();
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("volume.json", "retained", "lost+found");
        assertThat(VolumeMetadata.open(retained, "demo-0")).isEqualTo(old);
        assertThat(retained.resolve("raft/log")).hasContent("entries");
    }

    @Test
    void aDamagedFileIsRefused() throws IOException {
        Files.writeString(directory.resolve(VolumeMetadata.FILE_NAME), "{\"format\":1");
        assertThatThrownBy(() -> VolumeMetadata.open(directory, "demo-0"))
                .isInstanceOf(InvalidSetupException.class)
                .hasMessageContaining("can't be read");
    }
}
