package io.groupmembership.cli.dns;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/**
 * Serves DNS on one port, by UDP and TCP. Clients that are not allowed get no answer at all, and neither do
 * queries beyond the limits: clients retry those.
 */
final class DnsServer implements AutoCloseable {
    private static final int MAX_QUERIES = 1_024;
    private static final int MAX_CONNECTIONS = 128;
    private static final int MAX_QUERY_BYTES = 4_096;

    /** How long one query and its response may take, including the idle time before it. */
    private static final Duration TCP_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private final DnsResponder responder;
    private final Predicate<InetAddress> allowed;
    private final DatagramSocket udp;
    private final ServerSocket tcp;
    private final Semaphore queries = new Semaphore(MAX_QUERIES);
    private final Semaphore connections = new Semaphore(MAX_CONNECTIONS);

    DnsServer(InetSocketAddress address, DnsResponder responder, Predicate<InetAddress> allowed) throws IOException {
        this.responder = responder;
        this.allowed = allowed;
        udp = new DatagramSocket(address);
        try {
            tcp = new ServerSocket(address.getPort(), MAX_CONNECTIONS, address.getAddress());
        } catch (IOException e) {
            udp.close();
            throw e;
        }
    }

    /** Serves until it is closed. */
    void serve() {
        Thread.ofVirtual().start(this::accept);
        byte[] buffer = new byte[MAX_QUERY_BYTES];
        while (!udp.isClosed()) {
            DatagramPacket packet = new DatagramPacket(buffer, buffer.length);
            try {
                udp.receive(packet);
                byte[] query = Arrays.copyOf(buffer, packet.getLength());
                if (allowed.test(packet.getAddress())) {
                    boolean _ = start(queries, () -> answer(query, packet.getSocketAddress()));
                }
            } catch (IOException e) {
                LockSupport.parkNanos(RETRY_DELAY.toNanos());
            }
        }
    }

    private void answer(byte[] query, SocketAddress client) throws IOException {
        Optional<byte[]> response = responder.respond(query, false);
        if (response.isPresent()) {
            udp.send(new DatagramPacket(response.get(), response.get().length, client));
        }
    }

    private void accept() {
        while (!tcp.isClosed()) {
            try {
                Socket connection = tcp.accept();
                if (!allowed.test(connection.getInetAddress())
                        || !start(connections, () -> serveConnection(connection))) {
                    connection.close();
                }
            } catch (IOException e) {
                // closed, or too many open files
                LockSupport.parkNanos(RETRY_DELAY.toNanos());
            }
        }
    }

    private void serveConnection(Socket connection) throws IOException {
        Thread thread = Thread.currentThread();
        try (connection) {
            connection.setTcpNoDelay(true);
            DataInputStream in = new DataInputStream(connection.getInputStream());
            boolean goesOn = true;
            while (goesOn) {
                // an interrupt closes the socket of a virtual thread, so this also limits a write
                CompletableFuture<Boolean> done = new CompletableFuture<Boolean>()
                        .completeOnTimeout(false, TCP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
                CompletableFuture<Void> _ = done.thenAccept(inTime -> {
                    if (!inTime) {
                        thread.interrupt();
                    }
                });
                try {
                    goesOn = exchange(in, connection);
                } finally {
                    done.complete(true);
                }
            }
        }
    }

    private boolean exchange(DataInputStream in, Socket connection) throws IOException {
        int length = in.readUnsignedShort();
        Optional<byte[]> response =
                length > MAX_QUERY_BYTES ? Optional.empty() : responder.respond(in.readNBytes(length), true);
        if (response.isPresent()) {
            byte[] bytes = response.get();
            connection
                    .getOutputStream()
                    .write(ByteBuffer.allocate(2 + bytes.length)
                            .putShort((short) bytes.length)
                            .put(bytes)
                            .array());
        }
        return response.isPresent();
    }

    private interface Work {
        void run() throws IOException;
    }

    /** Runs the work on a new thread. Returns false if no permit is free. */
    private static boolean start(Semaphore permits, Work work) {
        if (!permits.tryAcquire()) {
            return false;
        }
        Thread.ofVirtual().start(() -> {
            try {
                work.run();
            } catch (IOException e) {
                // the client has gone
            } finally {
                permits.release();
            }
        });
        return true;
    }

    @Override
    public void close() throws IOException {
        udp.close();
        tcp.close();
    }
}
