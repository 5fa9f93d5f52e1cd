package io.groupmembership.node.raft;

import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.peers.LogPosition;
import io.groupmembership.membership.wire.CorruptDataException;
import io.groupmembership.node.raft.progress.OldPeerException;
import io.groupmembership.node.raft.ratis.FirstAnswerTimeout;
import io.groupmembership.node.raft.ratis.LogPositionService;
import io.groupmembership.node.raft.ratis.RecipientPatch;
import io.groupmembership.node.tls.NodeCertificates;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptors;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.MetadataUtils;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.jspecify.annotations.Nullable;

/**
 * Asks other nodes for the positions of their logs, on the port and with the TLS of Ratis's own protocol.
 * {@link PeerMessageSender} would need more threads.
 *
 * <p>Requests to a node share one stream, and are answered in order. A request fails once the oldest unanswered one has
 * waited for its timeout, so further requests to a silent node fail at once. A silent connection is kept for
 * {@value #SILENCE_TIMEOUT_MILLIS} ms, because setting it up may take longer than a request can wait, and twice as long
 * if the previous one never answered. After it has ended, requests fail for {@value #RECONNECT_DELAY_MILLIS} ms:
 * otherwise each read would connect to a node that is down.
 *
 * <p>A stream names the peer that it is meant for, and any other node refuses it ({@link RecipientPatch}). An answer
 * that does not confirm this check fails with an {@link OldPeerException}.
 */
public final class LogPositionClient implements AutoCloseable {
    private static final long SWEEP_MILLIS = 50;
    private static final long SILENCE_TIMEOUT_MILLIS = 2_000;
    private static final long RECONNECT_DELAY_MILLIS = 500;
    private static final int PADDING_BYTES = 10_000;
    private static final MethodDescriptor<byte[], byte[]> PADDING = LogPositionService.POSITIONS.toBuilder()
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("groupmembership.Peers/Padding")
            .build();

    private record Target(RaftPeerId id, String address) {}

    private final byte[] groupId;
    private final LongSupplier silenceTimeoutNanos;
    private final @Nullable SslContext tls;
    private final Map<Target, PeerStream> streams = new ConcurrentHashMap<>();
    private final Thread sweeper = Thread.ofVirtual().name("peer-questions").unstarted(this::failOverdue);

    private final Semaphore requestSent = new Semaphore(0);
    private volatile boolean sweeperIdle;

    /** @param startingNanos see {@link FirstAnswerTimeout} */
    LogPositionClient(RaftGroupId groupId, Optional<NodeCertificates> tls, LongSupplier startingNanos) {
        this(groupId, tls, Duration.ofMillis(SILENCE_TIMEOUT_MILLIS), startingNanos);
    }

    /** @param silenceTimeout how long a connection may stay without an answer */
    LogPositionClient(RaftGroupId groupId, Optional<NodeCertificates> tls, Duration silenceTimeout) {
        this(groupId, tls, silenceTimeout, () -> 0);
    }

    private LogPositionClient(
            RaftGroupId groupId, Optional<NodeCertificates> tls, Duration silenceTimeout, LongSupplier startingNanos) {
        this.silenceTimeoutNanos = () -> FirstAnswerTimeout.nanos(silenceTimeout.toNanos(), startingNanos.getAsLong());
        this.groupId = groupId.toByteString().toByteArray();
        this.tls = GrpcUtil.buildSslContextForClient(GrpcConfigKeys.TLS.conf(RaftTls.parameters(tls)));
        sweeper.start();
    }

    /** Requests a node's position. Fails if the node does not answer in time. */
    CompletableFuture<LogPosition> request(RaftPeer peer, Duration timeout) {
        return streamTo(peer).request(timeout.toNanos());
    }

    /**
     * Sends more bytes than any packet holds, so that later requests fail if the network drops large packets. The node
     * discards them, because it does not know the method.
     */
    void sendPadding(RaftPeer peer) {
        CallOptions options =
                CallOptions.DEFAULT.withDeadlineAfter(silenceTimeoutNanos.getAsLong(), TimeUnit.NANOSECONDS);
        var _ = ClientCalls.futureUnaryCall(streamTo(peer).channel.newCall(PADDING, options), new byte[PADDING_BYTES]);
    }

    private PeerStream streamTo(RaftPeer peer) {
        Target target = new Target(peer.getId(), peer.getAddress());
        PeerStream stream = streams.get(target);
        if (stream == null || stream.isReplaceable()) {
            stream = streams.compute(
                    target,
                    (_, known) -> known == null || known.isReplaceable()
                            ? new PeerStream(target, known == null || known.hasAnswered ? 1 : 2)
                            : known);
        }
        return stream;
    }

    /**
     * Fails overdue requests until this client is closed. There is one timer for all of them, because a timer for each
     * would cost more than the request. It sleeps if there are none.
     */
    private void failOverdue() {
        try {
            while (true) {
                sweeperIdle = true;
                if (streams.values().stream().noneMatch(PeerStream::isWaiting)) {
                    requestSent.acquire();
                }
                sweeperIdle = false;
                requestSent.drainPermits();
                Thread.sleep(SWEEP_MILLIS);
                long now = System.nanoTime();
                streams.values().forEach(stream -> stream.failOverdue(now));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        sweeper.interrupt();
        streams.values().forEach(stream -> stream.end(Status.CANCELLED));
    }

    /** The requests to one node, and their stream. */
    private final class PeerStream implements StreamObserver<byte[]> {
        private final int firstAnswerFactor;
        private final ManagedChannel channel;
        private final AtomicReference<Metadata> answerHeaders = new AtomicReference<>(new Metadata());
        private final StreamObserver<byte[]> requests;
        private final ArrayDeque<PendingRequest> waiting = new ArrayDeque<>();
        private volatile @Nullable Throwable endedBy;
        private volatile long endedNanos;
        private volatile boolean hasAnswered;

        private record PendingRequest(long sinceNanos, long timeoutNanos, CompletableFuture<LogPosition> answer) {}

        private PeerStream(Target target, int firstAnswerFactor) {
            this.firstAnswerFactor = firstAnswerFactor;
            NettyChannelBuilder builder = NettyChannelBuilder.forTarget(target.address())
                    .proxyDetector(_ -> null)
                    .disableRetry()
                    .directExecutor();
            channel = tls == null
                    ? builder.usePlaintext().build()
                    : builder.sslContext(tls).build();
            Metadata headers = new Metadata();
            headers.put(RecipientPatch.HEADER, target.id().toByteString().toByteArray());
            ClientCall<byte[], byte[]> call = ClientInterceptors.intercept(
                            channel,
                            MetadataUtils.newAttachHeadersInterceptor(headers),
                            MetadataUtils.newCaptureMetadataInterceptor(answerHeaders, new AtomicReference<>()))
                    .newCall(LogPositionService.POSITIONS, CallOptions.DEFAULT);
            requests = ClientCalls.asyncBidiStreamingCall(call, this);
        }

        private synchronized CompletableFuture<LogPosition> request(long timeoutNanos) {
            Throwable failure = endedBy;
            if (failure != null) {
                return CompletableFuture.failedFuture(failure);
            }
            long now = System.nanoTime();
            if (silenceNanos(now) > timeoutNanos) {
                return CompletableFuture.failedFuture(Status.DEADLINE_EXCEEDED.asException());
            }
            CompletableFuture<LogPosition> answer = new CompletableFuture<>();
            waiting.add(new PendingRequest(now, timeoutNanos, answer));
            if (sweeperIdle) {
                requestSent.release();
            }
            requests.onNext(groupId);
            return answer;
        }

        /**
         * Returns whether the stream ended long enough ago to open a new one. Takes no lock, because the caller may
         * hold this object's.
         */
        private boolean isReplaceable() {
            return endedBy != null
                    && System.nanoTime() - endedNanos > TimeUnit.MILLISECONDS.toNanos(RECONNECT_DELAY_MILLIS);
        }

        private synchronized boolean isWaiting() {
            return !waiting.isEmpty();
        }

        private synchronized long silenceNanos(long nowNanos) {
            PendingRequest first = waiting.peek();
            return first == null ? 0 : nowNanos - first.sinceNanos();
        }

        /** Fails the overdue requests. They keep their place in the queue, because their answers may still come. */
        private void failOverdue(long nowNanos) {
            long silenceNanos;
            List<PendingRequest> late;
            synchronized (this) {
                silenceNanos = silenceNanos(nowNanos);
                late = waiting.stream()
                        .filter(one -> silenceNanos > one.timeoutNanos()
                                && !one.answer().isDone())
                        .toList();
            }
            late.forEach(one -> one.answer().completeExceptionally(Status.DEADLINE_EXCEEDED.asException()));
            if (silenceNanos > (hasAnswered ? 1 : firstAnswerFactor) * silenceTimeoutNanos.getAsLong()) {
                end(Status.DEADLINE_EXCEEDED);
            }
        }

        @Override
        public void onNext(byte[] bytes) {
            hasAnswered = true;
            PendingRequest request;
            synchronized (this) {
                request = waiting.poll();
            }
            if (request == null) {
                return;
            }
            try {
                if (Objects.requireNonNull(answerHeaders.get()).containsKey(RecipientPatch.HEADER)) {
                    request.answer().complete(LogPosition.decode(bytes));
                } else {
                    request.answer().completeExceptionally(new OldPeerException(LogPosition.levelOfOldNode(bytes)));
                }
            } catch (CorruptDataException e) {
                request.answer().completeExceptionally(e);
            }
        }

        private void end(Status reason) {
            onError(reason.asException());
        }

        @Override
        public void onError(Throwable cause) {
            // the first release does not have this call
            Throwable failure = Status.fromThrowable(cause).getCode() == Status.Code.UNIMPLEMENTED
                    ? new OldPeerException(FormatLevel.LEVEL_1.number())
                    : cause;
            List<PendingRequest> unanswered;
            synchronized (this) {
                if (endedBy == null) {
                    endedNanos = System.nanoTime();
                    endedBy = failure;
                }
                unanswered = new ArrayList<>(waiting);
                waiting.clear();
            }
            channel.shutdownNow();
            unanswered.forEach(request -> request.answer().completeExceptionally(failure));
        }

        @Override
        public void onCompleted() {
            end(Status.UNAVAILABLE);
        }
    }
}
