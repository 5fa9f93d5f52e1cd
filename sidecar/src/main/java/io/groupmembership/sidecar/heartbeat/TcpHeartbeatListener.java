package io.groupmembership.sidecar.heartbeat;

import io.groupmembership.protocol.heartbeat.Datagram;
import io.groupmembership.sidecar.cluster.Closeables;
import io.groupmembership.sidecar.heartbeat.InboundConnection.Kind;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The TCP side of the heartbeat port. Connections carry the same datagrams as UDP, one after the other, or requests if
 * a kubelet probes this port. The first bytes show which.
 *
 * <p>It never blocks: connections that don't accept an answer, send invalid or forged data, or exceed their limits are
 * closed. Only the heartbeat thread uses it, except for {@link #close}.
 */
final class TcpHeartbeatListener implements Closeable {
    private static final int BACKLOG = 64;
    private static final int ACCEPTED_PER_PASS = 16;
    private static final int DATAGRAMS_PER_PASS = 16;
    private static final long POLL_MILLIS = 500;

    private final Selector selector;
    private final ServerSocketChannel listening;
    private final DatagramHandler handler;
    private final HttpProbes probes;
    private final Set<InboundConnection> connections = new HashSet<>();
    private final Datagram in = new Datagram();
    private final Datagram out = new Datagram();

    TcpHeartbeatListener(Selector selector, InetSocketAddress address, DatagramHandler handler, HttpProbes probes)
            throws IOException {
        this.selector = selector;
        this.handler = handler;
        this.probes = probes;
        this.listening = ServerSocketChannel.open();
        try {
            listening.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            listening.bind(address, BACKLOG);
            listening.configureBlocking(false);
            listening.register(selector, SelectionKey.OP_ACCEPT);
        } catch (IOException e) {
            listening.close();
            throw e;
        }
    }

    /** The longest time that the selector may wait; 0 for no limit. */
    long waitMillis() {
        return connections.isEmpty() ? 0 : POLL_MILLIS;
    }

    /** Answers waiting requests if it can, closes connections that have timed out, and accepts new ones. */
    void expireAndAccept() throws IOException {
        long nowNanos = System.nanoTime();
        for (InboundConnection connection : List.copyOf(connections)) {
            if (connection.kind() == Kind.WAITING) {
                answerWaiting(connection, !connection.hasTimedOut(nowNanos));
            } else if (connection.hasTimedOut(nowNanos)) {
                disconnect(connection);
            }
        }
        for (int accepted = 0; accepted < ACCEPTED_PER_PASS; accepted++) {
            SocketChannel channel = listening.accept();
            if (channel == null) {
                return;
            }
            begin(channel, nowNanos);
        }
    }

    private void begin(SocketChannel channel, long nowNanos) {
        InboundConnection connection = new InboundConnection(channel, nowNanos);
        makeRoom(Kind.UNKNOWN);
        connections.add(connection);
        try {
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            channel.register(selector, SelectionKey.OP_READ, connection);
        } catch (IOException e) {
            disconnect(connection);
        }
    }

    private void makeRoom(Kind kind) {
        InboundConnection.evictionCandidate(kind, connections).ifPresent(this::disconnect);
    }

    /** Handles incoming data, if it arrived at this port. */
    void onReady(SelectionKey key) {
        if (key.isValid() && key.attachment() instanceof InboundConnection connection) {
            try {
                read(connection);
            } catch (IOException | RuntimeException e) {
                disconnect(connection);
            }
        }
    }

    private void read(InboundConnection connection) throws IOException {
        for (int read = 0; read < DATAGRAMS_PER_PASS && connections.contains(connection); read++) {
            int count = connection.channel.read(connection.in());
            if (count < 0) {
                disconnect(connection);
            }
            if (count <= 0) {
                return;
            }
            recognize(connection);
            switch (connection.kind()) {
                case UNKNOWN -> {}
                case HEARTBEATS -> receiveDatagram(connection);
                case REQUEST, WAITING -> answer(connection, true);
                case ANSWERED -> connection.in().clear();
            }
        }
    }

    private void recognize(InboundConnection connection) {
        if (connection.kind() == Kind.UNKNOWN && connection.detectKind() != Kind.UNKNOWN) {
            makeRoom(connection.detectKind());
            connection.become(connection.detectKind(), System.nanoTime());
        }
    }

    private void receiveDatagram(InboundConnection connection) throws IOException {
        ByteBuffer bytes = connection.in();
        if (bytes.hasRemaining()) {
            return;
        }
        in.toReceive().put(bytes.flip());
        bytes.clear();
        switch (handler.receive(in, out, new DatagramHandler.ReturnPath.Tcp(connection))) {
            case ANSWERED -> {
                connection.markAuthenticated(System.nanoTime());
                send(connection, out);
            }
            case CONFIRMED -> connection.markAuthenticated(System.nanoTime());
            case MALFORMED, FORGED -> disconnect(connection);
            // a node may know this member or its key before the member itself does
            case MISADDRESSED, UNKNOWN_KEY, STALE -> {}
        }
    }

    private void send(InboundConnection connection, Datagram datagram) throws IOException {
        if (connection.channel.write(datagram.toSend()) < Datagram.BYTES) {
            disconnect(connection);
        }
    }

    /** Resends an ack over the connection of its ping, if that still exists. */
    void resend(InboundConnection connection, Datagram ack) {
        if (connections.contains(connection)) {
            try {
                send(connection, ack);
            } catch (IOException e) {
                disconnect(connection);
            }
        }
    }

    private void answerWaiting(InboundConnection connection, boolean mayWait) {
        try {
            answer(connection, mayWait);
        } catch (IOException | RuntimeException e) {
            disconnect(connection);
        }
    }

    private void answer(InboundConnection connection, boolean mayWait) throws IOException {
        ByteBuffer bytes = connection.in();
        String head =
                StandardCharsets.ISO_8859_1.decode(bytes.duplicate().flip()).toString();
        Optional<byte[]> answer = probes.answer(head, mayWait);
        if (answer.isEmpty()) {
            if (!bytes.hasRemaining()) {
                disconnect(connection);
            } else if (connection.kind() == Kind.REQUEST && head.contains("\r\n\r\n")) {
                makeRoom(Kind.WAITING);
                connection.become(Kind.WAITING, System.nanoTime());
            }
            return;
        }
        ByteBuffer whole = ByteBuffer.wrap(answer.get());
        if (!whole.hasRemaining() || connection.channel.write(whole) < whole.capacity()) {
            disconnect(connection);
            return;
        }
        // closing now would reset the connection if more data arrives, and the answer would be lost
        connection.channel.shutdownOutput();
        makeRoom(Kind.ANSWERED);
        connection.become(Kind.ANSWERED, System.nanoTime());
        bytes.clear();
    }

    private void disconnect(InboundConnection connection) {
        connections.remove(connection);
        Closeables.closeQuietly(connection.channel);
    }

    void disconnectAll() {
        List.copyOf(connections).forEach(this::disconnect);
    }

    /** Stops listening. Can be called from any thread. */
    @Override
    public void close() throws IOException {
        listening.close();
    }
}
