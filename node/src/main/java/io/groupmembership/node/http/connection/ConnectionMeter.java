package io.groupmembership.node.http.connection;

import io.groupmembership.node.http.memory.Quota;
import io.groupmembership.node.http.memory.SlowClients;
import io.groupmembership.node.http.request.Requester;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.vertx.core.net.impl.VertxHandler;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Estimates the heap that one connection uses, and charges it to the budget of its port. A connection that exceeds the
 * budget is closed. Vert.x limits each request head (the request line and the headers), but neither the sum of all
 * heads nor the number of pipelined requests.
 */
final class ConnectionMeter extends ChannelDuplexHandler {
    /**
     * The base cost of a connection. It was measured with a stream, which holds all objects of a request in progress.
     */
    private static final int PLAIN_BYTES = 8_704;

    private static final int TLS_BYTES = 13_824;

    private static final int HEADER_BYTES = 96;

    /**
     * The worst case for a head that is still arriving: it can't be inspected, and may consist of many tiny headers.
     */
    private static final int BYTES_PER_ARRIVING_BYTE = HEADER_BYTES / 4;

    /** Vert.x reads about this much of the body of a request that waits for an earlier one. */
    private static final int PIPELINED_BYTES = 64 * 1024;

    private static final int MAX_UNANSWERED = 32;

    private final Channel channel;
    private final ConnectionLimiter.PortBudget port;
    private final boolean encrypted;

    /** The size of the largest head so far, because the decoder's buffer never shrinks. */
    private long headBytes;

    private long arrivingBytes;
    private volatile int unanswered;
    private volatile long quietSinceNanos = System.nanoTime();
    private long chargedBytes;
    private volatile Optional<OutboundQueue> outbound = Optional.empty();

    /** The namespace of the last request that was admitted. */
    private volatile String namespace = Requester.CLUSTER;

    ConnectionMeter(Channel channel, ConnectionLimiter.PortBudget port, boolean encrypted) {
        this.channel = channel;
        this.port = port;
        this.encrypted = encrypted;
    }

    static long baseBytes(boolean encrypted) {
        return encrypted ? TLS_BYTES : PLAIN_BYTES;
    }

    static long headBytes(String uri, Iterable<Map.Entry<String, String>> headers) {
        long bytes = 2L * uri.length();
        for (Map.Entry<String, String> header : headers) {
            bytes += HEADER_BYTES
                    + 2L * (header.getKey().length() + header.getValue().length());
        }
        return bytes;
    }

    /** Adds the handlers to the pipeline. Call this on the connection's event loop, after Vert.x has added TLS. */
    void install(SlowClients slowClients, Quota sockets) {
        OutboundQueue queue = new OutboundQueue(channel, slowClients, sockets, encrypted);
        outbound = Optional.of(queue);
        ChannelHandlerContext tls = channel.pipeline().context(SslHandler.class);
        for (var handler : List.of(queue, new InboundByteCounter())) {
            if (tls == null) {
                channel.pipeline().addFirst(handler);
            } else {
                channel.pipeline().addAfter(tls.name(), null, handler);
            }
        }
    }

    /** Counts incoming bytes before the HTTP decoder buffers them. */
    private final class InboundByteCounter extends ChannelInboundHandlerAdapter {
        private boolean begun;

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (!begun) {
                // with TLS, Vert.x adds its handlers only after the handshake
                begun = true;
                String vertx = channel.pipeline().context(VertxHandler.class).name();
                channel.pipeline().addBefore(vertx, null, ConnectionMeter.this);
                if (encrypted) {
                    channel.pipeline()
                            .addBefore(vertx, null, new BodyPacer(port.bodies(), ConnectionMeter.this::setPaused));
                }
            }
            arrivingBytes += (long) ((ByteBuf) message).readableBytes() * BYTES_PER_ARRIVING_BYTE;
            context.fireChannelRead(message);
            charge();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        arrivingBytes = 0;
        if (message instanceof HttpRequest request) {
            headBytes = Math.max(headBytes, headBytes(request.uri(), request.headers()));
            addUnanswered(1);
        }
        if (unanswered > MAX_UNANSWERED) {
            ReferenceCountUtil.release(message);
            channel.unsafe().close(channel.voidPromise());
        } else {
            context.fireChannelRead(message);
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        boolean ends = message instanceof LastHttpContent
                && !(message instanceof HttpResponse interim
                        && interim.status().codeClass() == HttpStatusClass.INFORMATIONAL);
        var _ = context.write(message, ends ? promise.unvoid().addListener(this::onResponseWritten) : promise);
    }

    private void setPaused(boolean isPaused) {
        // the pipeline of a closed connection is empty
        VertxHandler<?> vertx = channel.pipeline().get(VertxHandler.class);
        if (vertx == null) {
            return;
        }
        if (isPaused) {
            vertx.getConnection().doPause();
        } else {
            vertx.getConnection().doResume();
        }
    }

    private void onResponseWritten(io.netty.util.concurrent.Future<?> written) {
        if (written.isSuccess()) {
            addUnanswered(-1);
            charge();
        }
    }

    private void addUnanswered(int requests) {
        // a connection that is older than this handler may have had a request already
        int now = Math.max(0, unanswered + requests);
        quietSinceNanos = System.nanoTime();
        unanswered = now;
    }

    private void charge() {
        long bytes = headBytes + arrivingBytes + Math.max(0, unanswered - 1) * (headBytes + PIPELINED_BYTES);
        if (bytes != chargedBytes) {
            chargedBytes = bytes;
            if (!port.charge(this, baseBytes(encrypted) + bytes)) {
                SlowClients.abort(channel);
            }
        }
    }

    String namespace() {
        return namespace;
    }

    void setNamespace(String ofRequest) {
        namespace = ofRequest;
    }

    long stalledNanos(long nowNanos) {
        return outbound.map(queue -> queue.stalledNanos(nowNanos)).orElse(0L);
    }

    Channel channel() {
        return channel;
    }

    /**
     * Returns how long the connection has been idle, sending a head, or pipelining requests, and otherwise 0. A full
     * port closes the connections with the largest values first.
     */
    long expendableNanos(long nowNanos) {
        return unanswered != 1 && channel.isRegistered() ? nowNanos - quietSinceNanos : 0;
    }
}
