package io.groupmembership.e2e.kubernetes;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.groupmembership.certificates.CertificateAuthority;
import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.certificates.KeyedCertificate;
import io.groupmembership.testing.TlsContexts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;

/** Somebody else's webhook, which changes the new pods of a namespace. It runs in the test's process. */
final class OtherWebhook implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration LIFE = Duration.ofHours(1);

    private final Kubernetes kubernetes = Kubernetes.get();
    private final Consumer<JsonNode> changeSpec;
    private final HttpsServer server;
    private final String configuration;
    private volatile boolean wasCalled;

    /**
     * Returns when the API server calls the webhook.
     *
     * @param changeSpec gets each pod, and may change its spec
     */
    OtherWebhook(Namespace namespace, boolean beforeOurs, Consumer<JsonNode> changeSpec)
            throws IOException, GeneralSecurityException {
        this.changeSpec = changeSpec;
        // the API server calls webhooks in the order of these names
        this.configuration = (beforeOurs ? "early-injector-" : "late-injector-") + namespace.name();
        String address = addressOfThisMachine();
        CertificateAuthority authority = CertificateAuthority.create("other", LIFE, Instant.now());
        this.server = HttpsServer.create(new InetSocketAddress(address, 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls(authority, address)));
        server.createContext("/", this::answer);
        server.start();
        namespace.apply("""
                apiVersion: admissionregistration.k8s.io/v1
                kind: MutatingWebhookConfiguration
                metadata: {name: %s}
                webhooks:
                  - name: inject.other.example
                    admissionReviewVersions: [v1]
                    sideEffects: None
                    clientConfig: {url: "https://%s:%d/", caBundle: %s}
                    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %s}}
                    rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
                """.formatted(
                configuration,
                address,
                server.getAddress().getPort(),
                Base64.getEncoder()
                        .encodeToString(authority.keyed().certificatePem().getBytes(StandardCharsets.UTF_8)),
                namespace.name()));
        var account = namespace.client().serviceAccounts().inNamespace(namespace.name());
        namespace.await("pods can be created", () -> account.withName("default").get() != null);
        namespace.await("the other webhook is called", () -> {
            namespace.kubectl("run", "trial", "--image=unused", "--dry-run=server");
            return wasCalled;
        });
    }

    private String addressOfThisMachine() {
        assumeTrue(kubernetes.server().isPresent(), "this Kubernetes may not reach this machine");
        return Kubernetes.docker(
                        "inspect",
                        "-f",
                        "{{range .NetworkSettings.Networks}}{{.Gateway}}{{end}}",
                        kubernetes.server().orElseThrow().containerId())
                .strip();
    }

    private static SSLContext tls(CertificateAuthority authority, String address)
            throws GeneralSecurityException, IOException {
        KeyedCertificate own =
                authority.issue(CertificateRequest.node("other", List.of(), List.of(address), LIFE), Instant.now());
        return TlsContexts.of(own.key(), own.certificate());
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            wasCalled = true;
            JsonNode request = JSON.readTree(exchange.getRequestBody()).get("request");
            changeSpec.accept(request.get("object"));
            ArrayNode patch = JSON.createArrayNode();
            patch.addObject().put("op", "replace").put("path", "/spec").set("value", request.at("/object/spec"));
            ObjectNode review = JSON.createObjectNode()
                    .put("apiVersion", "admission.k8s.io/v1")
                    .put("kind", "AdmissionReview");
            review.putObject("response")
                    .put("uid", request.get("uid").asText())
                    .put("allowed", true)
                    .put("patchType", "JSONPatch")
                    .put("patch", JSON.writeValueAsBytes(patch));
            byte[] body = JSON.writeValueAsBytes(review);
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        kubernetes.kubectl("delete", "mutatingwebhookconfiguration", configuration);
        server.stop(0);
    }
}
