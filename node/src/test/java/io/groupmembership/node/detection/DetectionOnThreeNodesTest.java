package io.groupmembership.node.detection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.GroupView;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.detection.ClusterTiming;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.node.monitor.FailureDetector;
import io.groupmembership.node.plans.FailoverRunner;
import io.groupmembership.node.raft.RaftNode;
import io.groupmembership.node.raft.TestCluster;
import io.groupmembership.node.raft.replica.FormatLevelException;
import io.groupmembership.node.recent.AvailabilityTracker;
import io.groupmembership.protocol.AgentInstance;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.Machine;
import io.groupmembership.protocol.lease.Drift;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes as they are put together, but for the detectors, in whose place the test says what they find out. */
@Tag("slow")
class DetectionOnThreeNodesTest {
    private static final ClusterTiming TIMING = new ClusterTiming(4_000, 250, 2_000, Drift.BOUND);
    private static final Duration BEAT = Duration.ofMillis(200);
    private static final GroupKey GROUP = new GroupKey("default", "payments");

    private final Map<String, Node> nodes = new LinkedHashMap<>();
    private TestCluster cluster;

    @BeforeEach
    void begin(@TempDir Path directory) throws IOException {
        cluster = new TestCluster(directory, 3, Duration.ofSeconds(1)).startAll();
        cluster.nodeIds().forEach(nodeId -> nodes.put(nodeId, new Node(nodeId, cluster.node(nodeId))));
        nodes.values().forEach(Node::start);
    }

    @AfterEach
    void end() {
        nodes.values().forEach(Node::stop);
        cluster.close();
    }

    private Node node(String nodeId) {
        return nodes.values().stream()
                .filter(node -> node.nodeId.equals(nodeId))
                .findFirst()
                .orElseThrow();
    }

    private void untilAllAreLive() {
        await().atMost(TestCluster.TIMEOUT)
                .untilAsserted(() -> nodes.values()
                        .forEach(node ->
                                assertThat(node.liveNodes()).containsExactlyInAnyOrder("node-1", "node-2", "node-3")));
    }

    @Test
    void theBeatsOfEveryNodeAreAgreedOnAndToldToItAlone() {
        untilAllAreLive();
        await().atMost(TestCluster.TIMEOUT)
                .until(() -> nodes.values().stream().allMatch(node -> node.detector.ticked.size() >= 3));
        for (Node node : nodes.values()) {
            assertThat(node.beaten).containsAll(node.detector.ticked);
            assertThat(node.detector.ticked).doesNotHaveDuplicates();
        }
    }

    @Test
    void aNodeThatStopsIsDeclaredDownAndComesBackByABeat() {
        untilAllAreLive();
        String stopped = cluster.follower();
        // When it says nothing any more, though it still gets the log
        node(stopped).beating = false;
        // Then
        await().atMost(TestCluster.TIMEOUT)
                .untilAsserted(() -> nodes.values()
                        .forEach(node -> assertThat(node.liveNodes()).hasSize(2).doesNotContain(stopped)));
        // When
        node(stopped).beating = true;
        // Then
        untilAllAreLive();
    }

    /** Ratis looks for that only while nothing new goes to its log. */
    @Test
    void aLeaderThatHasLostTheOthersStepsDownThoughItStillHasMuchToSay() {
        untilAllAreLive();
        String leader = cluster.leader();
        // When
        cluster.nodeIds().stream().filter(nodeId -> !nodeId.equals(leader)).forEach(cluster::stop);
        // Then
        await("the leader steps down")
                .atMost(TestCluster.TIMEOUT)
                .until(() -> !cluster.node(leader).status().isLeader());
    }

    @Test
    void aNodeThatShutsDownDeclaresItselfDown() {
        untilAllAreLive();
        String going = cluster.follower();
        // When
        node(going).beating = false;
        node(going).leaderLoop.leave(TestCluster.TIMEOUT);
        // Then
        Optional<NodeRecord> gone = cluster.node(cluster.leader()).read(state -> state.node(going));
        assertThat(gone).hasValueSatisfying(record -> assertThat(record.live()).isFalse());
    }

    @Test
    void twoSuspicionsOfOneGroupByTwoNodesAreOneRemovalAndOneView() {
        untilAllAreLive();
        // Given a group that may be waited for as long as the test takes
        RaftNode leader = cluster.node(cluster.leader());
        leader.submit(putPolicy()).join();
        leader.submit(join("a", "b", "c")).join();
        nodes.values().forEach(node -> node.missing = Map.of(GROUP, 1));
        String heardBy = cluster.leader();
        await().atMost(TestCluster.TIMEOUT)
                .until(() ->
                        nodes.keySet().stream().allMatch(nodeId -> node(heardBy).hasHeardOfMissing(nodeId)));
        // When two nodes suspect one member each
        node("node-1").messenger.onSuspected(List.of(target("a")));
        node("node-2").messenger.onSuspected(List.of(target("b")));
        await().atMost(TestCluster.TIMEOUT)
                .until(() -> node(heardBy).suspected().containsAll(Set.of("a", "b")));
        assertThat(view().members()).hasSize(3);
        nodes.values().forEach(node -> node.missing = Map.of());
        // Then
        await().atMost(TestCluster.TIMEOUT).until(() -> view().members().size() == 1);
        assertThat(view().view()).isEqualTo(2);
        assertThat(view().members()).extracting(Member::memberId).containsExactly("c");
    }

    @Test
    void theRemovalOfAMemberWithThreeSeatsHasTheCauseThatTheLeaderKnows() {
        untilAllAreLive();
        Evidence.Probe cause = new Evidence.Probe("node-1", "pod", "its pod was deleted");
        nodes.values()
                .forEach(node -> node.leaderLoop.setExplainer(target -> new Command.Removal(
                        target.group(),
                        target.memberId(),
                        target.incarnation(),
                        target.assignmentEpoch(),
                        target.reason(),
                        new Evidence(-1, List.of(cause), Map.of()))));
        RaftNode raft = cluster.node(cluster.leader());
        UUID instance = AgentInstance.of(Machine.UNKNOWN, UUID.randomUUID());
        MemberSpec agent = MemberSpec.of("a", "h:1", HeartbeatMode.UDP, "h:1", Optional.of(instance), Map.of());
        for (Command command : List.of(
                new Command.PutPolicy(GROUP, new GroupPolicy(1_000, 3, 100, GroupPolicy.Seats.THREE)),
                new Command.Join(GROUP, List.of(new Command.Joiner(agent, OptionalLong.empty()))),
                new Command.Revoke(GROUP, "a", OptionalLong.empty()))) {
            // these raise the format level, and a node that has just started counts as silent for half a second
            await().atMost(TestCluster.TIMEOUT)
                    .ignoreExceptionsMatching(failure -> failure.getCause() instanceof FormatLevelException)
                    .untilAsserted(() -> raft.submit(new CommandRequest(Optional.empty(), command))
                            .join());
        }
        Command.Removal target = target("a");

        await().atMost(TestCluster.TIMEOUT).until(() -> {
            node("node-1")
                    .messenger
                    .onSeatReports(Member.THREE_SEATS.stream()
                            .map(seat -> new PeerMessage.SeatReport(seat, PeerMessage.SeatState.EXPIRED, target))
                            .toList());
            return raft.read(state -> state.removal(GROUP, "a")).isPresent();
        });

        assertThat(raft.read(state -> state.removal(GROUP, "a"))
                        .orElseThrow()
                        .evidence()
                        .probes())
                .containsExactly(cause);
    }

    @Test
    void otherNodesProbeOnRequestAndAnswerOnlyTheNodeThatAsked() {
        untilAllAreLive();
        RaftNode raft = node("node-1").raft;
        raft.submit(join("a")).join();
        Member member = member("a");
        PeerMessage.ProbeRequest question =
                new PeerMessage.ProbeRequest(GROUP, "a", member.incarnation(), member.assignmentEpoch());
        PeerMessage.ProbeRequest old = new PeerMessage.ProbeRequest(GROUP, "a", member.incarnation() + 1, 1);
        // When it is asked, as often as it takes to be heard
        await().atMost(TestCluster.TIMEOUT).until(() -> {
            node("node-1").messenger.requestProbes(List.of(old, question));
            return !node("node-2").detector.probed.isEmpty()
                    && !node("node-3").detector.probed.isEmpty();
        });
        // Then
        assertThat(node("node-1").detector.probed).isEmpty();
        assertThat(node("node-2").detector.probed).containsOnly("node-1 asks for " + member.incarnation());
        // When
        PeerMessage.ProbeResult finding =
                new PeerMessage.ProbeResult(member.incarnation(), member.assignmentEpoch(), true);
        await().atMost(TestCluster.TIMEOUT).until(() -> {
            node("node-2").messenger.sendProbeResults("node-1", List.of(finding));
            return !node("node-1").detector.findings.isEmpty();
        });
        // Then
        assertThat(node("node-1").detector.findings).containsOnly(finding);
        assertThat(node("node-3").detector.findings).isEmpty();
    }

    private static CommandRequest putPolicy() {
        return new CommandRequest(
                Optional.empty(),
                new Command.PutPolicy(GROUP, new GroupPolicy(GroupPolicy.MAX_INTERVAL_MILLIS, 3, 100)));
    }

    private static CommandRequest join(String... memberIds) {
        List<Command.Joiner> joiners = List.of(memberIds).stream()
                .map(memberId -> new Command.Joiner(
                        MemberSpec.of(memberId, "h:1", HeartbeatMode.TCP, "h:1", Optional.empty(), Map.of()),
                        OptionalLong.empty()))
                .toList();
        return new CommandRequest(Optional.empty(), new Command.Join(GROUP, joiners));
    }

    private GroupView view() {
        return cluster.node(cluster.leader()).read(state -> state.view(GROUP)).orElseThrow();
    }

    private Member member(String memberId) {
        return cluster.node(cluster.leader())
                .read(state -> state.member(GROUP, memberId))
                .orElseThrow();
    }

    private Command.Removal target(String memberId) {
        Member member = member(memberId);
        return new Command.Removal(
                GROUP,
                memberId,
                member.incarnation(),
                member.assignmentEpoch(),
                LeaveReason.CRASHED,
                new Evidence(15_000, List.of(), Map.of()));
    }

    /** What a node is made of, with a beat that the test can end. */
    private static final class Node {
        private final String nodeId;
        private final RaftNode raft;
        private final LeaderLoop leaderLoop;
        private final PeerMessenger messenger;
        private final Detector detector = new Detector();
        private final AtomicLong nonces = new AtomicLong();
        private final Set<Long> beaten = ConcurrentHashMap.newKeySet();
        private final ConcurrentLinkedQueue<PeerMessage> heard = new ConcurrentLinkedQueue<>();
        private final ScheduledExecutorService beats = Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon().name("beats").factory());
        private volatile boolean beating = true;
        private volatile Map<GroupKey, Integer> missing = Map.of();

        Node(String nodeId, RaftNode raft) {
            this.nodeId = nodeId;
            this.raft = raft;
            String address = "http://" + nodeId;
            Command.NodeUp self =
                    new Command.NodeUp(nodeId, address, nodeId + ":7731", NodeRecord.hashKey(nodeId, address, "test"));
            leaderLoop = new LeaderLoop(raft, self, TIMING, System::nanoTime);
            // numbers of another range on each node
            nonces.set(Integer.toUnsignedLong(nodeId.hashCode()) << 20);
            AvailabilityTracker missed = new AvailabilityTracker();
            messenger = new PeerMessenger(
                    nodeId, nodeId.hashCode(), TIMING, raft, leaderLoop, missed, new FailoverRunner(raft, missed));
            messenger.setDetector(detector);
        }

        void start() {
            raft.mailbox().setReceiver(message -> {
                heard.add(message);
                messenger.onMessage(message);
            });
            raft.addListener(new MonitorAssignmentListener(nodeId, raft, detector));
            leaderLoop.start();
            var _ = beats.scheduleWithFixedDelay(this::beat, 0, BEAT.toMillis(), TimeUnit.MILLISECONDS);
        }

        private void beat() {
            if (beating) {
                long nonce = nonces.incrementAndGet();
                beaten.add(nonce);
                messenger.onBeat(nonce, missing);
            }
        }

        Set<String> liveNodes() {
            return detector.live;
        }

        boolean hasHeardOfMissing(String ofNode) {
            return heard.stream()
                    .anyMatch(message -> message instanceof PeerMessage.NodeReport report
                            && report.beat().nodeId().equals(ofNode)
                            && report.missing().containsKey(GROUP));
        }

        List<String> suspected() {
            return heard.stream()
                    .filter(PeerMessage.Suspicions.class::isInstance)
                    .flatMap(message -> ((PeerMessage.Suspicions) message).targets().stream())
                    .map(Command.Removal::memberId)
                    .toList();
        }

        void stop() {
            beats.shutdownNow();
            leaderLoop.close();
            messenger.close();
        }
    }

    /** Keeps what it is told. */
    private static final class Detector implements FailureDetector {
        private final ConcurrentLinkedQueue<Long> ticked = new ConcurrentLinkedQueue<>();
        private final ConcurrentLinkedQueue<String> probed = new ConcurrentLinkedQueue<>();
        private final ConcurrentLinkedQueue<PeerMessage.ProbeResult> findings = new ConcurrentLinkedQueue<>();
        private volatile Set<String> live = Set.of();

        @Override
        public void monitor(MonitoredMember member) {}

        @Override
        public void forget(long incarnation) {}

        @Override
        public void onOwnStateChanged(Set<Long> incarnations, long position) {}

        @Override
        public void onFingerprintChanged(long incarnation, long fingerprint) {}

        @Override
        public void retainOnly(Collection<MonitoredMember> members) {}

        @Override
        public void onViewChanged(GroupKey group, long view) {}

        @Override
        public void onPolicyChanged(GroupKey group, GroupPolicy policy) {}

        @Override
        public void setLiveNodes(List<NodeRecord> nodes) {
            live = nodes.stream().map(NodeRecord::nodeId).collect(Collectors.toSet());
        }

        @Override
        public void onBeatApplied(long nonce) {
            ticked.add(nonce);
        }

        @Override
        public void probe(MonitoredMember member, String requester) {
            probed.add(requester + " asks for " + member.incarnation());
        }

        @Override
        public void onProbeResults(String by, List<PeerMessage.ProbeResult> found) {
            findings.addAll(found);
        }

        @Override
        public void onReplaceable(long incarnation) {}

        @Override
        public void close() {}
    }
}
