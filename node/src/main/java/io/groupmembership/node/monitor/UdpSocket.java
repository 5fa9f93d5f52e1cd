package io.groupmembership.node.monitor;

import io.groupmembership.protocol.heartbeat.Datagram;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;

/** The single socket for pings and acks, over IPv4 and IPv6. It never blocks. */
final class UdpSocket implements Closeable {
    /** The requested size of the socket's buffers. The system may grant much less. */
    private static final int BUFFER_BYTES = 4 * 1024 * 1024;

    private final DatagramChannel channel;

    UdpSocket(InetSocketAddress bindAddress) throws IOException {
        channel = DatagramChannel.open();
        try {
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.SO_RCVBUF, BUFFER_BYTES);
            channel.setOption(StandardSocketOptions.SO_SNDBUF, BUFFER_BYTES);
            channel.bind(bindAddress);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    InetSocketAddress localAddress() throws IOException {
        return (InetSocketAddress) channel.getLocalAddress();
    }

    /** Lets the selector report datagrams, once its key's interest is set to reading. */
    SelectionKey register(Selector selector) throws IOException {
        return channel.register(selector, 0);
    }

    /**
     * Sends one datagram.
     *
     * @return false if the socket's buffer is full, and nothing was sent
     * @throws IOException if it can't be sent, for example because there is no route
     */
    boolean send(Datagram datagram, InetSocketAddress target) throws IOException {
        return channel.send(datagram.toSend(), target) > 0;
    }

    /** Receives a datagram; false if there is none. It may be malformed. */
    boolean receive(Datagram datagram) throws IOException {
        return channel.receive(datagram.toReceive()) != null;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
