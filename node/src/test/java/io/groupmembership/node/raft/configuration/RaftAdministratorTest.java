package io.groupmembership.node.raft.configuration;

import static io.groupmembership.node.raft.TestCluster.administrator;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.FormatSupport;
import io.groupmembership.membership.Result;
import io.groupmembership.node.raft.RaftNode;
import io.groupmembership.node.raft.TestCluster;
import io.groupmembership.node.raft.replica.FormatLevelException;
import io.groupmembership.node.raft.replica.RefusedException;
import io.groupmembership.protocol.api.RaftState;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("essential")
class RaftAdministratorTest {
    @TempDir
    Path directory;

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static List<String> ids(List<RaftState.Peer> peers) {
        return peers.stream().map(RaftState.Peer::peerId).toList();
    }

    @Test
    void leadershipMovesToTheNodeThatWasNamed() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
            String target = cluster.follower();
            await().until(() -> cluster.node(target).status().ready());

            // on a busy machine, the target can lose its election, and the transfer is then refused
            await().atMost(TestCluster.TIMEOUT)
                    .ignoreExceptionsMatching(failure -> failure.getCause() instanceof RefusedException)
                    .untilAsserted(() ->
                            get(administrator(cluster.node(cluster.leader())).transferLeadership(target)));

            await().atMost(TestCluster.TIMEOUT).until(() -> cluster.leader().equals(target));
        }
    }

    @Test
    void aFollowerRefusesAndNamesTheLeader() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
            String leader = cluster.leader();
            RaftNode follower = cluster.node(cluster.follower());
            await().atMost(TestCluster.TIMEOUT)
                    .until(() -> follower.status().leaderNodeId().isPresent());
            assertThatThrownBy(() -> get(administrator(follower).transferLeadership(leader)))
                    .cause()
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining(leader + " leads");
        }
    }

    @Test
    void aPeerIsRemovedByAChangeThatNamesTheConfigurationItMeans() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
            RaftNode leader = cluster.node(cluster.leader());
            RaftAdministrator administrator = administrator(leader);
            await().atMost(TestCluster.TIMEOUT)
                    .until(() -> leader.knownFollowers().size() == 2);
            List<RaftState.Peer> three = leader.status().state().peers();
            String ownId = leader.status().state().peerId();
            RaftState.Peer other = three.stream()
                    .filter(peer -> !peer.peerId().equals(ownId))
                    .findFirst()
                    .orElseThrow();
            List<RaftState.Peer> two =
                    three.stream().filter(peer -> !peer.equals(other)).toList();
            assertThatThrownBy(() -> get(administrator.changeConfiguration(Optional.of(ids(two)), two)))
                    .cause()
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining("not the expected one");

            RaftState after = get(administrator.changeConfiguration(Optional.of(ids(three)), two));

            assertThat(ids(after.peers())).containsExactlyInAnyOrderElementsOf(ids(two));
        }
    }

    /** Majorities of two configurations that differ by one peer share a node, whatever a new leader forgets. */
    @Test
    void severalPeersLeaveOneStepAtATime() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 5).startAll()) {
            RaftNode leader = cluster.node(cluster.leader());
            await().atMost(TestCluster.TIMEOUT)
                    .until(() -> leader.knownFollowers().size() == 4);
            String ownId = leader.status().state().peerId();
            List<RaftState.Peer> five = leader.status().state().peers();
            List<RaftState.Peer> three = Stream.concat(
                            five.stream().filter(peer -> peer.peerId().equals(ownId)),
                            five.stream()
                                    .filter(peer -> !peer.peerId().equals(ownId))
                                    .limit(2))
                    .toList();

            RaftState after = get(administrator(leader).changeConfiguration(Optional.of(ids(five)), three));

            assertThat(ids(after.peers())).containsExactlyInAnyOrderElementsOf(ids(three));
            assertThat(configurations(leader)).endsWith("5 to 4", "4", "4 to 3", "3");
        }
    }

    /** The configurations in the log, by their sizes. */
    private static List<String> configurations(RaftNode node) throws Exception {
        RaftLog log = node.division().orElseThrow().getRaftLog();
        List<String> found = new ArrayList<>();
        for (long index = log.getStartIndex(); index < log.getNextIndex(); index++) {
            LogEntryProto entry = log.get(index);
            if (entry != null && entry.hasConfigurationEntry()) {
                RaftConfigurationProto configuration = entry.getConfigurationEntry();
                String now = String.valueOf(configuration.getPeersCount());
                found.add(
                        configuration.getOldPeersCount() == 0 ? now : configuration.getOldPeersCount() + " to " + now);
            }
        }
        return found;
    }

    @Test
    void aPeerOfAnOldReleaseIsRefusedAlthoughItKnowsTheLevel() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1).foundAtFloor().startAll();
                StuckPeer older = new StuckPeer(FormatSupport.ofOldRelease(8))) {
            RaftNode leader = cluster.node(cluster.leader());

            assertThatThrownBy(() -> get(add(leader, older)))
                    .cause()
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining("node-9 runs 0.5.0 or earlier");
            assertThat(leader.status().state().peers()).hasSize(1);
        }
    }

    @Test
    void noNodeRaisesTheLevelAboveThatOfAPeerThatIsBeingAdded() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 2).foundAtFloor().startAll();
                StuckPeer older = new StuckPeer(FormatSupport.ofThisRelease(OptionalInt.of(8)))) {
            RaftNode leader = cluster.node(cluster.leader());
            RaftNode follower = cluster.node(cluster.follower());

            CompletableFuture<RaftState> adding = add(leader, older);
            await().atMost(TestCluster.TIMEOUT).until(() -> addsPeer(follower));

            assertThatThrownBy(() -> get(raise(follower, FormatLevel.LEVEL_9)))
                    .cause()
                    .isInstanceOfSatisfying(
                            FormatLevelException.class,
                            refusal -> assertThat(refusal.isUndecided()).isTrue())
                    .hasMessageContaining("the nodes are being changed");
            get(raise(follower, FormatLevel.LEVEL_8));
            assertThat(adding).isNotDone();
        }
    }

    private static boolean addsPeer(RaftNode asked) {
        return asked.queryFormatSupport(TestCluster.TIMEOUT).values().stream()
                .flatMap(answer -> answer.join().stream())
                .anyMatch(FormatSupport::addsPeer);
    }

    private static CompletableFuture<RaftState> add(RaftNode leader, StuckPeer added) {
        List<RaftState.Peer> peers = new ArrayList<>(leader.status().state().peers());
        peers.add(added.peer());
        return administrator(leader).changeConfiguration(Optional.empty(), peers);
    }

    private static CompletableFuture<Result> raise(RaftNode node, FormatLevel level) {
        return node.submit(new CommandRequest(Optional.empty(), level.raisingCommand()));
    }

    @Test
    void aSecondChangeWhileAJoinerCatchesUpIsRefusedAndNothingIsDone() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1).startAll();
                StuckPeer stuck = new StuckPeer(FormatSupport.ofThisRelease(OptionalInt.empty()))) {
            RaftNode leader = cluster.node(cluster.leader());
            List<RaftState.Peer> one = leader.status().state().peers();
            List<RaftState.Peer> two = List.of(one.getFirst(), stuck.peer());

            // two administrators, so that it is Ratis that knows of the first change
            List<CompletableFuture<RaftState>> changes = Stream.generate(
                            () -> administrator(leader).changeConfiguration(Optional.of(ids(one)), two))
                    .limit(2)
                    .toList();

            assertThatThrownBy(() -> get(CompletableFuture.anyOf(changes.getFirst(), changes.getLast())))
                    .cause()
                    .isInstanceOf(RefusedException.class)
                    // gm nodes waits if a refusal begins like this
                    .hasMessageStartingWith("another change of the configuration is in progress");
            assertThat(changes).filteredOn(CompletableFuture::isDone).hasSize(1);
            assertThat(leader.status().state().peers()).isEqualTo(one);
        }
    }
}
