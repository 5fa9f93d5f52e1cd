package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.membership.FormatSupport;
import io.groupmembership.node.identity.ClusterFormation;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.identity.VolumeMetadata;
import io.groupmembership.node.raft.configuration.StuckPeer;
import io.groupmembership.node.raft.replica.RefusedException;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.NodePorts;
import io.groupmembership.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A removed peer of a real Raft group becomes a new one, but only if the group confirms its removal. */
@Tag("slow")
class PeerResetTest {
    private final String clusterId = UUID.randomUUID().toString();
    private final Map<String, Integer> basePorts = new HashMap<>();
    private final Map<String, RaftNode> running = new HashMap<>();
    private final List<String> exits = new CopyOnWriteArrayList<>();

    @TempDir
    Path directory;

    private RaftNode leader;
    private RaftNode follower;
    private RaftNode third;
    private List<RaftState.Peer> remaining;

    @BeforeEach
    void formThreeNodes() throws IOException {
        leader = start("demo-0");
        follower = start("demo-1");
        third = start("demo-2");
        remaining = List.of(leader.self(), follower.self());
        Awaitility.await().until(() -> leader.status().ready());
        changeTo(remaining).join();
        admit(third.self()).join();
        Awaitility.await().until(() -> Files.notExists(directory.resolve("demo-2/peer.joining")));
    }

    @AfterEach
    void stopAll() {
        List.copyOf(running.keySet()).forEach(this::stop);
    }

    @Test
    void aPeerThatWasRemovedWhileItWasDownWaitsForItsReset() throws Exception {
        RaftNode removed = removeWhileDownAndRestart();
        // the leader answers its first request for a vote with the order to shut down
        RaftServer.Division division = removed.division().orElseThrow();
        RequestVoteReplyProto reply = division.getRaftServer()
                .getServerRpc()
                .requestVote(RequestVoteRequestProto.newBuilder()
                        .setServerRequest(new LeaderRequests(
                                        division.getId(), leader.division().orElseThrow())
                                .after(0, -1)
                                .getServerRequest())
                        .setPreVote(true)
                        .setCandidateLastEntry(
                                division.getRaftLog().getLastEntryTermIndex().toProto())
                        .build());
        assertThat(reply.getShouldShutdown()).isFalse();

        removed.reset(remaining, 0);
        Awaitility.await().until(() -> exits.stream().anyMatch(line -> line.contains("was reset")));
        RaftNode successor = start("demo-2");

        Path retained = directory.resolve("demo-2/retained");
        assertThat(successor.self().peerId()).isNotEqualTo(third.self().peerId());
        assertThat(successor.status().state().peers()).isEmpty();
        assertThat(retained.resolve(third.self().peerId()).resolve("raft")).isNotEmptyDirectory();
        admit(successor.self()).join();
        Awaitility.await().until(() -> Files.notExists(retained));
        assertThat(successor.configuredNodes()).hasSize(3);
    }

    @Test
    void aPeerThatIsRemovedWhileItRunsExitsWithoutAnError() {
        Awaitility.await().until(() -> third.status().ready());
        try (LogLines log = LogLines.of(RaftNode.class.getName())) {
            changeTo(remaining).join();
            Awaitility.await().until(() -> !exits.isEmpty());

            assertThat(exits)
                    .allMatch(line -> line.startsWith(third.self().peerId() + " was removed from its cluster"));
            assertThat(log.all()).noneMatch(line -> line.contains("must be restarted"));
        }
    }

    @Test
    void theOldPeerIsNotAdmittedThroughItsSuccessor() throws Exception {
        removeWhileDownAndRestart().reset(remaining, 0);
        RaftNode successor = start("demo-2");

        assertThatThrownBy(() -> admit(third.self()).join()).hasMessageContaining("no other peer has its address");

        assertThat(leader.status().state().peers()).isEqualTo(remaining);
        assertThat(successor.status().state().lastLogIndex()).isNegative();
        assertThat(directory.resolve("demo-2/retained")).isNotEmptyDirectory();
    }

    @Test
    void aVoterIsNotResetWhateverTheCallerClaims() {
        assertThatThrownBy(() -> third.reset(leader.status().state().peers(), 0))
                .hasMessageContaining("is in the configuration");
        assertThatThrownBy(() -> third.reset(remaining, 0)).hasMessageContaining("no majority");

        assertUntouched(third);
    }

    @Test
    void aResetNeedsRoomAndAMajorityAndNoChangeInProgress() throws Exception {
        RaftNode removed = removeWhileDownAndRestart();
        assertThatThrownBy(() -> removed.reset(remaining, 1L << 50))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("MiB more");

        try (StuckPeer stuck = new StuckPeer(FormatSupport.ofThisRelease(OptionalInt.empty()))) {
            var _ = admit(stuck.peer());
            Awaitility.await().until(() -> leader.knownFollowers().containsKey("node-9"));
            assertThatThrownBy(() -> removed.reset(remaining, 0)).hasMessageContaining("the configuration is changing");
        }

        stop("demo-1");
        assertThatThrownBy(() -> removed.reset(remaining, 0)).hasMessageContaining("no majority");

        assertUntouched(removed);
    }

    @Test
    void aPeerWhoseLogHasItsRemovalSaysSo() throws Exception {
        changeTo(List.of(follower.self(), third.self())).join();
        Awaitility.await()
                .until(() -> Thread.getAllStackTraces().keySet().stream().noneMatch(this::isLeaderThread));

        assertThat(start("demo-0").status().state().role()).isEqualTo("removed");
    }

    /** A leader that has removed itself closes its log on this thread. */
    private boolean isLeaderThread(Thread thread) {
        return thread.getName().startsWith(leader.self().peerId())
                && thread.getName().endsWith("LeaderStateImpl");
    }

    private void assertUntouched(RaftNode node) {
        assertThat(node.status().state().role()).isNotEqualTo("closed");
        assertThat(directory.resolve("demo-2/volume.json"))
                .content()
                .contains(third.self().peerId());
    }

    private RaftNode removeWhileDownAndRestart() throws IOException {
        stop("demo-2");
        changeTo(remaining).join();
        return start("demo-2");
    }

    private CompletableFuture<RaftState> admit(RaftState.Peer peer) {
        return changeTo(List.of(leader.self(), follower.self(), peer));
    }

    private CompletableFuture<RaftState> changeTo(List<RaftState.Peer> peers) {
        return TestCluster.administrator(leader).changeConfiguration(Optional.empty(), peers);
    }

    private void stop(String nodeId) {
        Optional.ofNullable(running.remove(nodeId)).ifPresent(node -> node.stop(Duration.ofMillis(200)));
    }

    /** Starts or restarts a node, and forms it if its volume is empty. */
    private RaftNode start(String nodeId) throws IOException {
        stop(nodeId);
        Path data = directory.resolve(nodeId);
        VolumeMetadata volume = VolumeMetadata.open(data, nodeId);
        if (volume.formed().isEmpty()) {
            volume = volume.form(new ClusterFormation(clusterId, "demo", 0, nodeId.equals("demo-0"), 1), data);
        }
        int basePort = basePorts.computeIfAbsent(
                nodeId, _ -> FreePorts.row(NodePorts.ofBase(1).raftAdmin()));
        NodeIdentity identity = NodeIdentity.ofVolume(data, volume, "127.0.0.1", "127.0.0.1", basePort);
        RaftNode node = new RaftNode(
                identity,
                TestCluster.settingsForAStableLeader(identity),
                Optional.empty(),
                (_, line) -> exits.add(line));
        node.start();
        running.put(nodeId, node);
        return node;
    }
}
