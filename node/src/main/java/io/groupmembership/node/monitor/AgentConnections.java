package io.groupmembership.node.monitor;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The TCP connections for heartbeats of all members. Their number is limited, and so is the number opened in one pass
 * of the loop. If there is no room for a member's connection, it is requested again with the next ping.
 *
 * <p>They have their own selector, which is checked once per pass and, like the UDP socket, does not wake the loop.
 * Every connection is closed with a reset (SO_LINGER 0), because otherwise each would stay in TIME_WAIT for a minute.
 * Used only on the event loop.
 */
final class AgentConnections implements Closeable {
    /**
     * How many connections are opened in one pass. A connect may take 100 us, so 128 of them take 13 ms. This allows
     * 15,000 a second, which is enough for all members.
     */
    private static final int STARTS_PER_PASS = 128;

    /** How many connections the selector reports at once. */
    private static final int READY_AT_ONCE = 1_024;

    private final Selector selector = Selector.open();
    private final Consumer<SelectionKey> onReady = AgentConnections::dispatch;
    private final int maxOpen;
    private int open;
    private int startsLeft = STARTS_PER_PASS;

    AgentConnections(int maxOpen) throws IOException {
        this.maxOpen = maxOpen;
    }

    /** Returns the number of connections, open or being opened. */
    int openCount() {
        return open;
    }

    /**
     * Handles all connections with events.
     *
     * @return whether there may be unread data
     */
    boolean readAll() throws IOException {
        startsLeft = STARTS_PER_PASS;
        // a closed connection keeps its key and its socket until the next select
        for (int left = selector.keys().size(); left > 0; left -= READY_AT_ONCE) {
            if (selector.selectNow(onReady) < READY_AT_ONCE) {
                return false;
            }
        }
        return open > 0;
    }

    private static void dispatch(SelectionKey key) {
        ((AgentConnection) key.attachment()).onReady(key);
    }

    /** Opens a channel for another connection; empty if there is no room, or no file descriptor. */
    Optional<SocketChannel> tryOpenChannel() {
        if (open >= maxOpen || startsLeft == 0) {
            return Optional.empty();
        }
        startsLeft--;
        try {
            return Optional.of(SocketChannel.open());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /**
     * Opens a connection.
     *
     * @throws IOException if it can't be opened; the channel is closed then
     */
    SelectionKey connect(SocketChannel channel, InetSocketAddress target, AgentConnection tcp) throws IOException {
        try {
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.SO_LINGER, 0);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            // the selector also reports a connection that is open at once, as writable
            boolean connected = channel.connect(target);
            SelectionKey key =
                    channel.register(selector, connected ? SelectionKey.OP_WRITE : SelectionKey.OP_CONNECT, tcp);
            open++;
            return key;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    void end(SelectionKey key) {
        open--;
        try {
            key.channel().close();
        } catch (IOException e) {
            // the connection is closed either way
        }
    }

    @Override
    public void close() throws IOException {
        for (SelectionKey key : selector.keys()) {
            key.channel().close();
        }
        selector.close();
    }
}
