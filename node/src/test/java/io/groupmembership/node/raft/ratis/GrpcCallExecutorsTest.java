package io.groupmembership.node.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.testing.FreePorts;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.InternalConfiguratorRegistry;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.Test;

class GrpcCallExecutorsTest {
    @Test
    void aCallThatFailsAtOnceIsNotReportedToTheThreadThatStartsIt() throws Exception {
        List<?> registered = List.of(GrpcCallExecutors.INSTANCE);
        assertThat(InternalConfiguratorRegistry.getConfigurators()).isEqualTo(registered);
        ManagedChannel channel = NettyChannelBuilder.forTarget("127.0.0.1:" + FreePorts.next())
                .usePlaintext()
                .build();
        try {
            Failure first = new Failure();
            var _ = RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(first);
            first.thread.get(10, TimeUnit.SECONDS);

            // the channel now knows that nobody listens
            Failure second = new Failure();
            var _ = RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(second);

            assertThat(second.thread.get(10, TimeUnit.SECONDS)).isNotSameAs(Thread.currentThread());
        } finally {
            channel.shutdownNow();
        }
    }

    private static final class Failure implements StreamObserver<AppendEntriesReplyProto> {
        private final CompletableFuture<Thread> thread = new CompletableFuture<>();

        @Override
        public void onNext(AppendEntriesReplyProto answer) {}

        @Override
        public void onError(Throwable failure) {
            thread.complete(Thread.currentThread());
        }

        @Override
        public void onCompleted() {}
    }
}
