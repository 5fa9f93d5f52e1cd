package io.groupmembership.node.monitor;

import io.groupmembership.protocol.heartbeat.Datagram;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The TCP connection to one member's agent: none, being opened, or open.
 *
 * <p>A connection ends when the other side closes it, sends data that the member did not sign, or does not read what it
 * is sent; and at the next ping, if there was no answer within the owner's timeout. The next ping then opens another
 * one. Used only on the event loop.
 */
final class AgentConnection {
    /** Sends and receives over the connection. */
    interface Owner {
        /** The connection is open: call {@link #send} now. */
        void onReadyToSend();

        /** Receives the bytes of a datagram; false ends the connection, because they are not from the member. */
        boolean onDatagram(Datagram datagram);
    }

    /** How many datagrams to read in one pass. A member has one answer to send, so more can wait. */
    private static final int DATAGRAMS_PER_PASS = 4;

    private static final String NO_CONNECTION = "no connection";
    private static final String NO_ANSWER = "no answer";

    private final AgentConnections connections;
    private final Owner owner;
    private final Datagram sharedDatagram;
    private @Nullable SelectionKey key;
    private @Nullable InetSocketAddress target;
    private @Nullable ByteBuffer in;
    private boolean waiting;
    private long waitingSinceNanos;
    private @Nullable String problem;

    /** @param sharedDatagram the buffer for received datagrams, shared by all connections of the loop */
    AgentConnection(AgentConnections connections, Owner owner, Datagram sharedDatagram) {
        this.connections = connections;
        this.owner = owner;
        this.sharedDatagram = sharedDatagram;
    }

    /** Returns the result of the newest attempt since the last answer; null if there was none. */
    @Nullable String problem() {
        return problem;
    }

    /**
     * Requests a ping: at once if there is a connection, otherwise as soon as there is one.
     *
     * @param timeoutNanos how long to wait for an answer before opening another connection
     * @return false if this node has no room for another connection now
     */
    boolean request(InetSocketAddress to, long nowNanos, long timeoutNanos) {
        if (key != null && waiting && nowNanos - waitingSinceNanos >= timeoutNanos) {
            fail(isConnected() ? NO_ANSWER : NO_CONNECTION);
        }
        if (key != null && !to.equals(target)) {
            close();
        }
        if (!waiting) {
            waiting = true;
            waitingSinceNanos = nowNanos;
        }
        if (key == null) {
            return connect(to);
        }
        if (isConnected()) {
            owner.onReadyToSend();
        }
        return true;
    }

    private boolean connect(InetSocketAddress to) {
        Optional<SocketChannel> channel = connections.tryOpenChannel();
        if (channel.isEmpty()) {
            return false;
        }
        problem = problem == null ? NO_CONNECTION : problem;
        try {
            key = connections.connect(channel.get(), to, this);
            target = to;
        } catch (IOException | RuntimeException e) {
            fail(e);
        }
        return true;
    }

    private boolean isConnected() {
        return in != null;
    }

    /** Sends one datagram; false if there is no connection, or it has just failed. */
    boolean send(Datagram datagram) {
        SelectionKey now = key;
        if (now == null || !isConnected()) {
            return false;
        }
        try {
            if (((SocketChannel) now.channel()).write(datagram.toSend()) == Datagram.BYTES) {
                return true;
            }
            fail("reads nothing");
        } catch (IOException e) {
            fail(e);
        }
        return false;
    }

    /** Handles an event of the connection. */
    void onReady(SelectionKey ready) {
        if (!ready.equals(key) || !ready.isValid()) {
            return;
        }
        SocketChannel channel = (SocketChannel) ready.channel();
        try {
            if (isConnected()) {
                read(ready, channel);
            } else if (channel.finishConnect()) {
                onConnected(ready, channel);
            }
        } catch (IOException | RuntimeException e) {
            fail(e);
        }
    }

    private void onConnected(SelectionKey ready, SocketChannel channel) throws IOException {
        if (AgentlessProber.isSelfConnected(channel)) {
            fail("Connection refused");
            return;
        }
        ready.interestOps(SelectionKey.OP_READ);
        in = ByteBuffer.allocate(Datagram.BYTES);
        problem = NO_ANSWER;
        owner.onReadyToSend();
    }

    private void read(SelectionKey ready, SocketChannel channel) throws IOException {
        for (int read = 0; read < DATAGRAMS_PER_PASS && ready.equals(key); read++) {
            ByteBuffer piece = in;
            if (piece == null) {
                return;
            }
            if (channel.read(piece) < 0) {
                fail("closed by the other end");
                return;
            }
            if (piece.hasRemaining()) {
                return;
            }
            sharedDatagram.toReceive().put(piece.flip());
            piece.clear();
            if (!owner.onDatagram(sharedDatagram)) {
                fail("answers are not from the member");
                return;
            }
            if (ready.equals(key)) {
                waiting = false;
                problem = null;
            }
        }
    }

    private void fail(Exception e) {
        fail(e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage());
    }

    private void fail(String reason) {
        close();
        problem = reason;
    }

    /** Closes the connection, if there is one. */
    void close() {
        waiting = false;
        problem = null;
        in = null;
        if (key != null) {
            connections.end(key);
            key = null;
        }
    }
}
