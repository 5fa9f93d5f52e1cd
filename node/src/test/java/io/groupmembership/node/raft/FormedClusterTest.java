package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.identity.ClusterFormation;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.identity.VolumeMetadata;
import io.groupmembership.node.raft.configuration.RaftAdministrator;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.NodePorts;
import io.groupmembership.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster as an operator forms it: a founder on an empty volume, and others that are admitted one after the other.
 */
@Tag("slow")
class FormedClusterTest {
    private static final Duration LEASE = Duration.ofSeconds(1);
    private static final Map<String, Integer> BASE_PORTS = new HashMap<>();
    private static final GroupKey GROUP = new GroupKey("default", "payments");

    private final String clusterId = UUID.randomUUID().toString();
    private final List<RaftNode> running = new ArrayList<>();

    @TempDir
    Path directory;

    @AfterEach
    void stopAll() {
        CodeInjectionForTesting.remove(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST);
        running.forEach(node -> node.stop(Duration.ofMillis(200)));
    }

    @Test
    void aFounderAdmitsTheOthersAndServesClientsOnceAllAreIn() throws Exception {
        RaftNode founder = start(volume("demo-0", true));
        Awaitility.await().until(() -> founder.status().ready());
        assertThat(founder.servesClients()).isFalse();

        RaftNode second = start(volume("demo-1", false));
        assertThat(second.status().state().peers()).isEmpty();
        admit(second);
        assertThat(founder.servesClients()).isFalse();
        assertThat(founder.<FormatLevel>read(MembershipState::level))
                .as("before the last founder was asked")
                .isEqualTo(FormatLevel.FLOOR);

        RaftNode third = start(volume("demo-2", false));
        admit(third);
        for (RaftNode node : running) {
            Awaitility.await().until(node::servesClients);
            assertThat(node.status().state().peers()).hasSize(3);
            Awaitility.await().until(() -> node.read(MembershipState::level) == FormatLevel.LATEST);
        }

        Awaitility.await().until(() -> leader().status().state().silentPeers().isEmpty());

        Command.NodeUp up =
                new Command.NodeUp("demo-2", "http://h:1", "h:1", NodeRecord.hashKey("demo-2", "http://h:1", "demo"));
        third.submit(new CommandRequest(Optional.empty(), up)).get(5, TimeUnit.SECONDS);
        third.barrier().get(5, TimeUnit.SECONDS);
        assertThat(third.<Boolean>read(state -> state.node("demo-2").isPresent()))
                .isTrue();

        stop("demo-2");
        Awaitility.await()
                .until(
                        () -> leader().status().state().silentPeers(),
                        List.of(third.self().peerId())::equals);
    }

    @Test
    void aNodeThatMissedAChangeOfTheNodesElectsTheNewOne() throws Exception {
        RaftNode founder = start(volume("demo-0", true, 1));
        RaftNode removed = start(volume("demo-1", false, 1));
        RaftNode missing = start(volume("demo-2", false, 1));
        RaftNode added = start(volume("demo-3", false, 1));
        changeTo(founder, removed);
        changeTo(founder, removed, missing);
        stop("demo-2");
        changeTo(founder, removed, missing, added);
        changeTo(founder, missing, added);
        stop("demo-1");
        stop("demo-0");
        Awaitility.await().until(() -> added.status().leaderNodeId().isEmpty());

        RaftNode behind = start(load("demo-2"));

        Awaitility.await("a leader")
                .atMost(TestCluster.TIMEOUT)
                .until(() -> behind.status().ready());
        assertThat(behind.configuredNodes()).containsExactlyInAnyOrder("demo-0", "demo-2", "demo-3");
    }

    /** Makes demo-0 the leader, and lets it change the nodes. An election may interrupt either step. */
    private void changeTo(RaftNode... nodes) {
        List<RaftState.Peer> peers = Stream.of(nodes).map(RaftNode::self).toList();
        Awaitility.await().atMost(TestCluster.TIMEOUT).ignoreExceptions().until(() -> {
            new RaftAdministrator(leader()).transferLeadership("demo-0").join();
            new RaftAdministrator(leader())
                    .changeConfiguration(Optional.empty(), peers)
                    .join();
            return true;
        });
    }

    @Test
    void aNewNodeGetsTheLogAlthoughItsAppenderFailsOnce() throws Exception {
        RaftNode founder = start(volume("demo-0", true, 1));
        Awaitility.await().until(() -> founder.status().ready());
        admit(start(volume("demo-1", false, 1)));
        RaftNode joiner = start(volume("demo-2", false, 1));

        List<AppendEntriesRequestProto> sent = failFirstRequestTo(joiner);
        admit(joiner);

        Awaitility.await("the new node has the log")
                .atMost(TestCluster.TIMEOUT)
                .until(() -> joiner.status().ready());
        assertThat(sent).hasSizeGreaterThan(1);
    }

    @Test
    void aNodeWhoseAppenderFailsIsNotTreatedAsJoining() throws Exception {
        RaftNode founder = start(volume("demo-0", true, 1));
        Awaitility.await().until(() -> founder.status().ready());
        RaftNode second = start(volume("demo-1", false, 1));
        admit(second);
        RaftNode leader = leader();

        List<AppendEntriesRequestProto> sent = failFirstRequestTo(leader == founder ? second : founder);
        Awaitility.await().atMost(TestCluster.TIMEOUT).until(() -> sent.size() > 1);

        assertThat(join(founder, "after").incarnation()).isPositive();
        assertThat(sent).noneMatch(AppendEntriesRequestProto::getInitializing);
    }

    /** Returns the requests to this node from now on, including the one that fails. */
    private static List<AppendEntriesRequestProto> failFirstRequestTo(RaftNode follower) {
        List<AppendEntriesRequestProto> sent = new CopyOnWriteArrayList<>();
        String peerId = follower.self().peerId();
        CodeInjectionForTesting.put(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST, (_, _, arguments) -> {
            if (arguments[0] instanceof AppendEntriesRequestProto request
                    && request.getServerRequest().getReplyId().toStringUtf8().equals(peerId)) {
                sent.add(request);
                if (sent.size() == 1) {
                    throw new IllegalStateException("the test fails this appender");
                }
            }
            return false;
        });
        return sent;
    }

    @Test
    void aSnapshotThatANewNodeReceivesIsForcedToItsDisk() throws Exception {
        RaftNode founder = start(volume("demo-0", true, 1));
        Awaitility.await().until(() -> founder.status().ready());
        for (int entries = 0; founder.status().state().snapshotIndex() < 0; entries++) {
            assertThat(entries).as("entries until a snapshot").isLessThan(1_000);
            var _ = join(founder, "member-" + entries);
        }
        try (FlushedPaths forced = new FlushedPaths()) {
            admit(start(volume("demo-1", false, 1)));

            Path storage = directory.resolve("demo-1").resolve("raft");
            Awaitility.await("the file, and the directory that it was renamed into")
                    .until(() -> forced.has(storage, "[^/]+/tmp/[^/]+/snapshot\\.\\d+_\\d+")
                            && forced.has(storage, "[^/]+/sm"));
        }
    }

    @Test
    void aNodeThatServedClientsDoesSoAgainAfterARestart() throws Exception {
        Identity alone = volume("demo-0", true, 1);
        Awaitility.await().until(start(alone)::servesClients);
        stop("demo-0");
        RaftNode founder = start(volume("demo-1", true, 2));
        RaftNode second = start(volume("demo-2", false, 2));
        Awaitility.await().until(() -> founder.status().ready());
        admit(second);
        Awaitility.await().until(founder::servesClients);
        running.remove(second);
        second.stop(Duration.ofMillis(200));
        running.remove(founder);
        founder.stop(Duration.ofMillis(200));

        assertThat(start(load("demo-1")).servesClients()).isTrue();
    }

    @Test
    void aSurvivorGoesOnAloneAndAdmitsOthers() throws Exception {
        RaftNode survivor = start(volume("demo-0", true, 1));
        for (String nodeId : List.of("demo-1", "demo-2")) {
            admit(start(volume(nodeId, false, 1)));
        }
        Result.Joined before = join(survivor, "a");
        stop("demo-1");
        stop("demo-2");
        Awaitility.await().until(() -> survivor.status().leaderNodeId().isEmpty());

        survivor.recover(1);
        stop("demo-0");
        long startedNanos = System.nanoTime();
        RaftNode recovered = start(recovered("demo-0"));

        Awaitility.await().until(() -> recovered.status().ready() && recovered.servesClients());
        assertThat(Duration.ofNanos(System.nanoTime() - startedNanos))
                .as("members that only the lost nodes knew may believe for a lease")
                .isGreaterThanOrEqualTo(LEASE);
        assertThat(recovered.status().state().peers()).hasSize(1);
        assertThat(recovered.status().state().recoveryEpoch()).isEqualTo(1);
        assertThat(recovered.<Boolean>read(state -> state.member(GROUP, "a")
                        .filter(member -> member.incarnation() == before.incarnation())
                        .isPresent()))
                .isTrue();
        assertThat(join(recovered, "b").incarnation()).isGreaterThan(1L << 40);

        // one of the old ones comes back: it is of the old group, and hears of nobody
        RaftNode stale = start(load("demo-1"));
        RaftNode fresh = start(volume("demo-3", false, 1, 1));
        admit(fresh);
        Awaitility.await().until(() -> fresh.status().ready() && fresh.servesClients());
        assertThat(fresh.<Long>read(MembershipState::recoveryEpoch)).isEqualTo(1);
        assertThat(stale.status().ready()).isFalse();

        // and everything holds after a restart of both
        stop("demo-0");
        stop("demo-3");
        RaftNode again = start(load("demo-0"));
        start(load("demo-3"));
        Awaitility.await().until(() -> again.status().ready() && again.servesClients());
        assertThat(again.status().state().peers()).hasSize(2);
        assertThat(again.<Integer>read(MembershipState::memberCount)).isEqualTo(2);
    }

    /** The node restarts before it has heard of a leader again: its snapshot and its mark say what was agreed on. */
    @Test
    void membersOfASurvivorThatRestartedStay() throws Exception {
        RaftNode survivor = start(volume("demo-0", true, 1));
        admit(start(volume("demo-1", false, 1)));
        Result.Joined before = join(survivor, "a");
        Path mark = directory.resolve("demo-0").resolve("incarnation.proven");
        Awaitility.await()
                .until(() -> Files.exists(mark) && Long.parseLong(Files.readString(mark)) >= before.incarnation());
        stop("demo-1");
        stop("demo-0");

        RaftNode restarted = start(load("demo-0"));
        restarted.recover(1);
        stop("demo-0");
        RaftNode recovered = start(recovered("demo-0"));

        Awaitility.await().until(() -> recovered.status().ready());
        assertThat(recovered.<Boolean>read(state -> state.member(GROUP, "a").isPresent()))
                .isTrue();
    }

    @Test
    void noTokenSurvivesARecoveryAndAHoldIsRespected() throws Exception {
        RaftNode survivor = start(volume("demo-0", true, 1), OptionalInt.of(1));
        admit(start(volume("demo-1", false, 1)));
        join(survivor, "without-lease");
        join(
                survivor,
                MemberSpec.of(
                        "with-lease",
                        "127.0.0.1:1",
                        HeartbeatMode.UDP,
                        "127.0.0.1:1",
                        Optional.of(new UUID(1, 1)),
                        Map.of()));
        survivor.barrier().get(10, TimeUnit.SECONDS);
        stop("demo-1");
        Awaitility.await().until(() -> survivor.status().leaderNodeId().isEmpty());
        survivor.recover(1);
        stop("demo-0");

        RaftNode recovered = start(recovered("demo-0"), OptionalInt.of(1));

        Awaitility.await().until(() -> recovered.status().ready() && recovered.servesClients());
        assertThat(recovered.<FormatLevel>read(MembershipState::level)).isEqualTo(FormatLevel.FLOOR);
        assertThat(recovered.read(state -> state.view(GROUP)).orElseThrow().members())
                .hasSize(1)
                .allMatch(member -> !member.hasLease() && member.leadOrder() > 1L << 40);
    }

    /** Sent on to the next leader, it would declare nodes down that this one hears of. */
    @Test
    void aLeadersCommandIsAppliedInItsOwnTermOrNotAtAll() throws Exception {
        RaftNode alone = start(volume("demo-0", true, 1));
        Awaitility.await().until(() -> alone.status().ready());
        long term = alone.status().state().term();
        for (String nodeId : List.of("demo-0", "demo-1")) {
            String hashKey = NodeRecord.hashKey(nodeId, "http://h:1", "demo");
            Command up = new Command.NodeUp(nodeId, "http://h:1", "h:1", hashKey);
            alone.submit(new CommandRequest(Optional.empty(), up)).get(10, TimeUnit.SECONDS);
        }
        Command down = new Command.NodeDown("demo-1", 1);

        assertThat(alone.submitInTerm(term - 1, down)).isCompletedExceptionally();
        assertThat(isLive(alone)).isTrue();

        alone.submitInTerm(term, down).get(10, TimeUnit.SECONDS);
        assertThat(isLive(alone)).isFalse();
    }

    private static boolean isLive(RaftNode node) {
        return node.read(state -> state.node("demo-1").orElseThrow().live());
    }

    @Test
    void aVolumeThatWasNotFormedStartsNoRaftServer() {
        VolumeMetadata volume = VolumeMetadata.open(directory.resolve("demo-0"), "demo-0");
        assertThatThrownBy(() ->
                        NodeIdentity.ofVolume(directory.resolve("demo-0"), volume, "127.0.0.1", "127.0.0.1", 7700))
                .hasMessageContaining("does not belong to a cluster yet");
    }

    private RaftNode leader() {
        return TestCluster.leaderOf(running);
    }

    private static Result.Joined join(RaftNode node, String memberId) throws Exception {
        MemberSpec spec = MemberSpec.of(
                memberId, "127.0.0.1:7000", HeartbeatMode.TCP, "127.0.0.1:7000", Optional.empty(), Map.of());
        return join(node, spec);
    }

    private static Result.Joined join(RaftNode node, MemberSpec spec) throws Exception {
        Command join = new Command.Join(GROUP, List.of(new Command.Joiner(spec, OptionalLong.empty())));
        Result result = node.submit(new CommandRequest(Optional.empty(), join)).get(10, TimeUnit.SECONDS);
        return (Result.Joined) ((Result.Joins) result).results().getFirst();
    }

    private void stop(String nodeId) {
        RaftNode node = running.stream()
                .filter(one -> one.self().peerId().startsWith(nodeId + "."))
                .findFirst()
                .orElseThrow();
        running.remove(node);
        node.stop(Duration.ofMillis(200));
    }

    /** As a process does at its start. */
    private Identity recovered(String nodeId) {
        RecoveryCompletion.completeIfPending(load(nodeId).value());
        return load(nodeId);
    }

    private record Identity(NodeIdentity value) {}

    private Identity volume(String nodeId, boolean founder) throws IOException {
        return volume(nodeId, founder, 3);
    }

    private Identity volume(String nodeId, boolean founder, int minimumPeers) throws IOException {
        return volume(nodeId, founder, minimumPeers, 0);
    }

    private Identity volume(String nodeId, boolean founder, int minimumPeers, long epoch) throws IOException {
        Path data = directory.resolve(nodeId);
        VolumeMetadata.open(data, nodeId)
                .form(new ClusterFormation(clusterId, "demo", epoch, founder, minimumPeers), data);
        return load(nodeId);
    }

    private Identity load(String nodeId) {
        Path data = directory.resolve(nodeId);
        int basePort = BASE_PORTS.computeIfAbsent(
                nodeId, _ -> FreePorts.row(NodePorts.ofBase(1).raftAdmin()));
        return new Identity(
                NodeIdentity.ofVolume(data, VolumeMetadata.open(data, nodeId), "127.0.0.1", "127.0.0.1", basePort));
    }

    private RaftNode start(Identity identity) {
        return start(identity, OptionalInt.empty());
    }

    private RaftNode start(Identity identity, OptionalInt maxFormatLevel) {
        RaftNode node = new RaftNode(
                identity.value(),
                TestCluster.settings(identity.value(), maxFormatLevel),
                Optional.empty(),
                (code, line) -> {
                    if (!line.contains("continue alone")) {
                        throw new IllegalStateException("ended with " + code + ": " + line);
                    }
                },
                state -> LEASE.toMillis());
        node.start();
        running.add(node);
        return node;
    }

    private void admit(RaftNode joiner) {
        TestCluster.admit(running, joiner);
    }
}
