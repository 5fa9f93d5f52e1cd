package io.groupmembership.e2e.processes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.groupmembership.certificates.CertificateAuthority;
import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.certificates.KeyedCertificate;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.testing.TlsContexts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/** Answers a node's questions about pods as Kubernetes does. Every pod runs, and its name is also its uid. */
final class FakeApiServer implements AutoCloseable {
    private static final Duration LIFE = Duration.ofDays(1);

    private final HttpsServer server;
    private final Map<String, String> groups = new ConcurrentHashMap<>();
    private volatile boolean down;
    private volatile Duration delay = Duration.ZERO;
    private volatile boolean allowsAll;

    FakeApiServer(Path credentials) throws IOException, GeneralSecurityException {
        Files.createDirectory(credentials);
        CertificateAuthority authority = CertificateAuthority.create("kubernetes", LIFE, Instant.now());
        KeyedCertificate own = authority.issue(
                CertificateRequest.node("kubernetes", List.of(), List.of("127.0.0.1"), LIFE), Instant.now());
        Files.writeString(credentials.resolve("ca.crt"), authority.keyed().certificatePem());
        Files.writeString(credentials.resolve("token"), tokenOf("node"));
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 256);
        server.setHttpsConfigurator(new HttpsConfigurator(TlsContexts.of(own.key(), own.certificate())));
        server.createContext("/", this::answer);
        server.setExecutor(Thread::startVirtualThread);
        server.start();
    }

    static String tokenOf(String pod) {
        return "x." + pod + ".x";
    }

    String url() {
        return "https://127.0.0.1:" + server.getAddress().getPort();
    }

    void label(String pod, Group group) {
        groups.put(pod, group.name());
    }

    /** From now on, each token is that of a user with all rights, and its review takes so long. */
    void allowAllAfter(Duration reviewTime) {
        allowsAll = true;
        delay = reviewTime;
    }

    /** From now on, every request gets 503. */
    void fail() {
        down = true;
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            JsonNode spec = new JsonMapper().readTree(exchange.getRequestBody()).path("spec");
            String path = exchange.getRequestURI().getPath();
            String name = path.substring(path.lastIndexOf('/') + 1);
            String json = switch (name) {
                case "tokenreviews" ->
                    review(spec.path("token").asText().replaceAll("^x\\.|\\.x$", ""), spec.path("audiences"));
                case "subjectaccessreviews" -> "{\"status\": {\"allowed\": " + allowsAll + "}}";
                default -> pod(name);
            };
            int success = exchange.getRequestMethod().equals("POST") ? 201 : 200;
            exchange.sendResponseHeaders(down ? 503 : success, 0);
            exchange.getResponseBody().write(json.getBytes(StandardCharsets.UTF_8));
        }
    }

    private String review(String pod, JsonNode audiences) {
        if (allowsAll) {
            LockSupport.parkNanos(delay.toNanos());
            return """
                    {"status": {"authenticated": true, "audiences": %s, "user": {"username": "user"}}}
                    """.formatted(audiences);
        }
        return """
                {"status": {"authenticated": true, "audiences": %2$s, "user": {
                  "username": "system:serviceaccount:default:default", "uid": "u", "groups": [], "extra": {
                    "authentication.kubernetes.io/pod-name": ["%1$s"], "authentication.kubernetes.io/pod-uid": ["%1$s"]}}}}
                """.formatted(pod, audiences);
    }

    private String pod(String name) {
        return """
                {"metadata": {"uid": "%1$s", "labels": {"groupmembership.io/group": "%2$s"},
                              "annotations": {"groupmembership.io/injected": "sidecar:1"}},
                 "spec": {"initContainers": [{"name": "groupmembership", "restartPolicy": "Always"}],
                          "containers": [{"name": "app"}]},
                 "status": {"podIPs": [{"ip": "127.0.0.1"}],
                            "containerStatuses": [{"name": "app", "containerID": "c://%1$s", "state": {"running": {}}}]}}
                """.formatted(name, groups.get(name));
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
