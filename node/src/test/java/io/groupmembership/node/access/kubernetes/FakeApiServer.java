package io.groupmembership.node.access.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.groupmembership.certificates.CertificateAuthority;
import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.certificates.KeyedCertificate;
import io.groupmembership.testing.TlsContexts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Answers TokenReview, SubjectAccessReview and GET of a pod as an API server does, over HTTPS. A token is
 * {@code x.NAME.x}; {@link #USERS} has the rights. A pod that is PUT is kept; the token of pod {@code run-a} is
 * {@code x.run-a.x}, and its uid {@code uid-run-a}. PUT a status to {@code /fault}, and all requests get that; with 0
 * they hang, and with 200 they work again. NAME may also be the claims of a real token, with the name in {@code sub}. PUT
 * a token to {@code /refused}, and it is no longer accepted.
 */
public final class FakeApiServer implements AutoCloseable {
    /** PUT this as a pod, and requests for that pod fail. */
    public static final String UNANSWERED = "\"unanswered\"";

    /** This is enough for a first call on a busy machine. Tests of a server that hangs wait for all of it. */
    public static final ApiServerTimeout TIMEOUT = new ApiServerTimeout(Duration.ofSeconds(15));

    private static final JsonMapper JSON = new JsonMapper();
    private static final Duration LIFE = Duration.ofDays(1);

    /** Namespace, pod and uid by the name in the token. */
    private static final Map<String, String> PODS = Map.of(
            "pod1", "shop/pod-1/uid-1",
            "pod2", "shop/pod-2/uid-2",
            "reborn", "shop/pod-1/uid-1b",
            "foreign", "bank/pod-1/uid-3");

    /** What a user may do with all resources, as regular expressions. */
    private record Rule(String verbs, String namespaces) {}

    private static final Map<String, Rule> USERS = Map.of(
            "ci", new Rule(".*", "shop"),
            "banker", new Rule(".*", "bank"),
            "viewer", new Rule("get|list|watch", ".*"),
            "watcher", new Rule("watch", ".*"),
            "stranger", new Rule("", ""),
            "root", new Rule(".*", ".*"));

    private final Map<String, String> kept = new ConcurrentHashMap<>();
    private final Set<String> refused = ConcurrentHashMap.newKeySet();
    private final HttpsServer server;
    private final Path credentials;
    final AtomicInteger reviews = new AtomicInteger();
    volatile String expectedToken = "node-token";
    volatile int fault = 200;

    public FakeApiServer(Path directory) throws Exception {
        credentials = Files.createDirectories(directory);
        CertificateAuthority authority = CertificateAuthority.create("kubernetes", LIFE, Instant.now());
        KeyedCertificate own = authority.issue(
                CertificateRequest.node("kubernetes", List.of(), List.of("127.0.0.1"), LIFE), Instant.now());
        Files.writeString(directory.resolve("ca.crt"), authority.keyed().certificatePem());
        Files.writeString(directory.resolve("token"), expectedToken + "\n");
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 16);
        server.setHttpsConfigurator(new HttpsConfigurator(TlsContexts.of(own.key(), own.certificate())));
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext("/", this::answer);
        server.start();
    }

    public String url() {
        return "https://127.0.0.1:" + server.getAddress().getPort();
    }

    public Path credentials() {
        return credentials;
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] body = exchange.getRequestBody().readAllBytes();
            String path = exchange.getRequestURI().getPath();
            int failing = fault;
            if (path.equals("/fault")) {
                fault = Integer.parseInt(new String(body, StandardCharsets.UTF_8));
                send(exchange, 200, "{}");
            } else if (path.equals("/refused")) {
                refused.add(new String(body, StandardCharsets.UTF_8));
                send(exchange, 200, "{}");
            } else if (failing == 0) {
                while (fault == 0) {
                    pause();
                }
            } else if (failing != 200) {
                send(exchange, failing, "{}");
            } else if (!("Bearer " + expectedToken)
                    .equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
                send(exchange, 401, "{}");
            } else if (path.endsWith("/tokenreviews")) {
                send(exchange, 201, review(JSON.readTree(body).path("spec")));
            } else if (path.endsWith("/subjectaccessreviews")) {
                boolean allowed = allows(JSON.readTree(body).path("spec"));
                send(exchange, 201, "{\"status\":{\"allowed\":" + allowed + "}}");
            } else if (exchange.getRequestMethod().equals("PUT")) {
                kept.put(path, new String(body, StandardCharsets.UTF_8));
                send(exchange, 200, "{}");
            } else if (exchange.getRequestMethod().equals("DELETE")) {
                kept.remove(path);
                send(exchange, 200, "{}");
            } else if (UNANSWERED.equals(kept.get(path))) {
                send(exchange, 500, "{}");
            } else if (kept.containsKey(path)) {
                send(exchange, 200, String.valueOf(kept.get(path)));
            } else {
                pod(exchange, path);
            }
        }
    }

    private static boolean allows(JsonNode spec) {
        Rule rule = USERS.get(spec.path("user").asText());
        JsonNode wanted = spec.path("resourceAttributes");
        return rule != null
                && wanted.path("verb").asText().matches(rule.verbs)
                && wanted.path("namespace").asText().matches(rule.namespaces);
    }

    private String nameIn(String token) throws IOException {
        if (refused.contains(token)) {
            return "expired";
        }
        String name = token.split("\\.", -1)[1];
        return name.startsWith("eyJ")
                ? JSON.readTree(Base64.getUrlDecoder().decode(name)).path("sub").asText()
                : name;
    }

    private String review(JsonNode spec) throws IOException {
        reviews.incrementAndGet();
        String name = nameIn(spec.path("token").asText());
        String audience = spec.path("audiences").path(0).asText();
        if (name.equals("slow")) {
            pause();
        }
        if (USERS.containsKey(name)) {
            return status(name, "[\"" + audience + "\"]", "{}");
        }
        if (name.equals("unaware")) {
            return status("ci", "[]", "{}");
        }
        String pod = name.startsWith("run-") ? "shop/" + name + "/uid-" + name : PODS.get(name);
        if (pod == null) {
            return "{\"status\":{\"authenticated\":false,\"error\":\"token has expired\"}}";
        }
        String[] parts = pod.split("/", -1);
        return status(
                "system:serviceaccount:" + parts[0] + ":default",
                "[\"" + audience + "\"]",
                "{\"authentication.kubernetes.io/pod-name\":[\"" + parts[1]
                        + "\"],\"authentication.kubernetes.io/pod-uid\":[\"" + parts[2] + "\"]}");
    }

    private static void pause() {
        try {
            Thread.sleep(1_000);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static String status(String user, String audiences, String extra) {
        return "{\"status\":{\"authenticated\":true,\"audiences\":" + audiences + ",\"user\":{\"username\":\"" + user
                + "\",\"uid\":\"u\",\"groups\":[\"system:authenticated\"],\"extra\":" + extra + "}}}";
    }

    /** Of the namespaces with the label team=a there is one, shop. */
    private static void namespaces(HttpExchange exchange) throws IOException {
        String query = exchange.getRequestURI().getQuery();
        boolean found = query.contains("fieldSelector=metadata.name=shop&") && query.contains("labelSelector=team=a");
        send(exchange, 200, found ? "{\"items\":[{\"metadata\":{\"name\":\"shop\"}}]}" : "{\"items\":[]}");
    }

    private static void pod(HttpExchange exchange, String path) throws IOException {
        if (path.equals("/api/v1/namespaces")) {
            namespaces(exchange);
        } else if (path.equals("/api/v1/namespaces/shop/pods/pod-1")) {
            send(
                    exchange,
                    200,
                    "{\"metadata\":{\"uid\":\"uid-1\"},\"status\":{\"podIPs\":[{\"ip\":\"10.1.2.3\"},{\"ip\":\"fd00::3\"}]}}");
        } else {
            send(exchange, 404, "{}");
        }
    }

    private static void send(HttpExchange exchange, int status, String json) throws IOException {
        byte[] body = json.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    @Override
    public void close() {
        fault = 200;
        server.stop(0);
    }
}
