package io.groupmembership.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Chooses ports for servers that a test starts later.
 *
 * <p>If the system chose the port (port 0), it could give the same port to an outgoing connection before the server
 * listens. So these ports are below the system's own range, which starts at 32768 on Linux, and above those that
 * {@code gm} chooses for its training runs.
 *
 * <p>Tests run in several processes at once, and the port of a server that restarts looks free to the others. So each
 * process has blocks of its own: it listens on the first port of each block until it ends.
 */
public final class FreePorts {
    private static final int FIRST = 13_000;
    static final int BLOCK = 200;
    private static final int BLOCKS = 98;
    private static final int CLUSTER_PORTS = 60;

    /**
     * The system property with the next port. Quarkus loads this class anew for each test profile, and a block for each
     * copy would use up all ports.
     */
    private static final String NEXT = "test.next-free-port";

    private FreePorts() {}

    /** Returns a port that is free for TCP and UDP on loopback, and that no test has been given before. */
    public static int next() {
        return row(1);
    }

    /** Returns the base port for a cluster of up to nine nodes, as {@code gm up --base-port} takes it. */
    public static int clusterBase() {
        return row(CLUSTER_PORTS);
    }

    /** Returns the first of {@code length} such ports in a row. */
    @SuppressWarnings("LockOnNonEnclosingClassLiteral") // all copies of this class must share the lock
    public static int row(int length) {
        if (length >= BLOCK) {
            throw new IllegalArgumentException("at most " + (BLOCK - 1) + " ports in a row");
        }
        synchronized (System.class) {
            for (int first = Integer.getInteger(NEXT, FIRST); ; first++) {
                int offset = (first - FIRST) % BLOCK;
                if (offset == 0 || offset + length > BLOCK) {
                    first = takeBlock() + 1;
                }
                if (IntStream.range(first, first + length).allMatch(FreePorts::isFree)) {
                    System.setProperty(NEXT, String.valueOf(first + length));
                    return first;
                }
            }
        }
    }

    /** Returns the first port of a block that now belongs to this process. */
    private static int takeBlock() {
        int start = ThreadLocalRandom.current().nextInt(BLOCKS);
        for (int i = 0; i < BLOCKS; i++) {
            int first = FIRST + (start + i) % BLOCKS * BLOCK;
            try {
                ServerSocket guard = new ServerSocket(first, 1, InetAddress.getLoopbackAddress());
                // a socket without a reference may be closed, and this class may be unloaded
                Runtime.getRuntime().addShutdownHook(new Thread(() -> close(guard)));
                return first;
            } catch (IOException _) {
                // another process has it, or this one has used it up
            }
        }
        throw new IllegalStateException(
                "all ports from " + FIRST + " to " + (FIRST + BLOCKS * BLOCK - 1) + " are used");
    }

    private static void close(ServerSocket guard) {
        try {
            guard.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isFree(int port) {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket tcp = new ServerSocket(port, 1, loopback);
                DatagramSocket udp = new DatagramSocket(new InetSocketAddress(loopback, port))) {
            return tcp.isBound() && udp.isBound();
        } catch (IOException _) {
            return false;
        }
    }
}
