package io.groupmembership.deploy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Stands in front of a real registry, and refuses the requests that a hosted registry would refuse. */
final class RegistryProxy implements AutoCloseable {
    private static final Pattern PATH = Pattern.compile("/v2/(.+)/((?:blobs|manifests|tags)/.*)");

    /** @param resource such as {@code manifests/1.0} or {@code blobs/uploads/} */
    record Request(String method, String repository, String resource) {
        boolean isBlobUpload() {
            return method.equals("PUT") && resource.startsWith("blobs/");
        }

        boolean isTagging() {
            return method.equals("PUT") && resource.startsWith("manifests/") && !resource.contains(":");
        }
    }

    private record Rule(Predicate<Request> applies, int status, String code, String message) {}

    /** The requests that the registry has accepted. */
    final List<Request> accepted = new CopyOnWriteArrayList<>();

    private final List<Rule> rules = new CopyOnWriteArrayList<>();
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final HttpServer server;
    private final int registryPort;
    private volatile Predicate<Request> losesResponse = _ -> false;

    RegistryProxy(int registryPort) throws IOException {
        this.registryPort = registryPort;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 16);
        server.createContext("/", this::answer);
        server.start();
    }

    /** ORAS uses plain HTTP only for this host name. */
    String host() {
        return "localhost:" + server.getAddress().getPort();
    }

    void refuse(Predicate<Request> applies, int status, String code, String message) {
        rules.add(new Rule(applies, status, code, message));
    }

    /** Passes these requests on, but closes the connection instead of responding. */
    void loseResponses(Predicate<Request> applies) {
        losesResponse = applies;
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] body = exchange.getRequestBody().readAllBytes();
            Matcher path = PATH.matcher(exchange.getRequestURI().getPath());
            Request request = path.matches()
                    ? new Request(exchange.getRequestMethod(), path.group(1), path.group(2))
                    : new Request(exchange.getRequestMethod(), "", "");
            Optional<Rule> refusal =
                    rules.stream().filter(rule -> rule.applies.test(request)).findFirst();
            if (refusal.isPresent()) {
                Rule rule = refusal.get();
                String error = "{\"errors\":[{\"code\":\"%s\",\"message\":\"%s\"}]}".formatted(rule.code, rule.message);
                send(exchange, rule.status, error.getBytes(StandardCharsets.UTF_8));
                return;
            }
            HttpResponse<byte[]> response = forward(exchange, body);
            if (response.statusCode() < 300) {
                accepted.add(request);
            }
            if (!losesResponse.test(request)) {
                exchange.getResponseHeaders().putAll(response.headers().map());
                send(exchange, response.statusCode(), response.body());
            }
        }
    }

    private HttpResponse<byte[]> forward(HttpExchange exchange, byte[] body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + registryPort + exchange.getRequestURI()))
                .timeout(Duration.ofSeconds(30))
                .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(body));
        for (String name : List.of("Accept", "Authorization", "Content-Type")) {
            exchange.getRequestHeaders().getOrDefault(name, List.of()).forEach(value -> request.header(name, value));
        }
        return client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray())
                .join();
    }

    private static void send(HttpExchange exchange, int status, byte[] body) throws IOException {
        boolean hasBody = body.length > 0 && !exchange.getRequestMethod().equals("HEAD");
        exchange.sendResponseHeaders(status, hasBody ? body.length : -1);
        if (hasBody) {
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
        client.shutdownNow();
    }
}
