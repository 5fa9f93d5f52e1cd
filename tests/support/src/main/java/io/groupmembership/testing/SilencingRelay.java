package io.groupmembership.testing;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Relays TCP connections to a port on loopback, and can silence them: they stay open, but nothing passes, not even
 * their end. A client sees the same if a machine or a load balancer vanishes without a reset.
 */
public final class SilencingRelay implements AutoCloseable {
    private final ServerSocket listening = new ServerSocket();
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final AtomicInteger accepted = new AtomicInteger();
    private volatile int serverPort;

    /** The connections up to this number are silent. */
    private volatile int lastSilent;

    /** The connections after this number are silent. */
    private volatile int lastPassed = Integer.MAX_VALUE;

    private volatile Duration answerDelay = Duration.ZERO;

    private SilencingRelay(InetSocketAddress at, int serverPort) throws IOException {
        listening.bind(at, 128);
        this.serverPort = serverPort;
    }

    public static SilencingRelay to(int serverPort) throws IOException {
        return from(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), serverPort);
    }

    public static SilencingRelay from(InetSocketAddress at, int serverPort) throws IOException {
        SilencingRelay relay = new SilencingRelay(at, serverPort);
        Thread.ofVirtual().start(relay::accept);
        return relay;
    }

    public int port() {
        return listening.getLocalPort();
    }

    /** How many connections clients have opened. */
    public int connections() {
        return accepted.get();
    }

    /** Sends new connections to another port. The open ones stay as they are, as after a change in DNS. */
    public void redirect(int newServerPort) {
        serverPort = newServerPort;
    }

    /** New connections still work. */
    public void silenceOpenConnections() {
        lastSilent = accepted.get();
    }

    /** New connections are accepted, and are silent too. */
    public void silenceAllConnections() {
        lastSilent = Integer.MAX_VALUE;
    }

    /** Open connections still work, as behind a stateful firewall that has got a new rule. */
    public void silenceNewConnections() {
        lastPassed = accepted.get();
    }

    /** Closes all open connections, and lets new ones work. */
    public void reset() {
        lastPassed = Integer.MAX_VALUE;
        silenceOpenConnections();
        sockets.forEach(SilencingRelay::close);
    }

    /** Holds everything that the server sends for at least this long. */
    public void delayAnswers(Duration delay) {
        answerDelay = delay;
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listening.accept();
                sockets.add(client);
                int number = accepted.incrementAndGet();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
                sockets.add(server);
                Thread.ofVirtual().start(() -> copy(number, client, server, false));
                Thread.ofVirtual().start(() -> copy(number, server, client, true));
            }
        } catch (IOException e) {
            // the relay or the server was closed
        }
    }

    private void copy(int number, Socket from, Socket to, boolean answers) {
        byte[] bytes = new byte[16 * 1024];
        try {
            InputStream in = from.getInputStream();
            for (int read = in.read(bytes); read >= 0; read = in.read(bytes)) {
                if (answers) {
                    Thread.sleep(answerDelay);
                }
                if (passes(number)) {
                    to.getOutputStream().write(bytes, 0, read);
                }
            }
        } catch (IOException | InterruptedException e) {
            // the same as the end of the stream
        }
        if (passes(number)) {
            close(to);
        }
    }

    private boolean passes(int number) {
        return number > lastSilent && number <= lastPassed;
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // it is closed anyway
        }
    }

    @Override
    public void close() throws IOException {
        listening.close();
        sockets.forEach(SilencingRelay::close);
    }
}
