package io.groupmembership.client;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;

/** A server on a free port, for answers that a real node gives only in a fault. */
public final class ScriptedServer implements AutoCloseable {
    private final HttpServer server;
    private final List<HttpExchange> requests = new CopyOnWriteArrayList<>();

    private ScriptedServer(HttpServer server, HttpHandler script) throws IOException {
        this.server = server;
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            requests.add(exchange);
            script.handle(exchange);
        });
        server.start();
    }

    public static ScriptedServer of(HttpHandler script) throws IOException {
        return new ScriptedServer(HttpServer.create(), script);
    }

    public static ScriptedServer of(SSLContext tls, HttpHandler script) throws IOException {
        HttpsServer server = HttpsServer.create();
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        return new ScriptedServer(server, script);
    }

    public static HttpHandler json(int status, String body) {
        return exchange -> {
            begin(exchange, status, "application/json", body);
            exchange.close();
        };
    }

    public static HttpHandler problem(int status, String code, String detail) {
        return json(status, "{\"type\":\"urn:groupmembership:problem:%s\",\"detail\":\"%s\"}".formatted(code, detail));
    }

    /** Leaves the response open. */
    public static void begin(HttpExchange exchange, int status, String type, String text) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", type);
        exchange.sendResponseHeaders(status, 0);
        write(exchange, text);
    }

    public static void write(HttpExchange exchange, String text) throws IOException {
        exchange.getResponseBody().write(text.getBytes(StandardCharsets.UTF_8));
        exchange.getResponseBody().flush();
    }

    public URI url() {
        return URI.create((server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:"
                + server.getAddress().getPort());
    }

    public List<HttpExchange> requests() {
        return requests;
    }

    /** Of each request so far; "null" if it had none. */
    public List<String> header(String name) {
        return requests.stream()
                .map(request -> String.valueOf(request.getRequestHeaders().getFirst(name)))
                .toList();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
