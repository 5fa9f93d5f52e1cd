package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.membership.FormatSupport;
import io.groupmembership.membership.peers.LogPosition;
import io.groupmembership.node.raft.configuration.StuckPeer;
import io.groupmembership.node.raft.progress.OldPeerException;
import io.groupmembership.node.raft.ratis.LogPositionService;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Questions to a node that answers late, or does not know them. */
@Tag("slow")
@Timeout(60)
class LogPositionClientTest {
    private static final Duration SHORT = Duration.ofMillis(100);
    private static final Duration LONG = Duration.ofSeconds(30);

    private final LogPositionClient positions = new LogPositionClient(RaftGroupId.randomId(), Optional.empty(), LONG);
    private final NettyServerBuilder builder =
            NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    private Optional<Server> server = Optional.empty();

    private RaftPeer start() throws IOException {
        server = Optional.of(builder.intercept(new StuckPeer.RecipientConfirmation(true))
                .build()
                .start());
        return RaftPeer.newBuilder()
                .setId("other")
                .setAddress("127.0.0.1:" + server.get().getPort())
                .build();
    }

    @AfterEach
    void stop() {
        positions.close();
        server.ifPresent(Server::shutdownNow);
    }

    /** Puts the stream for the answer into the queue for each question. */
    private record Unanswering(BlockingQueue<StreamObserver<byte[]>> open, StreamObserver<byte[]> answers)
            implements StreamObserver<byte[]> {
        @Override
        public void onNext(byte[] question) {
            open.add(answers);
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
    }

    @Test
    void aLateAnswerFailsItsQuestionButKeepsTheConnectionForAPatientOne() throws Exception {
        BlockingQueue<StreamObserver<byte[]>> open = new LinkedBlockingQueue<>();
        AtomicInteger streams = new AtomicInteger();
        builder.addService(ServerServiceDefinition.builder("groupmembership.Peers")
                .addMethod(LogPositionService.POSITIONS, ServerCalls.asyncBidiStreamingCall(answers -> {
                    streams.incrementAndGet();
                    return new Unanswering(open, answers);
                }))
                .build());
        RaftPeer peer = start();

        assertThatThrownBy(() -> positions.request(peer, SHORT).join()).hasMessageContaining("DEADLINE_EXCEEDED");
        assertThat(positions.request(peer, SHORT))
                .as("the node is known to be slow")
                .isCompletedExceptionally();
        CompletableFuture<LogPosition> patient = positions.request(peer, LONG);
        open.take().onNext(new LogPosition(List.of(), 1, 0).encode());
        open.take().onNext(new LogPosition(List.of(), 2, 0).encode());

        assertThat(patient.get(10, TimeUnit.SECONDS).term()).isEqualTo(2);
        assertThat(streams).hasValue(1);
    }

    @Test
    void aPositionWithoutItsRecipientNeverCountsButTellsTheLevel() throws Exception {
        try (StuckPeer old = new StuckPeer(FormatSupport.ofOldRelease(7))) {
            assertThatThrownBy(() ->
                            positions.request(RaftPeers.peer(old.peer()), LONG).join())
                    .extracting(OldPeerException::formatsOf)
                    .isEqualTo(Optional.of(FormatSupport.ofOldRelease(7)));
        }
    }

    @Test
    void aNodeThatDoesNotKnowTheQuestionIsNotMistakenForASilentOne() throws Exception {
        RaftPeer peer = start();

        for (int i = 0; i < 2; i++) {
            assertThat(positions
                            .request(peer, LONG)
                            .handle((_, failure) -> OldPeerException.formatsOf(failure))
                            .join())
                    .contains(FormatSupport.ofOldRelease(1));
        }
    }
}
