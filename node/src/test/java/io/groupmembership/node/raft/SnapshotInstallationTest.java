package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.ServerImplUtils;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The test plays a leader that sends a snapshot to a follower with entries that it does not know to be committed. */
@Tag("slow")
class SnapshotInstallationTest {
    /** Where Ratis lets a test hold back the thread that writes the log. */
    private static final String ON_WRITER_START = "SegmentedRaftLogWorker.runWorker";

    private static final long TERM = 5;

    private final CompletableFuture<Boolean> writerMayStart = new CompletableFuture<>();
    private TestCluster cluster;
    private RaftServer.Division follower;
    private ScriptedPeer leader;

    @BeforeEach
    void startFollower(@TempDir Path directory) throws IOException {
        CodeInjectionForTesting.put(
                ON_WRITER_START,
                (_, _, _) -> writerMayStart.orTimeout(2, TimeUnit.MINUTES).join());
        cluster = new TestCluster(directory, 3, Duration.ofSeconds(10));
        follower = cluster.start("node-1").division().orElseThrow();
        leader = new ScriptedPeer(cluster.member("node-2").peerId(), cluster.node("node-1"));
    }

    @AfterEach
    void stop() {
        writerMayStart.complete(true);
        CodeInjectionForTesting.remove(ON_WRITER_START);
        leader.close();
        cluster.close();
    }

    @Test
    void entriesThatWaitForTheDiskAreStillAnswered() throws Exception {
        CompletableFuture<AppendResult> queued = append(TERM, 0, 3);
        await().atMost(TestCluster.TIMEOUT).until(() -> follower.getRaftLog().getNextIndex() == 4);

        CompletableFuture<InstallSnapshotResult> installed = sendSnapshot(TERM, 10);
        // the disk stays stuck until the snapshot is installed, or until it is clear that the node waits for the disk
        var _ = installed.copy().orTimeout(3, TimeUnit.SECONDS).whenComplete((_, _) -> writerMayStart.complete(true));

        assertThat(installed).succeedsWithin(TestCluster.TIMEOUT).isEqualTo(InstallSnapshotResult.SUCCESS);
        assertThat(queued).as("the reply to the queued entries").succeedsWithin(Duration.ofSeconds(10));
        assertStores(TERM, 11, 11);
    }

    @Test
    void aLogThatContinuesAfterTheSnapshotKeepsItsEntriesAndAcceptsMore() throws Exception {
        writerMayStart.complete(true);
        assertStores(TERM, 0, 12);

        sendSnapshotUntilConfirmed(TERM, 10);

        assertThat(follower.getRaftLog().getFlushIndex())
                .as("the last stored entry")
                .isEqualTo(12);
        assertStores(TERM, 13, 13);
    }

    /** As a leader, the node would send these entries to others in place of the committed ones. */
    @Test
    void aLogThatConflictsWithTheSnapshotIsDiscarded() throws Exception {
        writerMayStart.complete(true);
        assertStores(TERM, 0, 12);

        sendSnapshotUntilConfirmed(TERM + 1, 10);
        assertStores(TERM + 1, 11, 11);

        assertThat(follower.getRaftLog().getTermIndex(10))
                .as("the deposed leader's entry")
                .isNull();
    }

    /** After a restart, the node would have the snapshot, but count the peers from before it. */
    @Test
    void aSnapshotIsNotInstalledWithoutItsConfiguration() throws Exception {
        writerMayStart.complete(true);
        assertStores(TERM, 0, 3);
        Path current = follower.getRaftStorage().getStorageDir().getCurrentDir().toPath();
        Path obstacle = Files.createDirectory(current.resolve("raft-meta.conf.tmp"));

        assertThat(sendSnapshot(TERM, 10)).failsWithin(TestCluster.TIMEOUT);

        assertThat(follower.getRaftLog().getNextIndex())
                .as("the next entry without the snapshot")
                .isEqualTo(4);
        Files.deleteIfExists(obstacle);
        sendSnapshotUntilConfirmed(TERM, 10);
        assertStores(TERM, 11, 11);
    }

    private void assertStores(long term, long first, long last) {
        assertThat(append(term, first, last))
                .succeedsWithin(TestCluster.TIMEOUT)
                .isEqualTo(AppendResult.SUCCESS);
        await().atMost(TestCluster.TIMEOUT).until(() -> follower.getRaftLog().getFlushIndex() == last);
        assertThat(cluster.exits()).isEmpty();
    }

    private CompletableFuture<AppendResult> append(long term, long first, long last) {
        return leader.send(leader.entries(term, TermIndex.valueOf(term, first - 1), (int) (last - first + 1)))
                .thenApply(AppendEntriesReplyProto::getResult);
    }

    /** Tries again after a refusal, as a leader does. */
    private void sendSnapshotUntilConfirmed(long term, long index) {
        await().atMost(TestCluster.TIMEOUT)
                .ignoreExceptions()
                .until(
                        () -> sendSnapshot(term, index).get(),
                        List.of(InstallSnapshotResult.SUCCESS, InstallSnapshotResult.ALREADY_INSTALLED)::contains);
        await().atMost(TestCluster.TIMEOUT).until(() -> follower.getInfo().getLastAppliedIndex() == index);
    }

    /** Sends the snapshot of an empty state, in one chunk. */
    private CompletableFuture<InstallSnapshotResult> sendSnapshot(long term, long index) throws IOException {
        InstallSnapshotRequestProto request = leader.snapshot(term, TermIndex.valueOf(term, index)).toBuilder()
                .setLastRaftConfigurationLogEntryProto(LogProtoUtils.toLogEntryProto(
                        ServerImplUtils.newRaftConfiguration(
                                List.copyOf(follower.getGroup().getPeers()), List.of()),
                        term,
                        index))
                .build();
        return leader.send(request).thenApply(InstallSnapshotReplyProto::getResult);
    }
}
