import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.ServerImplUtils;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.MD5FileUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Only the follower b runs. The test plays its leaders. */
@Timeout(60)
class FollowerTest {
    private Servers servers;
    private RaftServer.Division follower;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        servers = new Servers(directory);
        servers.start("b", "abc", 60);
        follower = servers.get("b");
    }

    @AfterEach
    void stop() throws IOException {
        servers.close();
    }

    @Test
    void aSnapshotDiscardsAConflictingLog() throws IOException {
        for (int index = 0; index <= 3; index++) {
            send(append(1, index, "abc"));
        }

        assertEquals(InstallSnapshotResult.SUCCESS, sendSnapshot(2, 2, "abc"));

        assertNotEquals(TermIndex.valueOf(1, 2), follower.getRaftLog().getTermIndex(2), "the log has kept the entry");
    }

    @Test
    void aRepeatedEntryKeepsALaterConfiguration() throws IOException {
        send(append(1, 0, "abc"));
        send(append(1, 1, "abcd"));

        send(append(1, 0, "abc"));

        assertEquals(2, follower.getRaftLog().getNextIndex());
        assertEquals(4, follower.getRaftConf().getCurrentPeers().size(), "the number of peers");
    }

    @Test
    void aRefusedChunkKeepsTheConfiguration() throws IOException {
        send(append(1, 0, "abc"));
        send(append(2, 1, "abcd").setPreviousLog(TermIndex.valueOf(1, 0).toProto()).setLeaderCommit(1));

        assertEquals(InstallSnapshotResult.NOT_LEADER, sendSnapshot(1, 0, "abc"));

        assertEquals(4, follower.getRaftConf().getCurrentPeers().size(), "the number of peers");
    }

    @Test
    void aSnapshotIsNotInstalledWithoutItsConfiguration() throws IOException {
        Path current = follower.getRaftStorage().getStorageDir().getCurrentDir().toPath();
        Files.createDirectory(current.resolve("raft-meta.conf.tmp"));

        assertThrows(IOException.class, () -> sendSnapshot(1, 10, "abcd"));

        assertEquals(-1, follower.getRaftLog().getSnapshotIndex(), "the index of the installed snapshot");
    }

    @Test
    void aHeartbeatDoesNotCommitAnUncheckedEntry() throws IOException {
        send(append(1, 0, "abc"));

        send(append(2, 0, "abc").clearEntries().setLeaderCommit(5));

        assertEquals(-1, follower.getRaftLog().getLastCommittedIndex(), "the commit index");
    }

    @Test
    void aRequestForAnotherPeerIsRefused() {
        assertThrows(IOException.class, () -> send(append(1, 0, "abc").setServerRequest(header("c"))));
    }

    /** Returns a request with one entry, a configuration, that follows an entry of the same term. */
    private AppendEntriesRequestProto.Builder append(long term, long index, String peers) {
        AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(header("b"))
                .setLeaderTerm(term)
                .setLeaderCommit(-1)
                .addEntries(configuration(term, index, peers));
        return index == 0 ? request : request.setPreviousLog(TermIndex.valueOf(term, index - 1).toProto());
    }

    private void send(AppendEntriesRequestProto.Builder request) throws IOException {
        assertEquals(AppendResult.SUCCESS, follower.getRaftServer().appendEntries(request.build()).getResult());
    }

    /** Sends an empty snapshot in one chunk. */
    private InstallSnapshotResult sendSnapshot(long term, long index, String peers) throws IOException {
        InstallSnapshotRequestProto request = InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(header("b"))
                .setLeaderTerm(term)
                .setLastRaftConfigurationLogEntryProto(configuration(term, index, peers))
                .setSnapshotChunk(InstallSnapshotRequestProto.SnapshotChunkProto.newBuilder()
                        .setRequestId("first")
                        .setTermIndex(TermIndex.valueOf(term, index).toProto())
                        .addFileChunks(FileChunkProto.newBuilder()
                                .setFilename("sm/snapshot." + term + "_" + index)
                                .setFileDigest(ByteString.copyFrom(MD5FileUtil.newMD5().digest()))
                                .setDone(true))
                        .setDone(true))
                .build();
        return follower.getRaftServer().installSnapshot(request).getResult();
    }

    private LogEntryProto configuration(long term, long index, String peers) {
        return LogProtoUtils.toLogEntryProto(
                ServerImplUtils.newRaftConfiguration(servers.peers(peers), List.of(), index, List.of(), List.of()),
                term,
                index);
    }

    private RaftRpcRequestProto.Builder header(String recipient) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8("a"))
                .setReplyId(ByteString.copyFromUtf8(recipient))
                .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(servers.group.toByteString()));
    }
}
