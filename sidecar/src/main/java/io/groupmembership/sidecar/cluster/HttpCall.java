package io.groupmembership.sidecar.cluster;

import io.groupmembership.protocol.ClusterHeader;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.ServerUrls.ServerUrl;
import io.groupmembership.protocol.api.Problem;
import io.groupmembership.protocol.dns.RememberedName;
import io.groupmembership.protocol.events.EventStream;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * One HTTP/1.1 exchange (RFC 9112), with a timeout for the whole exchange, whatever the server does.
 *
 * <p>Java's own clients are unsuitable: HttpURLConnection only limits single reads, may repeat a POST by itself, and
 * can't be closed while another thread reads from it. java.net.http needs too many threads and too much memory for an
 * agent.
 */
public final class HttpCall implements Closeable {
    private static final int MAX_HEADERS = 100;
    private static final int MAX_SKIPPED_BYTES = 64 * 1024;
    private static final int MAX_LINE_BYTES = 8 * 1024;

    /** Resolves a name to addresses. */
    @FunctionalInterface
    interface Lookup {
        RememberedName.Answer resolve(String host, Duration timeout, boolean needsFresh) throws UnknownHostException;
    }

    private final ServerUrl node;
    private final NodeTransport transport;
    private final Lookup lookup;
    private final UnaryOperator<NodeRequest> signer;
    private DeadlineSocket socket = new DeadlineSocket();
    private boolean closed;
    private Optional<ConnectionPool> keepAlive = Optional.empty();

    /** Present if the connection can serve another request once the body has been read. */
    private Optional<ConnectionPool.Open> reusable = Optional.empty();

    /** Present for a call to a GM node without TLS; see {@link #toCluster}. */
    private Optional<AtomicReference<Optional<String>>> clusterHash = Optional.empty();

    private volatile boolean wasConnected;
    private boolean lostKeptConnection;
    private final Map<String, String> headers = new HashMap<>();
    private boolean acceptsLargeHeaders;
    private int status;
    private InputStream body = InputStream.nullInputStream();

    /** Creates a call without TLS. */
    public HttpCall(HostPort node) {
        this(new ServerUrl(false, node), NodeTransport.PLAIN);
    }

    /**
     * Connects to one host, and verifies the certificate for another.
     *
     * @param named the name that the server's certificate must have, with the port
     */
    public static HttpCall through(String host, HostPort named, NodeTransport transport) {
        return new HttpCall(
                new ServerUrl(false, named),
                transport,
                (_, timeout, needsFresh) -> HostNames.resolve(host, timeout, needsFresh));
    }

    HttpCall(ServerUrl node, NodeTransport transport) {
        this(node, transport, HostNames::resolve);
    }

    HttpCall(ServerUrl node, NodeTransport transport, Lookup lookup) {
        this(node, transport, lookup, UnaryOperator.identity());
    }

    HttpCall(ServerUrl node, NodeTransport transport, Lookup lookup, UnaryOperator<NodeRequest> signer) {
        this.signer = signer;
        this.node = node;
        this.transport = transport;
        this.lookup = lookup;
    }

    /**
     * Makes this call use a kept connection. The request must be idempotent, because it is sent again if the server
     * has closed that connection.
     */
    HttpCall reusing(ConnectionPool pool) {
        keepAlive = Optional.of(pool);
        return this;
    }

    /**
     * Makes this call check who is behind a remembered address, unless TLS does that.
     *
     * @param lastHash the {@link ClusterHeader#HASH} of the last successful call, which this call updates
     */
    HttpCall toCluster(AtomicReference<Optional<String>> lastHash) {
        clusterHash = Optional.of(lastHash).filter(_ -> !transport.usesTls());
        return this;
    }

    /** Accepts the headers of any application: cuts long lines, and skips folded ones and those beyond the limit. */
    public void acceptLargeHeaders() {
        acceptsLargeHeaders = true;
    }

    public ServerUrl node() {
        return node;
    }

    /** Whether the node may have received a part of this request. */
    public boolean wasConnected() {
        return wasConnected;
    }

    /** Whether the request was first sent on a kept connection that failed. It may have taken effect there. */
    public boolean lostKeptConnection() {
        return lostKeptConnection;
    }

    private synchronized DeadlineSocket current() {
        return socket;
    }

    /**
     * Connects, sends the request, and reads the response's head.
     *
     * @param connectTimeout for connecting to one address of the node; all of them are tried
     * @param timeout for everything up to the last byte of the body; see {@link #setReadTimeout}
     */
    public void send(NodeRequest request, Duration connectTimeout, Duration timeout) throws IOException {
        send(request, new byte[0], connectTimeout, timeout);
    }

    /**
     * Sends a request with a body of any kind, which its headers must describe. Writing a large body may block, and
     * only {@link #close} ends that.
     */
    public void send(NodeRequest request, byte[] value, Duration connectTimeout, Duration timeout) throws IOException {
        long endNanos = System.nanoTime() + timeout.toNanos();
        byte[] bytes = requestBytes(signer.apply(request));
        Optional<ConnectionPool.Open> kept = keepAlive.flatMap(one -> one.take(node));
        if (kept.isPresent()) {
            use(kept.get().socket()).setDeadline(keepAlive.orElseThrow().deadlineOfKept(endNanos));
            wasConnected = true;
            try {
                exchange(kept.get(), bytes, value);
                setDeadline(endNanos);
                return;
            } catch (IOException e) {
                lostKeptConnection = true;
                // connections mostly die together
                keepAlive.orElseThrow().close();
                if (endNanos - System.nanoTime() < TimeUnit.MILLISECONDS.toNanos(1)) {
                    throw e;
                }
            }
        }
        DeadlineSocket connection = connect(connectTimeout, endNanos);
        wasConnected = true;
        connection.setTcpNoDelay(true);
        exchange(
                new ConnectionPool.Open(
                        node, connection, transport.secured(connection, node.place()), System.nanoTime()),
                bytes,
                value);
    }

    private void exchange(ConnectionPool.Open connection, byte[] bytes, byte[] value) throws IOException {
        Socket secured = connection.secured();
        // a request is smaller than the socket's send buffer, so writing it does not block
        secured.getOutputStream().write(bytes);
        secured.getOutputStream().write(value);
        InputStream in = new BufferedInputStream(secured.getInputStream());
        try {
            do {
                readHead(in);
            } while (status >= 100 && status < 200);
        } catch (IOException e) {
            throw transport.explained(e);
        }
        body = bodyOf(in);
        if (status < 300) {
            clusterHash.ifPresent(last -> last.set(header(ClusterHeader.HASH)));
        }
        boolean staysOpen = !"close".equalsIgnoreCase(headers.get("connection"));
        synchronized (this) {
            reusable = keepAlive
                    .filter(pool -> staysOpen && pool.keepsAfter(status))
                    .map(_ -> connection);
        }
    }

    /** Tries all addresses, because a node may listen on only some of them. The order is random, to share the load. */
    private DeadlineSocket connect(Duration connectTimeout, long endNanos) throws IOException {
        Optional<String> expectedHash = clusterHash.flatMap(AtomicReference::get);
        // without TLS, nothing can confirm a remembered address before the first response
        boolean needsFresh = clusterHash.isPresent() && expectedHash.isEmpty();
        RememberedName.Answer answer =
                lookup.resolve(node.place().host(), Duration.ofNanos(endNanos - System.nanoTime()), needsFresh);
        List<InetAddress> addresses = new ArrayList<>(answer.addresses());
        Collections.shuffle(addresses, ThreadLocalRandom.current());
        IOException failure = new UnknownHostException(node.place().host());
        for (InetAddress address : addresses) {
            DeadlineSocket next = use(new DeadlineSocket());
            next.setDeadline(endNanos);
            int connectMillis = (int) Math.min(connectTimeout.toMillis(), Math.max(1, next.remainingMillis()));
            try {
                next.connect(new InetSocketAddress(address, node.place().port()), connectMillis);
                if (answer.isRemembered() && expectedHash.isPresent()) {
                    confirmCluster(next, expectedHash);
                }
                return next;
            } catch (IOException e) {
                failure = e;
            }
        }
        throw failure;
    }

    /** Asks the server for its cluster, without credentials, on the connection that the request will use. */
    private void confirmCluster(Socket connection, Optional<String> expectedHash) throws IOException {
        String request = "GET " + node.path() + "/q/health/live HTTP/1.1\r\nHost: " + node.place() + "\r\n\r\n";
        connection.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
        InputStream in = new BufferedInputStream(connection.getInputStream());
        readHead(in);
        if (!header(ClusterHeader.HASH).equals(expectedHash)) {
            throw new IOException("DNS does not resolve this name, and the server at its last address, "
                    + connection.getInetAddress().getHostAddress()
                    + ", does not confirm that it belongs to this cluster");
        }
        body = bodyOf(in);
        skipBody();
    }

    /** Replaces the socket, because one that failed to connect can't be used again. */
    private synchronized DeadlineSocket use(DeadlineSocket next) throws IOException {
        if (closed) {
            next.close();
            throw new SocketException("closed");
        }
        socket.close();
        socket = next;
        return socket;
    }

    private byte[] requestBytes(NodeRequest request) throws IOException {
        StringBuilder head = new StringBuilder(256);
        head.append(request.method())
                .append(' ')
                .append(node.path())
                .append(request.path())
                .append(" HTTP/1.1\r\n");
        if (request.headers().stream().noneMatch(header -> header.startsWith("Host: "))) {
            head.append("Host: ").append(node.place()).append("\r\n");
        }
        if (keepAlive.isEmpty()) {
            head.append("Connection: close\r\n");
        }
        transport.authorization().ifPresent(header -> head.append(header).append("\r\n"));
        for (String header : request.headers()) {
            head.append(header).append("\r\n");
        }
        String text = request.body();
        byte[] payload = text == null ? new byte[0] : text.getBytes(StandardCharsets.UTF_8);
        if (text != null) {
            head.append("Content-Type: application/json\r\nContent-Length: ")
                    .append(payload.length)
                    .append("\r\n");
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(head.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1));
        bytes.write(payload);
        return bytes.toByteArray();
    }

    private void readHead(InputStream in) throws IOException {
        headers.clear();
        String line = readLine(in);
        boolean shape = line.startsWith("HTTP/1.") && line.length() >= 12 && line.charAt(8) == ' ';
        if (!shape) {
            throw new IOException("not an HTTP/1.1 response");
        }
        try {
            status = Integer.parseInt(line, 9, 12, 10);
        } catch (NumberFormatException e) {
            throw new IOException("invalid HTTP/1.1 status", e);
        }
        for (String header = readLine(in, acceptsLargeHeaders);
                !header.isEmpty();
                header = readLine(in, acceptsLargeHeaders)) {
            if (acceptsLargeHeaders && (Character.isWhitespace(header.charAt(0)) || headers.size() == MAX_HEADERS)) {
                continue;
            }
            int colon = header.indexOf(':');
            if (colon <= 0 || headers.size() == MAX_HEADERS) {
                throw new IOException("invalid HTTP headers");
            }
            headers.put(
                    header.substring(0, colon).toLowerCase(Locale.ROOT),
                    header.substring(colon + 1).strip());
        }
    }

    private InputStream bodyOf(InputStream in) throws IOException {
        if (status == 204 || status == 304) {
            return new FixedLengthBody(in, 0);
        }
        String encoding = headers.get("transfer-encoding");
        if (encoding != null) {
            if (!encoding.equalsIgnoreCase("chunked")) {
                throw new IOException("unsupported transfer encoding");
            }
            return new ChunkedBody(in);
        }
        String length = headers.get("content-length");
        return length == null ? in : new FixedLengthBody(in, parseLength(length));
    }

    private static long parseLength(String text) throws IOException {
        try {
            long length = Long.parseLong(text);
            if (length >= 0) {
                return length;
            }
        } catch (NumberFormatException e) {
            throw new IOException("invalid Content-Length", e);
        }
        throw new IOException("negative Content-Length");
    }

    static String readLine(InputStream in) throws IOException {
        return readLine(in, false);
    }

    private static String readLine(InputStream in, boolean cuts) throws IOException {
        StringBuilder line = new StringBuilder(64);
        for (int b = in.read(); b != '\n'; b = in.read()) {
            if (b < 0) {
                throw new EOFException("the connection closed");
            }
            if (line.length() < MAX_LINE_BYTES) {
                line.append((char) b);
            } else if (!cuts) {
                throw new IOException("a line of the HTTP headers is too long");
            }
        }
        int end = line.length();
        return end > 0 && line.charAt(end - 1) == '\r' ? line.substring(0, end - 1) : line.toString();
    }

    /** Replaces the timeout of {@link #send} with a deadline for the body, by {@link System#nanoTime}. */
    public void setDeadline(long endNanos) {
        current().setDeadline(endNanos);
    }

    /** From now on, limits each read instead of the whole exchange. For streams that send something regularly. */
    public void setReadTimeout(Duration timeout) {
        current().setReadTimeout(timeout);
    }

    public int status() {
        return status;
    }

    /** Returns this call if it has succeeded, and otherwise throws with the detail of the refusal. */
    public HttpCall requireSuccess() throws IOException {
        if (status / 100 != 2) {
            throw new IOException(problem().detail());
        }
        return this;
    }

    /** Reads the body of a refusal. */
    public Problem problem() {
        return ClusterJson.problem(status, body);
    }

    /** Reads the body of a refusal, and keeps it for another reader. */
    public Problem peekProblem() throws IOException {
        byte[] bytes = bodyOfAtMost(MAX_SKIPPED_BYTES);
        body = new ByteArrayInputStream(bytes);
        return ClusterJson.problem(status, new ByteArrayInputStream(bytes));
    }

    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name.toLowerCase(Locale.ROOT)));
    }

    /** The Retry-After header, if it is a number of seconds. */
    public Optional<Duration> retryAfter() {
        return header("Retry-After")
                .filter(text -> text.matches("[0-9]{1,6}"))
                .map(text -> Duration.ofSeconds(Integer.parseInt(text)));
    }

    /** The response's body as it arrives. */
    public InputStream body() {
        return body;
    }

    /** Reads a short body to its end, so that the connection can serve another request. */
    public void skipBody() throws IOException {
        bodyOfAtMost(MAX_SKIPPED_BYTES);
    }

    /** The whole body. Fails if it is too large. */
    public byte[] bodyOfAtMost(int bytes) throws IOException {
        byte[] read = body.readNBytes(bytes + 1);
        if (read.length > bytes) {
            throw new IOException("the response is larger than " + bytes + " bytes");
        }
        return read;
    }

    /**
     * Reads server-sent events until the stream ends, or until the listener returns false.
     *
     * @param onProgress is called whenever anything arrives
     */
    public <T> void readEvents(
            Duration silenceTimeout, Runnable onProgress, EventStream.DataReader<T> reader, Predicate<T> listener)
            throws IOException {
        setReadTimeout(silenceTimeout);
        EventStream events = new EventStream(body(), onProgress);
        for (var event = events.next(reader); event.isPresent(); event = events.next(reader)) {
            T data = event.get().data();
            if (data != null && !listener.test(data)) {
                return;
            }
        }
    }

    /** Can be called from any thread, even while another one reads. Skips TLS's closing message, which could block. */
    @Override
    public synchronized void close() throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        if (reusable.isPresent() && body instanceof FixedLengthBody fixed && fixed.isRead()) {
            keepAlive.orElseThrow().keep(reusable.get());
        } else {
            socket.close();
        }
    }
}
