package io.groupmembership.sidecar.heartbeat;

import io.groupmembership.protocol.heartbeat.Datagram;
import io.groupmembership.sidecar.heartbeat.DatagramHandler.ReturnPath;
import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Passes the nodes' datagrams to {@link DatagramHandler} and sends its answers, on one thread. Uses UDP and, at the
 * same address, TCP. If another program uses the TCP port, and no requests need to be served there, uses only UDP.
 */
public final class HeartbeatResponder implements Closeable {
    private static final long RETRY_DELAY_NANOS = 100_000_000;
    private static final int DATAGRAMS_PER_PASS = 64;
    private static final int MAX_PORTS_TRIED = 16;

    private final DatagramHandler handler;
    private final Selector selector;
    private final Datagram in = new Datagram();
    private final Datagram out = new Datagram();
    private final Datagram earlyPing = new Datagram();
    private @Nullable SocketAddress earlySender;
    private DatagramChannel channel;
    private @Nullable TcpHeartbeatListener tcp;
    private @Nullable IOException tcpProblem;

    /**
     * Binds the sockets and starts to listen.
     *
     * @param address port 0 for any port that is free for both
     * @param probes handles requests over TCP; unless it is {@link HttpProbes#ELSEWHERE}, the TCP port must be free
     */
    public HeartbeatResponder(InetSocketAddress address, DatagramHandler handler, HttpProbes probes)
            throws IOException {
        this.handler = handler;
        this.selector = Selector.open();
        this.channel = DatagramChannel.open();
        try {
            bind(address, probes);
            channel.configureBlocking(false);
            channel.register(selector, SelectionKey.OP_READ);
        } catch (IOException e) {
            close();
            throw e;
        }
        handler.onAdoption(selector::wakeup);
        Thread.ofPlatform().name("heartbeat").daemon().stackSize(256 * 1024).start(this::run);
    }

    private void bind(InetSocketAddress address, HttpProbes probes) throws IOException {
        for (int left = MAX_PORTS_TRIED; ; left--) {
            channel.bind(address);
            try {
                tcp = new TcpHeartbeatListener(selector, address(), handler, probes);
                return;
            } catch (BindException e) {
                if (address.getPort() == 0 && left > 0) {
                    channel.close();
                    channel = DatagramChannel.open();
                } else if (probes.equals(HttpProbes.ELSEWHERE)) {
                    tcpProblem = e;
                    return;
                } else {
                    throw e;
                }
            }
        }
    }

    public InetSocketAddress address() throws IOException {
        return (InetSocketAddress) channel.getLocalAddress();
    }

    /** Why it does not listen on TCP; empty if it does. */
    public Optional<IOException> tcpProblem() {
        return Optional.ofNullable(tcpProblem);
    }

    private void run() {
        try {
            listen();
        } finally {
            if (tcp != null) {
                tcp.disconnectAll();
            }
        }
    }

    private void listen() {
        while (channel.isOpen()) {
            try {
                selector.select(this::onReady, waitMillis());
                receiveSome();
                answerEarlyPing();
                resendAcks();
                if (tcp != null) {
                    tcp.expireAndAccept();
                }
            } catch (ClosedSelectorException e) {
                return;
            } catch (IOException | RuntimeException e) {
                // for example no route, or too many open files; the monitor repeats its ping
                LockSupport.parkNanos(RETRY_DELAY_NANOS);
            }
        }
    }

    /** Returns how long the selector may wait; 0 means no timeout. */
    private long waitMillis() {
        long tcpMillis = tcp == null ? 0 : tcp.waitMillis();
        long nanos = handler.nanosUntilResend();
        if (nanos == Long.MAX_VALUE) {
            return tcpMillis;
        }
        long millis = Math.max(1, TimeUnit.NANOSECONDS.toMillis(nanos) + 1);
        return tcpMillis == 0 ? millis : Math.min(millis, tcpMillis);
    }

    /** Resends unconfirmed acks, each over the same path as its ping. */
    private void resendAcks() throws IOException {
        for (ReturnPath path = handler.nextResend(out); path != null; path = handler.nextResend(out)) {
            switch (path) {
                case ReturnPath.Udp(SocketAddress sender) -> channel.send(out.toSend(), sender);
                case ReturnPath.Tcp(InboundConnection connection) ->
                    Objects.requireNonNull(tcp).resend(connection, out);
            }
        }
    }

    private void onReady(SelectionKey key) {
        if (tcp != null) {
            tcp.onReady(key);
        }
    }

    /** Handles a limited number of datagrams. The rest are handled after the next select. */
    private void receiveSome() throws IOException {
        for (int received = 0; received < DATAGRAMS_PER_PASS; received++) {
            SocketAddress from = channel.receive(in.toReceive());
            if (from == null) {
                return;
            }
            if (handler.isEarly(in)) {
                earlyPing.toReceive().put(in.toSend());
                earlySender = from;
            }
            answer(in, from);
        }
    }

    /**
     * Answers a ping that has overtaken the response to the join, which brings its key. That is usual, and dropping the
     * ping would delay the first lease by a fifth of an interval. It goes through all checks now, like a datagram that
     * the network has delayed.
     */
    private void answerEarlyPing() throws IOException {
        SocketAddress from = earlySender;
        if (from != null && !handler.isEarly(earlyPing)) {
            earlySender = null;
            answer(earlyPing, from);
        }
    }

    private void answer(Datagram received, SocketAddress from) throws IOException {
        if (handler.receiveByUdp(received, out, from)) {
            channel.send(out.toSend(), from);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
        if (tcp != null) {
            tcp.close();
        }
        selector.close();
    }
}
