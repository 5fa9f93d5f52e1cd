package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.protocol.Limits;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower misses so many large values that it needs a snapshot, which is larger than any message. */
@Tag("slow")
class LargeSnapshotTest {
    private static final int KEYS = 40;
    private static final String INSTALL_SNAPSHOT = "RaftServerImpl.installSnapshot";

    private TestCluster cluster;
    private String behind;
    private List<String> running;
    private RaftStorageDirectory volume;

    @BeforeEach
    void stopAFollower(@TempDir Path directory) throws IOException {
        cluster = new TestCluster(directory, 3).startAll();
        behind = cluster.follower();
        volume = division(behind).getRaftStorage().getStorageDir();
        cluster.stop(behind);
        running = cluster.nodeIds().stream().filter(id -> !id.equals(behind)).toList();
    }

    @AfterEach
    void close() {
        CodeInjectionForTesting.remove(INSTALL_SNAPSHOT);
        cluster.close();
    }

    @Test
    void aFailedTransferIsExplainedAndRepeatedUntilTheFollowerHasAll20MiB() throws IOException {
        // given snapshots whose damage the follower notices only at the end of a transfer
        int rounds = writeUntilTheLogIsPurged();
        running.forEach(cluster::stop);
        running.forEach(cluster::start);
        flipABitOfEachSnapshot();

        try (LogLines lines = LogLines.of("io.groupmembership.node.raft.ratis.SnapshotSender")) {
            // when
            RaftNode follower = cluster.start(behind);
            Path neverEnded = volume.getTmpDir().toPath().resolve("snapshot-of-a-dead-connection");
            Files.createDirectories(neverEnded);

            // then
            await().atMost(TestCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat(lines.all())
                            .anySatisfy(line -> assertThat(line).contains(behind, "MD5 mismatch", "in 2 s")));
            await().atMost(TestCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat(volume.getTmpDir()).isEmptyDirectory());

            // when
            flipABitOfEachSnapshot();

            // then
            await().atMost(TestCluster.TIMEOUT).until(() -> follower.status().ready());
            assertThat(follower.read(MembershipState::keyCount)).isEqualTo(KEYS);
            assertThat(follower.<byte[]>read(
                            state -> state.kv("default/0").orElseThrow().value()))
                    .isEqualTo(value(rounds));
            assertThat(cluster.exits()).isEmpty();
        }
    }

    @Test
    void aSnapshotCarriesNoUncommittedConfiguration() throws IOException {
        // given a change that can't be committed without the follower that is behind
        writeUntilTheLogIsPurged();
        RaftNode leader = cluster.node(cluster.leader());
        RaftServer.Division division = leader.division().orElseThrow();
        String leaving = cluster.member(cluster.follower()).peerId();
        List<RaftPeer> staying = division.getRaftConf().getCurrentPeers().stream()
                .filter(peer -> !peer.getId().toString().equals(leaving))
                .toList();
        var _ = leader.server()
                .orElseThrow()
                .setConfigurationAsync(new SetConfigurationRequest(
                        ClientId.randomId(),
                        division.getId(),
                        division.getGroup().getGroupId(),
                        1,
                        SetConfigurationRequest.Arguments.newBuilder()
                                .setServersInNewConf(staying)
                                .build()));
        await().until(() -> !division.getRaftConf().getPreviousPeers().isEmpty());
        CompletableFuture<LogEntryProto> sent = new CompletableFuture<>();
        CodeInjectionForTesting.put(INSTALL_SNAPSHOT, (_, _, arguments) -> {
            sent.complete(((InstallSnapshotRequestProto) arguments[0]).getLastRaftConfigurationLogEntryProto());
            return false;
        });

        // when
        cluster.start(behind);

        // then
        assertThat(sent).succeedsWithin(TestCluster.TIMEOUT);
        assertThat(sent.join().getConfigurationEntry().getPeersList())
                .as("the peers that came with the snapshot")
                .hasSize(3);
        await().atMost(TestCluster.TIMEOUT)
                .until(() -> division(behind).getRaftConf().getAllPeers().size() == 2);
    }

    /** Returns how often each key was written. That takes far fewer entries than Ratis alone would keep. */
    private int writeUntilTheLogIsPurged() {
        int round = 0;
        while (running.stream().anyMatch(id -> division(id).getRaftLog().getStartIndex() < KEYS / 4)) {
            assertThat(++round).as("rounds of 20 MiB until the log is purged").isLessThan(10);
            for (int key = 0; key < KEYS; key++) {
                CommandRequest put = new CommandRequest(
                        Optional.empty(), new Command.KvPut("default/" + key, value(round), new KvCondition.Always()));
                await().atMost(TestCluster.TIMEOUT)
                        .pollDelay(Duration.ZERO)
                        .pollInSameThread()
                        .ignoreExceptions()
                        .untilAsserted(() ->
                                cluster.node(running.getFirst()).submit(put).get());
            }
        }
        return round;
    }

    private static byte[] value(int round) {
        byte[] value = new byte[Limits.VALUE_BYTES];
        Arrays.fill(value, (byte) round);
        return value;
    }

    private RaftServer.Division division(String nodeId) {
        return cluster.node(nodeId).division().orElseThrow();
    }

    private void flipABitOfEachSnapshot() throws IOException {
        for (String nodeId : running) {
            Path file = division(nodeId)
                    .getStateMachine()
                    .getLatestSnapshot()
                    .getFiles()
                    .getFirst()
                    .getPath();
            try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
                int first = bytes.read();
                bytes.seek(0);
                bytes.write(first ^ 1);
            }
        }
    }
}
