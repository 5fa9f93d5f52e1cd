package io.groupmembership.node.raft.adversary;

import io.groupmembership.node.raft.ratis.LogPositionService;
import io.groupmembership.protocol.cluster.ClusterFile;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;

/**
 * Stands in front of one node, and passes each of its messages through the {@link Observer} and the {@link Scheduler}.
 * It listens at the address that the node announces, and the node on the same ports of another address.
 */
final class Relay implements AutoCloseable {
    static final String ANNOUNCED_HOST = "127.0.0.2";
    static final String NODE_HOST = "127.0.0.1";

    /** A node reads each connection on one thread, so only several connections can deliver two messages at once. */
    private static final int CONNECTIONS = 3;

    private static final AtomicInteger CALLS = new AtomicInteger();

    private final String node;
    private final Observer observer;
    private final Scheduler scheduler;
    private final List<Server> servers = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();

    Relay(ClusterFile.Node self, Observer observer, Scheduler scheduler) throws IOException {
        this.node = self.nodeId();
        this.observer = observer;
        this.scheduler = scheduler;
        List<MethodDescriptor<?, ?>> betweenPeers = new ArrayList<>(
                RaftServerProtocolServiceGrpc.getServiceDescriptor().getMethods());
        betweenPeers.add(LogPositionService.POSITIONS);
        listen(self.peerPort(), betweenPeers);
        listen(self.clientPort(), List.of(RaftClientProtocolServiceGrpc.getUnorderedMethod()));
    }

    private void listen(int port, List<MethodDescriptor<?, ?>> methods) throws IOException {
        List<ManagedChannel> toNode = Stream.generate(() -> NettyChannelBuilder.forAddress(NODE_HOST, port)
                        .proxyDetector(_ -> null)
                        .directExecutor()
                        .usePlaintext()
                        .build())
                .limit(CONNECTIONS)
                .toList();
        channels.addAll(toNode);
        Map<String, ServerServiceDefinition.Builder> services = new HashMap<>();
        for (MethodDescriptor<?, ?> method : methods) {
            add(services.computeIfAbsent(method.getServiceName(), ServerServiceDefinition::builder), method, toNode);
        }
        NettyServerBuilder server = NettyServerBuilder.forAddress(new InetSocketAddress(ANNOUNCED_HOST, port))
                .directExecutor();
        services.values().forEach(service -> server.addService(service.build()));
        servers.add(server.build().start());
    }

    private <Q, A> void add(
            ServerServiceDefinition.Builder service, MethodDescriptor<Q, A> method, List<ManagedChannel> toNode) {
        service.addMethod(method, (call, headers) -> new Inbound<>(call, headers, toNode));
    }

    @Override
    public void close() {
        servers.forEach(Server::shutdownNow);
        channels.forEach(ManagedChannel::shutdownNow);
        for (Server server : servers) {
            try {
                var _ = server.awaitTermination(10, TimeUnit.SECONDS);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** One direction of a call. Its end waits for the messages that the scheduler still holds. */
    private final class Direction {
        private final Queue<Runnable> inOrder = new ConcurrentLinkedQueue<>();
        private int held;
        private Runnable end = () -> {};

        void route(Message message, Runnable deliver, Runnable repeat) {
            synchronized (this) {
                held++;
            }
            if (message.body() instanceof byte[]) {
                // these ask for log positions. They have no numbers, and rely on TCP's order, so they are only delayed
                inOrder.add(deliver);
                Runnable next = () -> finish(() -> inOrder.remove().run());
                scheduler.route(new Scheduler.Parcel(message, next, next, () -> {}));
            } else {
                scheduler.route(new Scheduler.Parcel(message, () -> finish(deliver), () -> finish(() -> {}), repeat));
            }
        }

        private synchronized void finish(Runnable action) {
            run(action);
            if (--held == 0) {
                run(end);
            }
        }

        synchronized void end(Runnable action) {
            end = action;
            if (held == 0) {
                run(action);
            }
        }

        synchronized void run(Runnable action) {
            try {
                action.run();
            } catch (IllegalStateException _) {
                // the call has ended, so the message is lost
            }
        }
    }

    /** A call from another node. */
    private final class Inbound<Q, A> extends ServerCall.Listener<Q> {
        private final int number = CALLS.incrementAndGet();
        private final Direction requests = new Direction();
        private final Direction replies = new Direction();
        private final ServerCall<Q, A> call;
        private final Metadata headers;
        private final List<ManagedChannel> toNode;
        private final Outbound original;

        Inbound(ServerCall<Q, A> call, Metadata headers, List<ManagedChannel> toNode) {
            this.call = call;
            this.headers = headers;
            this.toNode = toNode;
            this.original = new Outbound(true);
            call.request(Integer.MAX_VALUE);
        }

        @Override
        public void onMessage(Q body) {
            Message request = Message.request(node, number, body);
            if (observer.onRequest(request)) {
                requests.route(request, () -> original.send(request, body), () -> repeat(request, body));
            }
        }

        /** Sends a request again on another connection, as a peer does after it has reconnected. */
        private void repeat(Message request, Q body) {
            Outbound copy = new Outbound(false);
            copy.send(request, body);
            copy.toRecipient.halfClose();
        }

        @Override
        public void onHalfClose() {
            requests.end(original.toRecipient::halfClose);
        }

        /** The requests that are on their way still arrive. */
        @Override
        public void onCancel() {
            onHalfClose();
        }

        /** A call to the node. */
        private final class Outbound extends ClientCall.Listener<A> {
            private final boolean forwardsReplies;
            private final ClientCall<Q, A> toRecipient;
            private final Map<Long, Observer.Delivery> delivered = new ConcurrentHashMap<>();

            /** Whether the only reply of a call is missing, so that the call must fail. */
            private volatile boolean isReplyLost;

            Outbound(boolean forwardsReplies) {
                this.forwardsReplies = forwardsReplies;
                Metadata copy = new Metadata();
                copy.merge(headers);
                toRecipient = toNode.get(ThreadLocalRandom.current().nextInt(CONNECTIONS))
                        .newCall(call.getMethodDescriptor(), CallOptions.DEFAULT);
                toRecipient.start(this, copy);
                toRecipient.request(Integer.MAX_VALUE);
            }

            void send(Message request, Q body) {
                delivered.put(Message.callId(body), observer.onDelivery(request));
                toRecipient.sendMessage(body);
            }

            @Override
            public void onHeaders(Metadata answer) {
                if (forwardsReplies) {
                    replies.run(() -> call.sendHeaders(answer));
                }
            }

            @Override
            public void onMessage(A body) {
                Observer.Delivery delivery = Objects.requireNonNull(delivered.get(Message.callId(body)));
                Message reply = new Message(node, delivery.request().from(), number, body);
                if (observer.onReply(delivery, reply) && forwardsReplies) {
                    boolean isStream = !call.getMethodDescriptor().getType().serverSendsOneMessage();
                    isReplyLost = !isStream;
                    Runnable send = () -> {
                        call.sendMessage(body);
                        isReplyLost = false;
                    };
                    replies.route(reply, send, () -> replies.run(isStream ? send : () -> {}));
                }
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                if (forwardsReplies) {
                    replies.end(() -> call.close(status.isOk() && isReplyLost ? Status.UNAVAILABLE : status, trailers));
                }
            }
        }
    }
}
