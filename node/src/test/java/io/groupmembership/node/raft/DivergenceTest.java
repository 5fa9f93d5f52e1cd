package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.groupmembership.node.identity.ClusterFormation;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.identity.RecoveryRecord;
import io.groupmembership.node.identity.VolumeMetadata;
import io.groupmembership.node.raft.storage.BackupImport;
import io.groupmembership.node.raft.storage.OfflineBackup;
import io.groupmembership.node.raft.storage.RaftVolume;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.VolumeIdentity;
import io.groupmembership.testing.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A node exits if its committed log differs from its leader's, and only then. It founds a cluster alone, and then gets
 * five entries from a scripted leader, who commits three of them.
 */
@Tag("slow")
@SuppressWarnings("NullAway.Init") // each test calls begin first
class DivergenceTest {
    private static final long TERM = 10;
    private static final int PORTS = 51;

    enum Origin {
        NEW,
        RESTORED,
        RECOVERED
    }

    @TempDir
    private Path directory;

    private final int basePort = FreePorts.row(PORTS);
    private final List<String> exits = new CopyOnWriteArrayList<>();
    private RaftNode node;
    private RaftServer.Division division;
    private ScriptedPeer leader;

    /** The node's last entry of its own. */
    private TermIndex base;

    private void begin(Origin origin) throws IOException {
        Path volume = directory.resolve("node");
        start(form(volume));
        if (origin != Origin.NEW) {
            awaitReady();
            long lastIndex = division.getRaftLog().getNextIndex() - 1;
            stop();
            start(origin == Origin.RESTORED ? restore(volume) : recover(volume, lastIndex));
        }
        awaitReady();
        // ends the node's own term
        send(leader.entries(TERM, TermIndex.INITIAL_VALUE, 0));
        base = division.getRaftLog().getLastEntryTermIndex();
        assertThat(send(leader.entries(TERM, base, 5).setLeaderCommit(index(3))))
                .isEqualTo(AppendResult.SUCCESS);
        assertThat(division.getRaftLog().getLastCommittedIndex()).isEqualTo(index(3));
    }

    private long index(int scripted) {
        return base.getIndex() + scripted;
    }

    private TermIndex entry(long term, int scripted) {
        return TermIndex.valueOf(term, index(scripted));
    }

    @ParameterizedTest
    @EnumSource
    void itExitsIfItsLeaderNamesAnotherTermForACommittedEntry(Origin origin) throws IOException {
        begin(origin);

        assertExits(() -> send(leader.entries(TERM + 1, entry(TERM + 1, 3), 0)));
        assertExits(() -> send(leader.entries(TERM + 1, entry(TERM, 2), 2)));
        assertExits(() ->
                leader.send(leader.snapshot(TERM + 1, entry(TERM + 1, 3))).join());
    }

    /** A restart must not replace the entry before somebody has copied it. */
    @Test
    void itExitsAgainAfterARestart() throws IOException {
        begin(Origin.NEW);
        assertExits(() -> send(leader.entries(TERM + 1, entry(TERM, 2), 2)));
        Path current = division.getRaftStorage().getStorageDir().getCurrentDir().toPath();
        RaftState.Peer absent = new RaftState.Peer("absent", "127.0.0.1:1", "127.0.0.1:1", "127.0.0.1:1");
        stop();
        // a process that exits takes no snapshot
        VolumeCopy.delete(current.resolveSibling("sm"));
        // with a second peer, the node can't commit anything by itself
        RaftVolume.writeConfiguration(directory.resolve("node"), current, List.of(node.self(), absent), index(6));

        start(identity(directory.resolve("node")));

        assertThat(division.getRaftLog().getLastCommittedIndex()).isNegative();
        assertExits(() -> send(leader.entries(TERM + 1, entry(TERM, 2), 2)));
    }

    private void assertExits(ThrowingCallable request) {
        assertThatThrownBy(request).as("the request to a node that must exit").isNotNull();
        assertThat(exits)
                .singleElement()
                .asString()
                .startsWith("4: the log of this node differs from its leader's: entry " + index(3)
                        + " is committed here with term 10, but the leader has it with term 11. Copy " + directory)
                .contains("stop their leader leader", "gm nodes replace node");
        assertThat(division.getRaftLog().getTermIndex(index(3))).isEqualTo(entry(TERM, 3));
        assertThat(division.getRaftLog().getLastEntryTermIndex()).isEqualTo(entry(TERM, 5));
        exits.clear();
    }

    @ParameterizedTest
    @EnumSource
    void requestsThatProveNothingLeaveItRunning(Origin origin) throws IOException {
        begin(origin);
        TermIndex differing = entry(TERM - 1, 3);

        assertThat(send(leader.entries(TERM - 1, differing, 1))).as("stale").isEqualTo(AppendResult.NOT_LEADER);
        assertThat(leader.send(leader.snapshot(TERM - 1, differing)).join().getResult())
                .isEqualTo(InstallSnapshotResult.NOT_LEADER);
        assertThat(send(leader.entries(TERM, base, 5))).as("repeated").isEqualTo(AppendResult.INCONSISTENCY);

        AppendEntriesRequestProto.Builder misdirected = leader.entries(TERM + 1, differing, 1);
        misdirected.getServerRequestBuilder().setReplyId(ByteString.copyFromUtf8("other"));
        assertThatThrownBy(() -> send(misdirected)).hasMessageContaining("not other");

        // as the nodes do that a restore or a recovery has left behind
        AppendEntriesRequestProto.Builder foreign = leader.entries(TERM + 1, differing, 1);
        foreign.getServerRequestBuilder()
                .getRaftGroupIdBuilder()
                .setId(RaftGroupId.randomId().toByteString());
        assertThatThrownBy(() -> send(foreign)).hasCauseInstanceOf(StatusRuntimeException.class);

        assertThat(send(leader.entries(TERM + 1, entry(TERM, 3), 2).setLeaderCommit(index(5))))
                .as("not committed")
                .isEqualTo(AppendResult.SUCCESS);

        assertThat(leader.send(leader.snapshot(TERM + 1, entry(TERM + 1, 9)))
                        .join()
                        .getResult())
                .isEqualTo(InstallSnapshotResult.SUCCESS);
        assertThat(division.getRaftLog().getTermIndex(index(3))).isNull();
        assertThat(send(leader.entries(TERM + 1, differing, 1))).as("purged").isEqualTo(AppendResult.INCONSISTENCY);

        assertThat(exits).isEmpty();
    }

    /** Release 0.6.0 kept such entries, as Ratis does without our patches. */
    @Test
    void uncommittedEntriesThatASnapshotHasReplacedLeaveItRunning() throws IOException {
        begin(Origin.NEW);
        send(leader.entries(TERM, entry(TERM, 5), 2));
        division.getRaftServer().installSnapshot(leader.snapshot(TERM + 1, entry(TERM + 1, 5)));
        await().until(() -> division.getInfo().getLastAppliedIndex() == index(5));
        assertThat(division.getRaftLog().getTermIndex(index(5))).isEqualTo(entry(TERM, 5));

        assertThat(send(leader.entries(TERM + 1, entry(TERM + 1, 5), 1))).isEqualTo(AppendResult.SUCCESS);

        assertThat(exits).isEmpty();
    }

    // ---- the node

    private AppendResult send(AppendEntriesRequestProto.Builder request) {
        return leader.send(request).join().getResult();
    }

    private NodeIdentity form(Path volume) throws IOException {
        VolumeMetadata.open(volume, "node")
                .form(new ClusterFormation(UUID.randomUUID().toString(), "demo", 0, true, 1), volume);
        return identity(volume);
    }

    private NodeIdentity identity(Path volume) {
        return NodeIdentity.ofVolume(volume, VolumeMetadata.open(volume, "node"), "127.0.0.1", "127.0.0.1", basePort);
    }

    private NodeIdentity restore(Path original) throws IOException {
        NodeIdentity empty = form(directory.resolve("restored"));
        Path backup = empty.dataDirectory().resolve(VolumeIdentity.BACKUP_FILE_NAME);
        try (OutputStream out = Files.newOutputStream(backup)) {
            assertThat(OfflineBackup.backUp(original, 1, out)).isEmpty();
        }
        return new NodeIdentity(
                empty.dataDirectory(),
                empty.bind(),
                empty.cluster(),
                empty.self(),
                empty.volume(),
                Optional.of(BackupImport.check(backup, 1, 1)));
    }

    private NodeIdentity recover(Path volume, long lastIndex) throws IOException {
        VolumeMetadata.open(volume, "node").saveRecovery(new RecoveryRecord(1, lastIndex, 0), volume);
        RecoveryCompletion.completeIfPending(identity(volume));
        return identity(volume);
    }

    private void start(NodeIdentity identity) {
        node = new RaftNode(
                identity,
                TestCluster.settings(identity, Duration.ofMinutes(5)),
                Optional.empty(),
                (code, line) -> {
                    exits.add(code + ": " + line);
                    throw new IllegalStateException(line);
                },
                _ -> 0L);
        node.start();
        division = node.division().orElseThrow();
        leader = new ScriptedPeer("leader." + UUID.randomUUID(), node);
    }

    private void awaitReady() {
        await().atMost(TestCluster.TIMEOUT).until(node::isReady);
    }

    @AfterEach
    void stop() {
        leader.close();
        node.stop(Duration.ZERO);
    }
}
