package io.groupmembership.sidecar.localapi;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Optional;

/**
 * Accepts connections at the port that the launcher has opened before Java started. Closing this leaves the port open,
 * because Java would close standard output and standard error with it.
 */
final class InheritedServerSocket extends ServerSocket {
    private final ServerSocketChannel channel;
    private final Selector selector = Selector.open();

    private InheritedServerSocket(ServerSocketChannel channel) throws IOException {
        this.channel = channel;
        channel.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
    }

    /** Returns empty unless this process has inherited a port with that address. */
    static Optional<ServerSocket> at(InetSocketAddress address) throws IOException {
        return System.inheritedChannel() instanceof ServerSocketChannel channel
                        && address.equals(channel.getLocalAddress())
                ? Optional.of(new InheritedServerSocket(channel))
                : Optional.empty();
    }

    @Override
    public SocketAddress getLocalSocketAddress() {
        return channel.socket().getLocalSocketAddress();
    }

    @Override
    public Socket accept() throws IOException {
        try {
            selector.select(getSoTimeout());
            selector.selectedKeys().clear();
        } catch (ClosedSelectorException e) {
            throw new SocketException("the socket is closed", e);
        }
        SocketChannel connection = channel.accept();
        if (connection == null) {
            throw new SocketTimeoutException();
        }
        return connection.socket();
    }

    @Override
    public void close() throws IOException {
        super.close();
        selector.close();
    }
}
