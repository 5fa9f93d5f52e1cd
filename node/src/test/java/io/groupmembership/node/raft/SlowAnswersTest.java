package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.Batch;
import io.groupmembership.membership.format.EntryCodec;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.node.raft.commit.BatchSender;
import io.groupmembership.node.raft.ratis.ClientReconnector;
import io.groupmembership.node.raft.replica.StateListener;
import io.groupmembership.testing.SilencingRelay;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower sends beats and barriers to its leader over one connection, which goes through a relay here. */
@Tag("long")
class SlowAnswersTest {
    private static final PeerMessage BEAT = new PeerMessage.ProbeResults("follower", List.of());

    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
    private TestCluster cluster;
    private RaftNode leader;
    private SilencingRelay relay;
    private BatchSender sender;
    private PeerMessageSender link;
    private long sequence;

    /** Neither of two nodes gives way when it is slow. */
    @BeforeEach
    void connect(@TempDir Path directory) throws IOException {
        cluster = new TestCluster(directory, 2, Duration.ofSeconds(2)).startAll();
        String leaderId = cluster.leader();
        leader = cluster.node(leaderId);
        RaftNode follower = cluster.node(cluster.follower());
        await().atMost(TestCluster.TIMEOUT).until(() -> follower.status().ready());
        RaftServer.Division division = follower.division().orElseThrow();
        relay = SilencingRelay.to(cluster.member(leaderId).clientPort());
        RaftPeer throughRelay = RaftPeer.newBuilder(RaftPeers.peer(cluster.member(leaderId)))
                .setClientAddress("127.0.0.1:" + relay.port())
                .build();
        RaftClient client = RaftClient.newBuilder()
                .setProperties(RaftSettings.client(TestCluster.TIMEOUT))
                .setRaftGroup(RaftGroup.valueOf(division.getGroup().getGroupId(), throughRelay))
                .setRetryPolicy(RetryPolicies.noRetry())
                .build();
        ClientReconnector reconnector = new ClientReconnector(client, () -> 0);
        sender = new BatchSender(division, client, reconnector, scheduler);
        link = new PeerMessageSender(division, client, reconnector, _ -> {});
    }

    @AfterEach
    void end() throws IOException {
        scheduler.shutdownNow();
        relay.close();
        sender.close();
        cluster.close();
    }

    private CompletableFuture<BatchSender.Reply> barrierAmongBeats() {
        return barrierAmongBeats(() -> true);
    }

    private CompletableFuture<BatchSender.Reply> barrierAmongBeats(BooleanSupplier stillAwaited) {
        var _ = scheduler.scheduleWithFixedDelay(() -> link.sendToLeader(BEAT), 0, 100, TimeUnit.MILLISECONDS);
        sequence++;
        return sender.send(
                ByteString.copyFrom(EntryCodec.encode(new Batch(1, sequence, sequence, List.of()))), stillAwaited);
    }

    @Test
    void aBarrierIsAnsweredAlthoughEveryBeatIsLate() {
        relay.delayAnswers(Duration.ofMillis(1_100));

        assertThat(barrierAmongBeats()).succeedsWithin(TestCluster.TIMEOUT);
        assertThat(relay.connections()).as("connections through the relay").isPositive();
    }

    @Test
    void aBatchIsNotSentAgainJustBecauseItsAnswerIsLate() {
        // given: the leader answers once the sender has found the answer late twice
        AtomicInteger checks = new AtomicInteger();
        long before = leader.status().state().lastLogIndex();
        leader.addListener(new StateListener() {
            @Override
            public void onApplied(long logIndex) {
                await().dontCatchUncaughtExceptions()
                        .atMost(TestCluster.TIMEOUT.multipliedBy(2))
                        .until(() -> checks.get() > 2);
            }
        });
        // when
        assertThat(barrierAmongBeats(() -> checks.incrementAndGet() > 0)).succeedsWithin(TestCluster.TIMEOUT);

        // then
        assertThat(leader.status().state().lastLogIndex()).isEqualTo(before + 1);
    }

    @Test
    void aConnectionThatFallsSilentIsReplaced() {
        assertThat(barrierAmongBeats()).succeedsWithin(TestCluster.TIMEOUT);

        relay.silenceOpenConnections();

        assertThat(barrierAmongBeats()).succeedsWithin(TestCluster.TIMEOUT);
        assertThat(relay.connections()).isGreaterThan(1);
    }
}
