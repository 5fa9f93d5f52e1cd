package io.groupmembership.e2e.processes;

import com.sun.net.httpserver.HttpServer;
import io.groupmembership.e2e.client.StartedResources;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** Takes what a node sends by OTLP over HTTP. The names in it are plain text, whatever is around them. */
record TraceCollector(HttpServer server, List<String> bodies) implements StartedResources.Part {
    static TraceCollector start() throws IOException {
        List<String> bodies = new CopyOnWriteArrayList<>();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/v1/traces", exchange -> {
            bodies.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.ISO_8859_1));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.start();
        return new TraceCollector(server, bodies);
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Whether one message has all these texts. */
    boolean contain(String... texts) {
        return bodies.stream().anyMatch(body -> Stream.of(texts).allMatch(body::contains));
    }

    @Override
    public void end() {
        server.stop(0);
    }

    @Override
    public String lastWords() {
        return bodies.size() + " messages with traces";
    }
}
