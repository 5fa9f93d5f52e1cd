package io.groupmembership.node.http.connection;

import io.groupmembership.node.OpenFileLimit;
import io.groupmembership.node.http.memory.HttpMemory;
import io.groupmembership.node.http.memory.Quota;
import io.groupmembership.node.http.memory.SlowClients;
import io.groupmembership.node.http.request.Requester;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.tls.NativeTls;
import io.groupmembership.node.tls.NodeTls;
import io.groupmembership.protocol.HelloHint;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.EventExecutor;
import io.quarkus.vertx.http.HttpServerStart;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.impl.VertxInternal;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.ext.web.RoutingContext;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.event.ObservesAsync;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import javax.net.ssl.SSLSession;

/**
 * Limits the number and the heap of the connections of each port, and gives each an {@link OutboundQueue}. If a port is
 * full, its idle connections make room, so that a member can still leave or hand over.
 */
@Singleton
public final class ConnectionLimiter {
    /** This is above the limit for streams, so that a client over that limit gets a response that says so. */
    private static final int MAX_CLIENT_CONNECTIONS = 24_000;

    private static final int MAX_WAITING_HANDSHAKES = 2_048;
    private static final int MAX_ADMIN_CONNECTIONS = 128;
    private static final long ADMIN_QUOTA_BYTES = 3L << 20;

    /** A scan for idle connections visits all connections, so it runs rarely and closes many at once. */
    private static final Duration IDLE_SCAN_INTERVAL = Duration.ofMillis(100);

    private final SlowClients slowClients;
    private final Quota sockets;
    private final NodeTls tls;
    private final int adminPort;
    private final Optional<NativeTls> nativeTls;
    private final Optional<HandshakeGate> gate;
    private final PortBudget clients;
    private final PortBudget administrators = new PortBudget(MAX_ADMIN_CONNECTIONS, new Quota(ADMIN_QUOTA_BYTES));
    private volatile BooleanSupplier isRenewalLate = () -> false;

    ConnectionLimiter(HttpMemory memory, SlowClients slowClients, NodeTls tls, NodeIdentity identity)
            throws IOException {
        this.slowClients = slowClients;
        this.sockets = memory.sockets();
        this.tls = tls;
        this.adminPort = identity.self().adminPort();
        this.clients = new PortBudget(
                Math.min(
                        Math.min(MAX_CLIENT_CONNECTIONS, memory.maxConnections()),
                        OpenFileLimit.ofThisProcess().maxClientConnections()),
                memory.connections());
        this.nativeTls = tls.reloading().flatMap(NativeTls::ifAvailable);
        this.gate = tls.isOn()
                ? Optional.of(new HandshakeGate(
                        Math.clamp(clients.maxConnections / 8, 1, MAX_WAITING_HANDSHAKES),
                        () -> isRenewalLate.getAsBoolean()))
                : Optional.empty();
    }

    /** Sets the check of whether the node is late in renewing its own lease. The check must not block. */
    public void setRenewalCheck(BooleanSupplier isLate) {
        isRenewalLate = isLate;
    }

    public int waitingHandshakes() {
        return gate.map(HandshakeGate::waiting).orElse(0);
    }

    @PreDestroy
    void close() {
        gate.ifPresent(HandshakeGate::close);
    }

    /** The heap that the connection of this request needs. */
    public static long bytesOf(HttpServerRequest request) {
        return ConnectionMeter.baseBytes(request.isSSL()) + ConnectionMeter.headBytes(request.uri(), request.headers());
    }

    /** Counts the connection of an admitted request for that request's namespace. */
    public static void countForNamespace(RoutingContext http) {
        Channel channel = ((ConnectionBase) http.request().connection()).channel();
        Optional.ofNullable(channel.pipeline().get(ConnectionMeter.class))
                .ifPresent(connection -> connection.setNamespace(Requester.namespaceOf(http.request())));
        http.next();
    }

    /** Quarkus has no hook for new connections, so this finds the listening sockets of both ports. */
    void install(@ObservesAsync HttpServerStart event, Vertx vertx) {
        VertxInternal loops = (VertxInternal) vertx;
        forEachChannel(loops.getAcceptorEventLoopGroup(), listener -> {
            PortBudget port =
                    ((InetSocketAddress) listener.localAddress()).getPort() == adminPort ? administrators : clients;
            listener.pipeline().addFirst(new Acceptor(port));
            forEachChannel(loops.getEventLoopGroup(), earlier -> {
                if (listener.equals(earlier.parent()) && earlier.pipeline().get(OutboundQueue.class) == null) {
                    admit(port, earlier)
                            .ifPresentOrElse(
                                    one -> one.install(slowClients, sockets), () -> SlowClients.abort(earlier));
                }
            });
        });
    }

    /** Closes the TLS connections of both ports that have such a session; returns at once. */
    public static void closeIf(Vertx vertx, Predicate<SSLSession> mustEnd) {
        forEachChannel(((VertxInternal) vertx).getEventLoopGroup(), channel -> {
            SslHandler tls = channel.pipeline().get(SslHandler.class);
            // a connection without a parent leads to another server, with other CAs
            if (channel.parent() != null
                    && tls != null
                    && mustEnd.test(tls.engine().getSession())) {
                SlowClients.abort(channel);
            }
        });
    }

    private static void forEachChannel(EventLoopGroup loops, Consumer<Channel> visitor) {
        for (EventExecutor loop : loops) {
            loop.execute(() -> {
                List<Channel> channels = new ArrayList<>();
                ((SingleThreadEventLoop) loop).registeredChannelsIterator().forEachRemaining(channels::add);
                channels.stream().filter(Channel::isActive).forEach(visitor);
            });
        }
    }

    private Optional<ConnectionMeter> admit(PortBudget port, Channel channel) {
        ConnectionMeter connection = new ConnectionMeter(channel, port, tls.isOn());
        if (!port.add(connection, ConnectionMeter.baseBytes(tls.isOn()))) {
            return Optional.empty();
        }
        var _ = channel.closeFuture().addListener(_ -> port.remove(connection));
        return Optional.of(connection);
    }

    private final class Acceptor extends ChannelInboundHandlerAdapter {
        private final PortBudget port;

        Acceptor(PortBudget port) {
            this.port = port;
        }

        @Override
        public void channelRead(ChannelHandlerContext listener, Object accepted) {
            Channel channel = (Channel) accepted;
            if (gate.isPresent() && port.equals(clients)) {
                gate.get().enqueue(channel, hello -> accept(listener, channel, hello));
            } else {
                var _ = accept(listener, channel, new byte[0]);
            }
        }

        /**
         * Admits a connection and passes it to Vert.x.
         *
         * @param hello the bytes that the handshake gate has already read
         */
        private CompletableFuture<?> accept(ChannelHandlerContext listener, Channel channel, byte[] hello) {
            Optional<ConnectionMeter> connection =
                    listener.channel().isOpen() ? admit(port, channel) : Optional.empty();
            if (connection.isEmpty()) {
                channel.unsafe().closeForcibly();
                return CompletableFuture.completedFuture(null);
            }
            CompletableFuture<?> begun = new CompletableFuture<>();
            channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
                @Override
                public void channelActive(ChannelHandlerContext context) {
                    if (HelloHint.NO_CERTIFICATE.isIn(hello)) {
                        nativeTls.ifPresent(faster -> faster.replaceHandler(channel));
                    }
                    connection.get().install(slowClients, sockets);
                    context.fireChannelActive();
                    if (hello.length > 0) {
                        context.fireChannelRead(Unpooled.wrappedBuffer(hello)).fireChannelReadComplete();
                    }
                    context.pipeline().remove(this);
                }

                @Override
                public void handlerRemoved(ChannelHandlerContext context) {
                    begun.complete(null);
                }
            });
            listener.fireChannelRead(channel);
            return begun;
        }
    }

    /** Tracks the connections of one port, and the bytes charged to each. Thread-safe. */
    static final class PortBudget {
        private final int maxConnections;
        private final Quota quota;
        private final Map<ConnectionMeter, Long> charged = new HashMap<>();
        private final BodyLoad bodies = new BodyLoad(System::nanoTime);
        private long lastScanNanos = System.nanoTime() - IDLE_SCAN_INTERVAL.toNanos();

        PortBudget(int maxConnections, Quota quota) {
            this.maxConnections = maxConnections;
            this.quota = quota;
        }

        BodyLoad bodies() {
            return bodies;
        }

        synchronized boolean add(ConnectionMeter connection, long bytes) {
            if (charged.size() >= maxConnections) {
                closeIdle(connection);
            }
            return charged.size() < maxConnections && take(connection, 0, bytes);
        }

        /**
         * Updates the bytes charged to a connection. Returns false if they don't fit, and the connection must be
         * closed.
         */
        synchronized boolean charge(ConnectionMeter connection, long bytes) {
            Long before = charged.get(connection);
            return before == null || take(connection, before, bytes);
        }

        private boolean take(ConnectionMeter connection, long before, long bytes) {
            if (!quota.tryAcquire(bytes - before)) {
                closeIdle(connection);
                if (!quota.tryAcquire(bytes - before)) {
                    remove(connection);
                    return false;
                }
            }
            charged.put(connection, bytes);
            return true;
        }

        synchronized void remove(ConnectionMeter connection) {
            Long bytes = charged.remove(connection);
            if (bytes != null) {
                quota.release(bytes);
            }
        }

        private void closeIdle(ConnectionMeter spared) {
            long nowNanos = System.nanoTime();
            if (nowNanos - lastScanNanos < IDLE_SCAN_INTERVAL.toNanos()) {
                return;
            }
            lastScanNanos = nowNanos;
            List<IdleConnections.Connection<ConnectionMeter>> all = charged.keySet().stream()
                    .filter(one -> !one.equals(spared))
                    .map(one -> new IdleConnections.Connection<>(
                            one, one.namespace(), one.expendableNanos(nowNanos), one.stalledNanos(nowNanos)))
                    .toList();
            for (ConnectionMeter one : IdleConnections.toClose(all)) {
                remove(one);
                SlowClients.abort(one.channel());
            }
        }
    }
}
