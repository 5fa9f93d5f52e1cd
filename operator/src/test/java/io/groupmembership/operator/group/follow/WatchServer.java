package io.groupmembership.operator.group.follow;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** A node's watch over HTTP, with a test in the place of the node. */
public final class WatchServer implements AutoCloseable {
    /** What the test sends on a connection; {@link #END} ends it. */
    private static final String END = "\0";

    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final BlockingQueue<String> script = new LinkedBlockingQueue<>();
    private final List<Optional<String>> positions = new CopyOnWriteArrayList<>();
    private volatile int watchStatus = 200;
    private volatile Optional<String> idleTimeout = Optional.empty();
    private volatile Optional<String> policy = Optional.empty();
    private volatile String view = "{\"members\":[]}";
    private volatile OptionalInt shards = OptionalInt.empty();
    private final AtomicInteger shardReads = new AtomicInteger();
    private volatile boolean isAtLevelOne;
    private final List<String> amendments = new CopyOnWriteArrayList<>();

    public WatchServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/v1/watch", this::watch);
        server.createContext("/v1/namespaces/", this::policy);
        server.createContext("/v1/namespaces/shop/groups/orders/shards", this::shards);
        server.createContext("/v1/namespaces/shop/groups/orders/members/", this::amend);
        server.start();
    }

    public URI url() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    /** Sends text on the connection that is open, or on the next one. */
    public void send(String text) {
        script.add(text);
    }

    /** Ends the connection that is open. */
    void end() {
        script.add(END);
    }

    void refuseWith(int status) {
        watchStatus = status;
    }

    void announceIdleTimeout(int seconds) {
        idleTimeout = Optional.of(Integer.toString(seconds));
    }

    /** The Last-Event-ID of each connection so far. */
    List<Optional<String>> positions() {
        return positions;
    }

    private void watch(HttpExchange exchange) throws IOException {
        positions.add(Optional.ofNullable(exchange.getRequestHeaders().getFirst("Last-Event-ID")));
        if (watchStatus != 200) {
            exchange.sendResponseHeaders(watchStatus, -1);
            exchange.close();
            return;
        }
        exchange.getResponseHeaders().add("Content-Type", "text/event-stream");
        idleTimeout.ifPresent(seconds -> exchange.getResponseHeaders().add("Gm-Idle-Timeout", seconds));
        exchange.sendResponseHeaders(200, 0);
        try (OutputStream out = exchange.getResponseBody()) {
            for (String text = script.take(); !text.equals(END); text = script.take()) {
                out.write(text.getBytes(StandardCharsets.UTF_8));
                out.flush();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The policy that was last set, for whichever group. */
    public Optional<String> policy() {
        return policy;
    }

    /** As the deletion of a group does. */
    public void forgetPolicy() {
        policy = Optional.empty();
    }

    /** What a read of shop/orders gets. It may be ahead of the stream. */
    public void setView(String leader, List<String> members) {
        view = "{\"leader\":\"" + leader + "\",\"members\":[" + String.join(",", members) + "]}";
    }

    private void policy(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (exchange.getRequestURI().getPath().endsWith("/groups/orders")) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(view.getBytes(StandardCharsets.UTF_8));
                return;
            }
            if (!exchange.getRequestURI().getPath().endsWith("/policy")) {
                exchange.sendResponseHeaders(404, -1);
                return;
            }
            if (exchange.getRequestMethod().equals("PUT")) {
                policy = Optional.of(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            }
            byte[] body = policy.orElse("{}").getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    /** Gives shop/orders this many shards. */
    public void setShards(int count) {
        shards = OptionalInt.of(count);
    }

    public int shardReads() {
        return shardReads.get();
    }

    private void shards(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] body = ("{\"count\":" + shards.orElse(0) + "}").getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(shards.isPresent() ? 200 : 404, body.length);
            shardReads.incrementAndGet();
            exchange.getResponseBody().write(body);
        }
    }

    /** The changes to members of shop/orders so far: each has the member's id and the body. */
    public List<String> amendments() {
        return amendments;
    }

    /** Refuses to mark terminating pods from now on, as a node at format level 1 does. */
    public void stayAtLevelOne() {
        isAtLevelOne = true;
    }

    private void amend(HttpExchange exchange) throws IOException {
        try (exchange) {
            String id = exchange.getRequestURI().getPath().replaceFirst(".*/", "");
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            if (body.contains("metadata") && isAtLevelOne) {
                amendments.add(id + " refused");
                byte[] problem =
                        "{\"type\":\"urn:groupmembership:problem:older-node\"}".getBytes(StandardCharsets.UTF_8);
                exchange.getResponseHeaders().add("Content-Type", "application/problem+json");
                exchange.sendResponseHeaders(409, problem.length);
                exchange.getResponseBody().write(problem);
                return;
            }
            if (body.contains("metadata")) {
                // as nodes up to 0.3.0 answer for a pod
                exchange.sendResponseHeaders(400, -1);
                return;
            }
            amendments.add(id + " " + body);
            exchange.sendResponseHeaders(200, -1);
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
