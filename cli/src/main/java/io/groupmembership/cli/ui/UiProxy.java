package io.groupmembership.cli.ui;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.groupmembership.cli.http.Connector;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.ClusterHeader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;

/**
 * Forwards a loopback port to the nodes, with this process's credentials. So the browser needs neither the cluster's CA
 * nor a certificate, and never gets the caller's token.
 *
 * <p>Others on this machine can reach the port too. So the page's data requires both
 *
 * <ul>
 *   <li>the key, which is generated at the start and is in the fragment of the URL,
 *   <li>the cookie, which only the first browser to open the page gets. The URL alone is not enough, because everybody
 *       on this machine can read a browser's arguments.
 * </ul>
 *
 * <p>It forwards only GET requests.
 */
final class UiProxy implements AutoCloseable {
    private static final int MAX_REQUESTS = 256;
    private static final int SECRET_BYTES = 24;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    /** The read timeout must exceed the 15 s between the comments of a stream. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(35);

    private static final String COOKIE = "gm-ui";
    private static final Pattern LOOPBACK = Pattern.compile("(127\\.0\\.0\\.1|localhost)(:\\d+)?");
    private static final List<String> REQUEST_HEADERS =
            List.of("Accept", "If-None-Match", "Last-Event-ID", ClusterHeader.NAME);

    /** Headers that apply to one connection only, so they must not be forwarded. */
    private static final Set<String> HOP_BY_HOP_HEADERS =
            Set.of("connection", "content-length", "keep-alive", "transfer-encoding", "date");

    private final Connector connector;
    private final List<URI> servers;
    private final HttpServer port;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Semaphore requests = new Semaphore(MAX_REQUESTS);
    private final AtomicBoolean opened = new AtomicBoolean();
    private final CountDownLatch ended = new CountDownLatch(1);
    private final String key = secret();
    private final String session = secret();

    /** @param portNumber 0 for a free one */
    UiProxy(Connector connector, List<URI> servers, int portNumber) throws IOException {
        this.connector = connector;
        this.servers = List.copyOf(servers);
        port = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), portNumber), 0);
        port.setExecutor(threads);
        port.createContext("/", this::serve);
        port.start();
    }

    private static String secret() {
        byte[] bytes = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private String host() {
        return "127.0.0.1:" + port.getAddress().getPort();
    }

    /** The URL of the page. The key follows the number sign, so browsers send it to nobody. */
    String url() {
        return "http://" + host() + "/#token=" + key;
    }

    /** Waits until this is closed, or the process is told to end. */
    void awaitEnd() throws InterruptedException {
        ended.await();
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (!requests.tryAcquire()) {
                refuse(exchange, 503, "too many requests in progress");
                return;
            }
            try {
                Optional<String> refusal = refusal(exchange);
                if (refusal.isPresent()) {
                    refuse(exchange, 401, refusal.get());
                } else {
                    forward(exchange);
                }
            } finally {
                requests.release();
            }
        }
    }

    /** Why a request is not forwarded to the nodes. */
    private Optional<String> refusal(HttpExchange exchange) {
        Headers headers = exchange.getRequestHeaders();
        // a page of another site could read the answer, if that site's name leads to this port
        if (!LOOPBACK.matcher(String.valueOf(headers.getFirst("Host"))).matches()) {
            return Optional.of("use the host name " + host());
        }
        if (!exchange.getRequestMethod().equals("GET")) {
            return Optional.of("this page can only read");
        }
        String path = exchange.getRequestURI().getPath();
        if (path.equals("/") || path.startsWith("/page/")) {
            return Optional.empty();
        }
        return isEqual("Bearer " + key, headers.getFirst("Authorization")) && hasCookie(headers)
                ? Optional.empty()
                : Optional.of(
                        "this page belongs to the browser that gm ui opened: run gm ui again for another browser");
    }

    private boolean hasCookie(Headers headers) {
        return headers.getOrDefault("Cookie", List.of()).stream()
                .flatMap(line -> List.of(line.split("; ")).stream())
                .anyMatch(cookie -> isEqual(COOKIE + "=" + session, cookie));
    }

    @SuppressWarnings("ConstantValue") // a header may be absent
    private static boolean isEqual(String wanted, String text) {
        return text != null
                && MessageDigest.isEqual(
                        wanted.getBytes(StandardCharsets.UTF_8), text.getBytes(StandardCharsets.UTF_8));
    }

    private void forward(HttpExchange exchange) throws IOException {
        Request request = Request.get(exchange.getRequestURI().toString());
        for (String name : REQUEST_HEADERS) {
            String value = exchange.getRequestHeaders().getFirst(name);
            if (value != null) {
                request = request.header(name, value);
            }
        }
        for (URI server : servers) {
            HttpURLConnection connection;
            int status;
            try {
                connection = connector.begin(server, request, CONNECT_TIMEOUT, READ_TIMEOUT);
                status = connection.getResponseCode();
            } catch (IOException e) {
                // try the next one
                continue;
            }
            try {
                answer(exchange, connection, status);
                return;
            } finally {
                connection.disconnect();
            }
        }
        refuse(exchange, 502, "no node answers");
    }

    private void answer(HttpExchange exchange, HttpURLConnection connection, int status) throws IOException {
        Headers headers = exchange.getResponseHeaders();
        connection.getHeaderFields().forEach((name, values) -> {
            if (name != null && !HOP_BY_HOP_HEADERS.contains(name.toLowerCase(Locale.ROOT))) {
                headers.put(name, values);
            }
        });
        if (exchange.getRequestURI().getPath().equals("/") && opened.compareAndSet(false, true)) {
            headers.add("Set-Cookie", COOKIE + "=" + session + "; HttpOnly; SameSite=Strict; Path=/");
        }
        InputStream body = status >= 400 ? connection.getErrorStream() : connection.getInputStream();
        if (body == null || status == 304) {
            exchange.sendResponseHeaders(status, -1);
            return;
        }
        exchange.sendResponseHeaders(status, 0);
        try (OutputStream out = exchange.getResponseBody()) {
            byte[] bytes = new byte[64 * 1024];
            for (int count = body.read(bytes); count >= 0; count = body.read(bytes)) {
                out.write(bytes, 0, count);
                // pass on each event at once
                out.flush();
            }
        }
    }

    private static void refuse(HttpExchange exchange, int status, String detail) throws IOException {
        byte[] problem = ("{\"type\":\"about:blank\",\"title\":\"refused\",\"status\":" + status + ",\"detail\":\""
                        + detail + "\"}")
                .getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "application/problem+json");
        exchange.sendResponseHeaders(status, problem.length);
        exchange.getResponseBody().write(problem);
    }

    @Override
    public void close() {
        port.stop(0);
        threads.shutdownNow();
        ended.countDown();
    }
}
