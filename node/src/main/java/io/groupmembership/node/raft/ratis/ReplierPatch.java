package io.groupmembership.node.raft.ratis;

import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Fails a call if another peer answers than the one that was asked. Ratis 3.3.1 counts such an answer. This also
 * notices the refusals of {@link RecipientPatch}, so that the connection can be replaced.
 *
 * <p>Its state is static, because gRPC lets us intercept Ratis's calls only for the whole process.
 */
final class ReplierPatch implements ClientInterceptor {
    private record Link(ByteString from, ByteString to) {}

    private static final Set<Link> MISDIRECTED = ConcurrentHashMap.newKeySet();

    /** Whether a server's connection to a peer has led to another one, since this was last asked. */
    static boolean takeMisdirection(RaftPeerId from, RaftPeerId to) {
        return MISDIRECTED.remove(new Link(from.toByteString(), to.toByteString()));
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        // a client replaces its connection after any error
        boolean isBetweenServers = RaftServerProtocolServiceGrpc.SERVICE_NAME.equals(method.getServiceName());
        return new CheckedCall<>(next.newCall(method, options), isBetweenServers);
    }

    private static final class CheckedCall<Q, A> extends SimpleForwardingClientCall<Q, A> {
        private final boolean isBetweenServers;

        /** All requests of a call go to the same peer. */
        private volatile @Nullable Link link;

        private volatile @Nullable Status wrongReplier;

        CheckedCall(ClientCall<Q, A> call, boolean isBetweenServers) {
            super(call);
            this.isBetweenServers = isBetweenServers;
        }

        @Override
        public void sendMessage(Q message) {
            if (link == null) {
                link = MessageHeaders.ofRequest(message)
                        .map(header -> new Link(header.getRequestorId(), header.getReplyId()))
                        .orElse(null);
            }
            super.sendMessage(message);
        }

        @Override
        public void start(Listener<A> listener, Metadata headers) {
            Listener<A> checking = new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onMessage(A message) {
                    checkReplier(message);
                    if (wrongReplier == null) {
                        super.onMessage(message);
                    }
                }

                @Override
                public void onClose(Status status, Metadata trailers) {
                    Status outcome = Objects.requireNonNullElse(wrongReplier, status);
                    Link used = link;
                    if (isBetweenServers && used != null && RecipientPatch.isRefusal(outcome)) {
                        MISDIRECTED.add(used);
                    }
                    super.onClose(outcome, trailers);
                }
            };
            super.start(checking, headers);
        }

        private void checkReplier(A message) {
            Link used = link;
            Optional<ByteString> replier = MessageHeaders.replier(message);
            if (used != null && replier.isPresent() && !replier.get().equals(used.to())) {
                wrongReplier = RecipientPatch.refusal(replier.get(), used.to());
                cancel("another peer answers", null);
            }
        }
    }
}
