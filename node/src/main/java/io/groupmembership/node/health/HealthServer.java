package io.groupmembership.node.health;

import io.groupmembership.node.identity.InvalidSetupException;
import io.groupmembership.protocol.HostPort;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Answers probes in plain text, on a port and threads that clients don't use. An answer is only a status, so it tells a
 * stranger nothing about the cluster. If too many connections are open the oldest is closed, so that silent ones can't
 * keep a probe out.
 */
public final class HealthServer implements AutoCloseable {
    private static final int MAX_CONNECTIONS = 32;
    private static final int MAX_HEAD_BYTES = 8 * 1024;
    private static final int READ_TIMEOUT_MILLIS = 5_000;
    private static final Duration ACCEPT_RETRY_DELAY = Duration.ofMillis(100);
    private static final Pattern PROBE = Pattern.compile("(?:GET|HEAD) /q/health/(live|ready)[ ?]");

    private final ServerSocket listener;
    private final BooleanSupplier isLive;
    private final BooleanSupplier isReady;
    private final Thread acceptor = Thread.ofPlatform().name("health").daemon().unstarted(this::accept);

    /** @throws InvalidSetupException if the port can't be opened */
    public HealthServer(String bind, int port, BooleanSupplier isLive, BooleanSupplier isReady) {
        this.isLive = isLive;
        this.isReady = isReady;
        try {
            listener = new ServerSocket(port, 0, InetAddress.getByName(bind));
        } catch (IOException e) {
            throw new InvalidSetupException(
                    "gm.health-port: " + new HostPort(bind, port) + " can't be opened: " + e.getMessage());
        }
        acceptor.start();
    }

    private void accept() {
        Queue<Socket> open = new ArrayDeque<>();
        while (!listener.isClosed()) {
            try {
                Socket connection = listener.accept();
                open.removeIf(Socket::isClosed);
                open.add(connection);
                // not a virtual thread, which would queue behind those of clients
                Thread.ofPlatform().name("health-probe").daemon().start(() -> serve(connection));
                if (open.size() > MAX_CONNECTIONS) {
                    open.remove().close();
                }
            } catch (IOException e) {
                // closed, or out of file descriptors
                LockSupport.parkNanos(ACCEPT_RETRY_DELAY.toNanos());
            }
        }
    }

    private void serve(Socket connection) {
        try (connection) {
            connection.setSoTimeout(READ_TIMEOUT_MILLIS);
            String status = status(readHead(new BufferedInputStream(connection.getInputStream())));
            connection
                    .getOutputStream()
                    .write(("HTTP/1.1 " + status + "\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
        } catch (IOException | RuntimeException e) {
            // the probe fails without an answer
        }
    }

    private static String readHead(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\n\n", head.length() - 2) < 0) {
            int next = in.read();
            next = next == '\r' ? in.read() : next;
            if (next < 0 || head.length() == MAX_HEAD_BYTES) {
                throw new IOException("not a request");
            }
            head.append((char) next);
        }
        return head.toString();
    }

    private String status(String head) {
        Matcher probe = PROBE.matcher(head);
        if (!probe.lookingAt()) {
            return "404 Not Found";
        }
        return (probe.group(1).equals("live") ? isLive : isReady).getAsBoolean() ? "200 OK" : "503 Service Unavailable";
    }

    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
