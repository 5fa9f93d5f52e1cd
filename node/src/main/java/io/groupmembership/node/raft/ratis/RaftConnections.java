package io.groupmembership.node.raft.ratis;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import javax.net.ssl.SSLSession;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.ServerTransportFilter;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.SingleThreadEventLoop;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.EventExecutor;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.EventExecutorGroup;
import org.apache.ratis.thirdparty.io.netty.util.internal.ThreadExecutorMap;

/**
 * Finds the open connections of the Raft ports, which neither Ratis nor gRPC lists. All servers and clients of gRPC in
 * a process share one group of event loops, so the first connection that arrives leads to all others.
 */
public final class RaftConnections extends ServerTransportFilter {

    static final RaftConnections FILTER = new RaftConnections();

    private volatile Optional<EventExecutorGroup> loops = Optional.empty();

    private RaftConnections() {}

    @Override
    public Attributes transportReady(Attributes attributes) {
        loops = Optional.ofNullable(ThreadExecutorMap.currentExecutor()).map(EventExecutor::parent);
        return attributes;
    }

    /** Closes the TLS connections with such a session, in both directions; returns at once. */
    public static void closeIf(Predicate<SSLSession> mustEnd) {
        FILTER.loops
                .filter(group -> !group.isShuttingDown())
                .ifPresent(group -> group.forEach(loop -> loop.execute(() -> closeIf(loop, mustEnd))));
    }

    private static void closeIf(EventExecutor loop, Predicate<SSLSession> mustEnd) {
        List<Channel> channels = new ArrayList<>();
        ((SingleThreadEventLoop) loop).registeredChannelsIterator().forEachRemaining(channels::add);
        for (Channel channel : channels) {
            ChannelHandlerContext tls = channel.pipeline().context(SslHandler.class);
            if (tls != null
                    && mustEnd.test(((SslHandler) tls.handler()).engine().getSession())) {
                // below gRPC, which would wait for its streams to end
                var _ = tls.close();
            }
        }
    }
}
