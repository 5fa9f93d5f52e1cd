package io.groupmembership.sidecar.localapi;

import io.groupmembership.protocol.Limits;
import java.io.Closeable;
import java.io.IOException;
import java.io.PushbackInputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/**
 * A minimal HTTP/1.1 server: one request per connection. The number of connections is limited. Each
 * has its own thread and a time limit, whatever its client does.
 *
 * <p>The JDK's own server would take 4 MB more memory per agent, and more CPU time than the rest of an idle agent.
 */
final class HttpListener implements Closeable {
    /** Serves a request. If it throws, the response ends early, and the client notices. */
    @FunctionalInterface
    interface Handler {
        void serve(Request request, HttpAnswer answer) throws IOException;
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

        /** Whether it comes from a web page, if it is not a GET. */
        boolean ofPage() {
            return header("Origin").isPresent();
        }
    }

    static final int LONGEST_HEAD = 8 * 1024;

    private static final int BACKLOG = 16;
    private static final Duration HEAD_LIMIT = Duration.ofSeconds(10);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(100);
    private static final Duration REST_LIMIT = Duration.ofSeconds(1);
    private static final Duration LOOK_AROUND = Duration.ofSeconds(10);

    private final ServerSocket listening;
    private final int mostConnections;
    private final Duration answerLimit;
    private final Handler handler;
    private final Map<Socket, Long> deadlinesNanos = new ConcurrentHashMap<>();

    /**
     * Binds the port and starts to serve. Port 0 means any free port.
     *
     * @param answerLimit the time limit for a response, which is then cut off
     */
    HttpListener(InetSocketAddress address, int mostConnections, Duration answerLimit, Handler handler)
            throws IOException {
        this.mostConnections = mostConnections;
        this.answerLimit = answerLimit;
        this.handler = handler;
        this.listening = new ServerSocket();
        listening.setReuseAddress(true);
        listening.bind(address, BACKLOG);
        listening.setSoTimeout((int) LOOK_AROUND.toMillis());
        daemon(this::accept, "http").start();
    }

    InetSocketAddress address() {
        return (InetSocketAddress) listening.getLocalSocketAddress();
    }

    private void accept() {
        while (!listening.isClosed()) {
            try {
                Socket connection = listening.accept();
                if (deadlinesNanos.size() < mostConnections) {
                    begin(connection);
                } else {
                    connection.close();
                }
            } catch (SocketTimeoutException e) {
                // time for a regular check
            } catch (IOException e) {
                // closed, or the client has already disconnected, or too many open files
                LockSupport.parkNanos(PAUSE_AFTER_FAILURE.toNanos());
            }
            cutOffWhatIsOver();
        }
    }

    private void begin(Socket connection) {
        deadlinesNanos.put(connection, System.nanoTime() + HEAD_LIMIT.toNanos());
        try {
            daemon(() -> serve(connection), "http-connection").start();
        } catch (OutOfMemoryError e) {
            // can't create a thread at the moment
            end(connection);
        }
    }

    private void cutOffWhatIsOver() {
        long nowNanos = System.nanoTime();
        for (Map.Entry<Socket, Long> one : deadlinesNanos.entrySet()) {
            if (nowNanos - one.getValue() > 0) {
                end(one.getKey());
            }
        }
    }

    private void serve(Socket connection) {
        try {
            connection.setSoTimeout((int) HEAD_LIMIT.toMillis());
            PushbackInputStream in = new PushbackInputStream(connection.getInputStream(), LONGEST_HEAD);
            Optional<Request> request = read(in);
            if (request.isPresent()) {
                deadlinesNanos.replace(connection, System.nanoTime() + answerLimit.toNanos());
                connection.setSoTimeout(0);
                connection.setTcpNoDelay(true);
                HttpAnswer answer = new HttpAnswer(
                        connection.getOutputStream(),
                        in,
                        limit -> deadlinesNanos.replace(connection, System.nanoTime() + limit.toNanos()));
                handler.serve(request.get(), answer);
                answer.end();
                connection.shutdownOutput();
                // unread data would reset the connection, and the answer would be lost
                deadlinesNanos.replace(connection, System.nanoTime() + REST_LIMIT.toNanos());
                connection.setSoTimeout((int) REST_LIMIT.toMillis());
                in.skip(2L * Limits.VALUE_BYTES);
            }
        } catch (IOException e) {
            // the client notices that the answer is incomplete
        } finally {
            end(connection);
        }
    }

    private void end(Socket connection) {
        deadlinesNanos.remove(connection);
        try {
            connection.close();
        } catch (IOException e) {
            // the connection is finished anyway
        }
    }

    /** Reads the head of a request; empty if it is invalid or too long. */
    private static Optional<Request> read(PushbackInputStream in) throws IOException {
        byte[] head = new byte[LONGEST_HEAD];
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
                return parse(text.substring(0, end));
            }
        }
        return Optional.empty();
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
        try {
            listening.close();
        } catch (IOException e) {
            // the port is closed anyway
        }
        deadlinesNanos.keySet().forEach(this::end);
    }
}
