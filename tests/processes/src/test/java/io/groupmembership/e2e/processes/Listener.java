package io.groupmembership.e2e.processes;

import io.groupmembership.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** A plain program that listens on a TCP port and knows nothing of groups. */
public final class Listener implements AutoCloseable {
    private final ServerSocket server;

    Listener() throws IOException {
        this(FreePorts.next());
    }

    Listener(int port) throws IOException {
        this(InetAddress.getLoopbackAddress(), port);
    }

    /** @param port 0 for any */
    public Listener(InetAddress host, int port) throws IOException {
        server = new ServerSocket(port, 256, host);
        Thread.ofVirtual().name("listener").start(this::acceptAll);
    }

    private void acceptAll() {
        while (!server.isClosed()) {
            try (Socket accepted = server.accept()) {
                accepted.setSoLinger(true, 0);
            } catch (IOException e) {
                // the other side was faster, or this one is closed
            }
        }
    }

    int port() {
        return server.getLocalPort();
    }

    public String address() {
        return server.getInetAddress().getHostAddress() + ":" + server.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
