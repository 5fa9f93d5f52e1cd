package io.groupmembership.e2e.kubernetes;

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
import java.util.Map;
import javax.net.ssl.SSLContext;

/** A webhook that changes pods as that of a service mesh does. Its proxy intercepts no traffic. */
final class ProxyInjector implements AutoCloseable {
    enum Mesh {
        /**
         * The proxy is the last container, and answers the HTTP probes of all others. As in older releases of Istio,
         * that includes the ports that the pod excludes.
         */
        ISTIO("istio-proxy"),
        /** The proxy is the first container, as in Linkerd without native sidecars. */
        LINKERD("linkerd-proxy");

        final String proxy;

        Mesh(String proxy) {
            this.proxy = proxy;
        }
    }

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration LIFE = Duration.ofHours(1);
    private static final int PROXY_PORT = 15020;
    private static final Map<String, String> PROBES =
            Map.of("readinessProbe", "readyz", "livenessProbe", "livez", "startupProbe", "startupz");

    private final Kubernetes kubernetes;
    private final Mesh mesh;
    private final HttpsServer server;
    private final String configuration;

    /** @param address of this machine, as the API server reaches it */
    ProxyInjector(Kubernetes kubernetes, String namespace, String address, Mesh mesh, boolean beforeOurs)
            throws IOException, GeneralSecurityException {
        this.kubernetes = kubernetes;
        this.mesh = mesh;
        // the API server calls webhooks in the order of these names
        this.configuration = (beforeOurs ? "early-injector-" : "late-injector-") + namespace;
        CertificateAuthority authority = CertificateAuthority.create("mesh", LIFE, Instant.now());
        this.server = HttpsServer.create(new InetSocketAddress(address, 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls(authority, address)));
        server.createContext("/", this::answer);
        server.start();
        kubernetes.apply(namespace, """
                apiVersion: admissionregistration.k8s.io/v1
                kind: MutatingWebhookConfiguration
                metadata: {name: %s}
                webhooks:
                  - name: inject.mesh.example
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
                namespace));
    }

    private static SSLContext tls(CertificateAuthority authority, String address)
            throws GeneralSecurityException, IOException {
        KeyedCertificate own =
                authority.issue(CertificateRequest.node("mesh", List.of(), List.of(address), LIFE), Instant.now());
        return TlsContexts.of(own.key(), own.certificate());
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            JsonNode request = JSON.readTree(exchange.getRequestBody()).get("request");
            ObjectNode spec = (ObjectNode) request.get("object").get("spec");
            if (!optsOut(request.at("/object/metadata"))) {
                change(spec);
            }
            ArrayNode patch = JSON.createArrayNode();
            patch.addObject().put("op", "replace").put("path", "/spec").set("value", spec);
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

    private boolean optsOut(JsonNode meta) {
        return switch (mesh) {
            case ISTIO -> meta.at("/labels/sidecar.istio.io~1inject").asText().equals("false");
            case LINKERD -> meta.at("/annotations/linkerd.io~1inject").asText().equals("disabled");
        };
    }

    private void change(ObjectNode spec) {
        StringBuilder pages = new StringBuilder();
        for (String kind : List.of("initContainers", "containers")) {
            for (JsonNode container : spec.path(kind)) {
                String name = container.get("name").asText();
                PROBES.forEach((probe, page) -> {
                    if (mesh == Mesh.ISTIO && container.path(probe).get("httpGet") instanceof ObjectNode request) {
                        String path = "/app-health/" + name + "/" + page;
                        request.put("port", PROXY_PORT).put("path", path);
                        pages.append("mkdir -p /tmp/app-health/")
                                .append(name)
                                .append("; : >/tmp")
                                .append(path)
                                .append("; ");
                    }
                });
            }
        }
        ArrayNode containers = (ArrayNode) spec.get("containers");
        ObjectNode proxy = containers
                .insertObject(mesh == Mesh.ISTIO ? containers.size() : 0)
                .put("name", mesh.proxy)
                .put("image", kubernetes.applicationImage())
                .put("imagePullPolicy", "IfNotPresent");
        proxy.putArray("command").add("sh").add("-c").add(pages + "exec httpd -f -p " + PROXY_PORT + " -h /tmp");
    }

    @Override
    public void close() {
        kubernetes.kubectl("delete", "mutatingwebhookconfiguration", configuration);
        server.stop(0);
    }
}
