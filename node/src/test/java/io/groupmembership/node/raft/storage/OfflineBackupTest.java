package io.groupmembership.node.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.identity.InvalidSetupException;
import io.groupmembership.node.raft.RaftNode;
import io.groupmembership.protocol.backup.BackupFrame;
import io.groupmembership.protocol.backup.BackupHeader;
import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.protocol.cluster.NodePorts;
import io.groupmembership.protocol.cluster.RestoreFile;
import io.groupmembership.protocol.cluster.VolumeIdentity;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class OfflineBackupTest {
    @TempDir
    Path directory;

    private final ByteArrayOutputStream backup = new ByteArrayOutputStream();

    private Path stoppedWith(FormedTestCluster nodes, int members) throws IOException {
        nodes.form("old", true);
        RaftNode node = nodes.start("old", 0);
        FormedTestCluster.join(node, "member-", members);
        nodes.stop(node);
        return nodes.volume("old");
    }

    private Optional<String> backUp(Path volume) throws IOException {
        return OfflineBackup.backUp(volume, 1, backup);
    }

    private BackupHeader header() throws IOException {
        return new ObjectMapper()
                .readValue(BackupFrame.readHead(new ByteArrayInputStream(backup.toByteArray())), BackupHeader.class);
    }

    private static List<Path> files(Path volume) throws IOException {
        try (Stream<Path> files = Files.walk(volume)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    private static Map<Path, Integer> contents(Path volume) throws IOException {
        Map<Path, Integer> sums = new TreeMap<>();
        for (Path file : files(volume)) {
            sums.put(file, Arrays.hashCode(Files.readAllBytes(file)));
        }
        return sums;
    }

    @Test
    void theBackupHasTheSnapshotAndTheLogAfterIt() throws Exception {
        try (FormedTestCluster nodes = new FormedTestCluster(directory)) {
            Path volume = stoppedWith(nodes, 150);
            assertThat(files(volume)).anyMatch(file -> file.toString().contains("snapshot."));

            assertThat(backUp(volume)).isEmpty();

            assertThat(header().members()).isEqualTo(150);
            assertThat(header().clusterName()).isEqualTo("demo");
        }
    }

    @Test
    void aDamagedVolumeGivesWhatIsBeforeTheDamageAndIsNotChanged() throws Exception {
        try (FormedTestCluster nodes = new FormedTestCluster(directory)) {
            Path volume = stoppedWith(nodes, 10);
            for (Path file : files(volume)) {
                String name = String.valueOf(file.getFileName());
                if (name.startsWith("snapshot.")) {
                    Files.delete(file);
                } else if (name.startsWith("log_")) {
                    byte[] log = Files.readAllBytes(file);
                    log[new String(log, StandardCharsets.ISO_8859_1).indexOf("member-6")] ^= 1;
                    Files.write(file, log);
                }
            }
            Map<Path, Integer> before = contents(volume);

            assertThat(backUp(volume)).get().asString().contains("the volume is damaged");

            assertThat(header().members()).isEqualTo(6);
            assertThat(contents(volume)).isEqualTo(before);
        }
    }

    @Test
    void aVolumeThatIsInUseOrHasNoDataIsRefused() throws Exception {
        try (FormedTestCluster nodes = new FormedTestCluster(directory)) {
            assertThatThrownBy(() -> backUp(directory)).hasMessageContaining("is not a node's data directory");
            nodes.form("old", true);
            assertThatThrownBy(() -> backUp(nodes.volume("old"))).hasMessageContaining("has no intact snapshot or log");
            nodes.start("old", 0);
            assertThatThrownBy(() -> backUp(nodes.volume("old"))).hasMessageContaining("old is running");
            assertThat(backup.size()).isZero();
        }
    }

    @Test
    void nodesWithoutAClusterFileFoundAClusterFromTheBackup() throws Exception {
        try (FormedTestCluster nodes = new FormedTestCluster(directory)) {
            assertThat(backUp(stoppedWith(nodes, 3))).isEmpty();
            List<ClusterFile.Node> founders = Stream.of(1, 2, 3)
                    .map(n -> NodePorts.ofBase(nodes.basePort(n))
                            .of("node-" + n, "node-" + n + "." + UUID.randomUUID(), "127.0.0.1"))
                    .toList();
            ClusterFile cluster = new ClusterFile(UUID.randomUUID().toString(), "demo", founders);
            VolumeIdentity.Restored restored = new VolumeIdentity.Restored(header().snapshotSha256(), 4, 1);
            for (ClusterFile.Node founder : founders) {
                Path volume = Files.createDirectory(nodes.volume(founder.nodeId()));
                Files.write(volume.resolve(VolumeIdentity.BACKUP_FILE_NAME), backup.toByteArray());
                new ObjectMapper()
                        .writeValue(
                                volume.resolve(RestoreFile.FILE_NAME).toFile(),
                                new RestoreFile(founder.nodeId(), cluster, restored));
            }

            assertThatThrownBy(() -> nodes.identity("node-1", 2))
                    .isInstanceOf(InvalidSetupException.class)
                    .hasMessageContaining("set GM_HOST=127.0.0.1 and GM_BASE_PORT=" + nodes.basePort(1));
            // alone, it gets no configuration from a leader, but must still know the others after a restart
            nodes.stop(nodes.start("node-1", 1));
            RaftNode first = nodes.start("node-1", 1);
            assertThat(first.status().state().peers()).hasSize(3);
            nodes.start("node-2", 2);
            FormedTestCluster.join(first, "new-", 1);

            assertThat(first.servesClients()).isTrue();
            assertThat(first.status().state().recoveryEpoch()).isEqualTo(4);
            assertThat(first.<Long>read(MembershipState::recoveryEpoch)).isEqualTo(4);
            assertThat(first.<Boolean>read(state ->
                            state.removal(FormedTestCluster.GROUP, "member-2").isPresent()))
                    .isTrue();
        }
    }
}
