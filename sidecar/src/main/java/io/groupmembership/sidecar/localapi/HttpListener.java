package io.groupmembership.sidecar.localapi;

import io.groupmembership.protocol.Limits;
import io.groupmembership.sidecar.cluster.Closeables;
import java.io.Closeable;
import java.io.IOException;
import java.io.PushbackInputStream;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;

/**
 * A minimal HTTP/1.1 server: one request per connection. The number of connections is limited. Each has its own thread
 * and a timeout, whatever its client does.
 *
 * <p>The JDK's own server would take 4 MB more memory per agent, and more CPU time than the rest of an idle agent.
 */
final class HttpListener implements Closeable {
    /** Serves a request. If it throws, the response ends early, and the client notices. */
    @FunctionalInterface
    interface Handler {
        void serve(Request request, ResponseWriter response) throws IOException;
    }

    /**
     * A request.
     *
     * @param path as received, without the query
     * @param query the part after the question mark; may be empty
     * @param head as received, up to the blank line
     */
    record Request(String method, String path, String query, String head) {
        /** The last value of a header; ignores the case of the name. */
        Optional<String> header(String name) {
            Optional<String> found = Optional.empty();
            int at = head.indexOf("\r\n") + 2;
            for (int end = head.indexOf("\r\n", at); end > at; end = head.indexOf("\r\n", at)) {
                if (head.regionMatches(true, at, name + ":", 0, name.length() + 1)) {
                    found = Optional.of(
                            head.substring(at + name.length() + 1, end).strip());
                }
                at = end + 2;
            }
            return found;
        }

        Optional<String> lastEventId() {
            return header("Last-Event-ID");
        }

        /** Whether the request comes from a web page. That can only be told for methods other than GET. */
        boolean isFromWebPage() {
            return header("Origin").isPresent();
        }
    }

    static final int MAX_HEAD_BYTES = 8 * 1024;

    private static final int BACKLOG = 16;
    private static final Duration HEAD_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);
    private static final Duration LINGER_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(10);

    private final ServerSocket listening;
    private final int maxConnections;
    private final Duration responseTimeout;
    private final Handler handler;
    private final Map<Socket, Long> deadlinesNanos = new ConcurrentHashMap<>();
    private final Queue<Socket> refused = new ConcurrentLinkedQueue<>();

    /**
     * Binds the port and starts to serve. Port 0 means any free port.
     *
     * @param responseTimeout the timeout for a response, which is then cut off
     */
    HttpListener(InetSocketAddress address, int maxConnections, Duration responseTimeout, Handler handler)
            throws IOException {
        this.maxConnections = maxConnections;
        this.responseTimeout = responseTimeout;
        this.handler = handler;
        this.listening = listenAt(address);
        listening.setSoTimeout((int) EXPIRY_INTERVAL.toMillis());
        daemon(this::accept, "http").start();
    }

    private static ServerSocket listenAt(InetSocketAddress address) throws IOException {
        ServerSocket socket = new ServerSocket();
        try {
            socket.setReuseAddress(true);
            socket.bind(address, BACKLOG);
            return socket;
        } catch (BindException e) {
            socket.close();
            return InheritedServerSocket.at(address).orElseThrow(() -> e);
        }
    }

    InetSocketAddress address() {
        return (InetSocketAddress) listening.getLocalSocketAddress();
    }

    private void accept() {
        while (!listening.isClosed()) {
            try {
                Socket connection = listening.accept();
                if (deadlinesNanos.size() < maxConnections) {
                    begin(connection);
                } else {
                    refuse(connection);
                }
            } catch (SocketTimeoutException e) {
                endRefused();
            } catch (IOException e) {
                // closed, or the client has already disconnected, or too many open files
                LockSupport.parkNanos(RETRY_DELAY.toNanos());
            }
            closeExpired();
        }
    }

    /** Answers with 429. That needs no thread, because the response fits the buffer of a new socket. */
    private void refuse(Socket connection) {
        try {
            ResponseWriter response = new ResponseWriter(connection.getOutputStream());
            response.with("Retry-After", "1")
                    .refuse(429, "overloaded", "this port serves at most " + maxConnections + " connections at a time");
            connection.shutdownOutput();
        } catch (IOException e) {
            // the client has gone
        }
        // closing it before its request has arrived would reset it, and the answer would be lost
        refused.add(connection);
        if (refused.size() > BACKLOG) {
            end(refused.remove());
        }
    }

    private void begin(Socket connection) {
        deadlinesNanos.put(connection, System.nanoTime() + HEAD_TIMEOUT.toNanos());
        try {
            daemon(() -> serve(connection), "http-connection").start();
        } catch (OutOfMemoryError e) {
            // can't create a thread at the moment
            end(connection);
        }
    }

    private void endRefused() {
        for (Socket connection = refused.poll(); connection != null; connection = refused.poll()) {
            end(connection);
        }
    }

    private void closeExpired() {
        long nowNanos = System.nanoTime();
        for (Map.Entry<Socket, Long> one : deadlinesNanos.entrySet()) {
            if (nowNanos - one.getValue() > 0) {
                end(one.getKey());
            }
        }
    }

    private void serve(Socket connection) {
        try {
            connection.setSoTimeout((int) HEAD_TIMEOUT.toMillis());
            PushbackInputStream in = new PushbackInputStream(connection.getInputStream(), MAX_HEAD_BYTES);
            Optional<String> head = read(in);
            if (head.isPresent()) {
                deadlinesNanos.replace(connection, System.nanoTime() + responseTimeout.toNanos());
                connection.setSoTimeout(0);
                connection.setTcpNoDelay(true);
                ResponseWriter response = new ResponseWriter(
                        connection.getOutputStream(),
                        in,
                        timeout -> deadlinesNanos.replace(connection, System.nanoTime() + timeout.toNanos()));
                answer(head.get(), response);
                response.end();
                connection.shutdownOutput();
                // unread data would reset the connection, and the answer would be lost
                deadlinesNanos.replace(connection, System.nanoTime() + LINGER_TIMEOUT.toNanos());
                connection.setSoTimeout((int) LINGER_TIMEOUT.toMillis());
                in.skip(2L * Limits.VALUE_BYTES);
            }
        } catch (IOException e) {
            // the client notices that the answer is incomplete
        } finally {
            end(connection);
        }
    }

    private void answer(String head, ResponseWriter response) throws IOException {
        if (!head.endsWith("\r\n\r\n")) {
            response.refuse(431, "headers-too-large", "the headers must have at most " + MAX_HEAD_BYTES + " bytes");
            return;
        }
        Optional<Request> request = parse(head);
        if (request.isPresent()) {
            if (head.startsWith(" HTTP/1.0", head.indexOf("\r\n") - " HTTP/1.0".length())) {
                response.omitChunks();
            }
            handler.serve(request.get(), response);
        } else {
            response.refuse(400, "invalid", "this is not a request of HTTP/1.1");
        }
    }

    private void end(Socket connection) {
        deadlinesNanos.remove(connection);
        Closeables.closeQuietly(connection);
    }

    /** Reads the head of a request, or the first part of one that is too long; empty if the client gives up. */
    private static Optional<String> read(PushbackInputStream in) throws IOException {
        byte[] head = new byte[MAX_HEAD_BYTES];
        int length = 0;
        while (length < head.length) {
            int count = in.read(head, length, head.length - length);
            if (count < 0) {
                return Optional.empty();
            }
            length += count;
            String text = new String(head, 0, length, StandardCharsets.ISO_8859_1);
            if (text.contains("\r\n\r\n")) {
                int end = text.indexOf("\r\n\r\n") + 4;
                in.unread(head, end, length - end);
                return Optional.of(text.substring(0, end));
            }
        }
        return Optional.of(new String(head, StandardCharsets.ISO_8859_1));
    }

    /** Parses the head of a request; empty if it is invalid. */
    static Optional<Request> parse(String head) {
        int lineEnd = head.indexOf("\r\n");
        int methodEnd = head.indexOf(' ');
        int targetEnd = head.indexOf(' ', methodEnd + 1);
        if (methodEnd <= 0 || targetEnd < 0 || targetEnd > lineEnd || !head.startsWith(" HTTP/1.", targetEnd)) {
            return Optional.empty();
        }
        String target = head.substring(methodEnd + 1, targetEnd);
        int query = target.indexOf('?');
        return Optional.of(new Request(
                head.substring(0, methodEnd),
                query < 0 ? target : target.substring(0, query),
                query < 0 ? "" : target.substring(query + 1),
                head));
    }

    private static Thread daemon(Runnable work, String name) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        return thread;
    }

    @Override
    public void close() {
        Closeables.closeQuietly(listening);
        deadlinesNanos.keySet().forEach(this::end);
        endRefused();
    }
}
