package io.groupmembership.e2e.processes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/** A team with all the usual bugs at once: it calls one route without a pause, hangs up, and leaks unread connections. */
final class Flood implements AutoCloseable {
    private static final int LOOPING = 24;
    private static final int HANGING_UP = 6;
    private static final int LEAKING = 6;
    private static final int LEAKED_AT_ONCE = 120;
    private static final int MAX_LEAKED = 3_000;
    private static final int TIMEOUT_MILLIS = 5_000;

    /** One request; the body is JSON, or a key's value. */
    record Call(String method, String target, String body) {}

    private final List<URI> nodes;
    private final SSLContext trust;
    private final String token;
    private final IntFunction<Call> calls;
    private final AtomicInteger sent = new AtomicInteger();
    private final Map<String, Integer> outcomes = new ConcurrentHashMap<>();
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Connection> prepared = new ArrayList<>();
    private volatile boolean closed;

    /** @param calls gets the number of the call */
    Flood(List<URI> nodes, SSLContext trust, String token, IntFunction<Call> calls) throws IOException {
        this.nodes = nodes;
        this.trust = trust;
        this.token = token;
        this.calls = calls;
        for (int client = 0; client < LOOPING + LEAKED_AT_ONCE; client++) {
            URI node = nodes.get(client % nodes.size());
            Socket plain = connect(node);
            SSLSocket socket = secure(plain, node);
            socket.startHandshake();
            prepared.add(new Connection(plain, socket));
        }
    }

    private record Connection(Socket plain, SSLSocket secured) {}

    /** Begins the calls. The first connections are open already, because a busy node delays handshakes. */
    void begin() {
        for (Connection one : prepared.subList(LOOPING, prepared.size())) {
            threads.execute(() -> attempt(() -> send(one.secured())));
        }
        for (int client = 0; client < LOOPING; client++) {
            Connection first = prepared.get(client);
            URI node = nodes.get(client % nodes.size());
            threads.execute(() -> {
                attempt(() -> loop(first));
                repeat(() -> loop(node));
            });
        }
        start(HANGING_UP, node -> {
            Socket plain = connect(node);
            send(secure(plain, node));
            drop(plain);
        });
        start(LEAKING, node -> {
            if (open.size() > MAX_LEAKED) {
                loop(node);
            } else {
                send(secure(connect(node), node));
            }
        });
    }

    private interface Habit {
        void actOn(URI node) throws IOException;
    }

    private void start(int clients, Habit habit) {
        for (int client = 0; client < clients; client++) {
            URI node = nodes.get(client % nodes.size());
            threads.execute(() -> repeat(() -> habit.actOn(node)));
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    private void repeat(Step step) {
        while (!closed) {
            attempt(step);
        }
    }

    private void attempt(Step step) {
        try {
            step.run();
        } catch (IOException e) {
            count("broken");
        }
    }

    private Socket connect(URI node) throws IOException {
        Socket plain = new Socket();
        open.add(plain);
        plain.connect(new InetSocketAddress(node.getHost(), node.getPort()), TIMEOUT_MILLIS);
        plain.setSoTimeout(TIMEOUT_MILLIS);
        plain.setTcpNoDelay(true);
        if (closed) {
            drop(plain);
        }
        return plain;
    }

    private SSLSocket secure(Socket plain, URI node) throws IOException {
        return (SSLSocket) trust.getSocketFactory().createSocket(plain, node.getHost(), node.getPort(), true);
    }

    private void drop(Socket plain) throws IOException {
        open.remove(plain);
        plain.close();
    }

    private void send(Socket socket) throws IOException {
        Call call = calls.apply(sent.getAndIncrement());
        byte[] body = call.body().getBytes(UTF_8);
        String type = call.target().contains("/kv/") ? "application/octet-stream" : "application/json";
        String head = "%s %s HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer %s\r\nUser-Agent: flood\r\n"
                .formatted(call.method(), call.target(), token);
        socket.getOutputStream()
                .write((head + "Content-Type: " + type + "\r\nContent-Length: " + body.length + "\r\n\r\n")
                        .getBytes(ISO_8859_1));
        socket.getOutputStream().write(body);
    }

    private void loop(URI node) throws IOException {
        Socket plain = connect(node);
        loop(new Connection(plain, secure(plain, node)));
    }

    /** Repeats the call on one connection, and reads each answer. It leaves a stream as soon as that has begun. */
    private void loop(Connection connection) throws IOException {
        try {
            Socket socket = connection.secured();
            InputStream in = new BufferedInputStream(socket.getInputStream());
            for (boolean staysOpen = true; staysOpen && !closed; ) {
                send(socket);
                count(line(in).split(" ", -1)[1]);
                long length = 0;
                for (String header = line(in); !header.isEmpty(); header = line(in)) {
                    staysOpen &= !header.matches("(?i)connection: close|transfer-encoding: chunked");
                    length = header.matches("(?i)content-length: \\d+")
                            ? Long.parseLong(header.split(" ", -1)[1])
                            : length;
                }
                in.skipNBytes(length);
            }
        } finally {
            drop(connection.plain());
        }
    }

    private static String line(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new IOException("the node has closed the connection");
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    private void count(String outcome) {
        if (!closed) {
            outcomes.merge(outcome, 1, Integer::sum);
        }
    }

    /** How often the clients that read got each status, and how often a connection broke. */
    Map<String, Integer> outcomes() {
        return new TreeMap<>(outcomes);
    }

    @Override
    public void close() throws IOException {
        closed = true;
        for (Socket socket : open) {
            drop(socket);
        }
        threads.close();
    }
}
