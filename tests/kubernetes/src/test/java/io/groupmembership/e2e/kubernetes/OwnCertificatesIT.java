package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.groupmembership.certificates.StrictPem;
import io.groupmembership.testing.Needs;
import io.groupmembership.testing.OpensslIssuer;
import io.groupmembership.testing.OpensslIssuer.KeyForm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster whose certificates somebody else makes, as cert-manager would: here it is {@code gm certs}, or openssl. */
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba", "openssl"})
class OwnCertificatesIT {
    @TempDir
    private Path directory = Path.of("");

    @Test
    void theNodesServeTheCertificateInTheSecretAndPickUpItsRenewal() throws Exception {
        Workstation workstation = Workstation.of(Kubernetes.get(), directory);
        Path certificates = directory.resolve("certs");
        try (Namespace namespace = new Namespace("own-certificates")) {
            String host = ".own-certificates.svc";
            workstation.gm(
                    "certs",
                    "init",
                    "--nodes",
                    "1",
                    "--host",
                    "*.demo-nodes" + host,
                    "--host",
                    "demo" + host,
                    "--directory",
                    certificates.toString());
            apply(namespace, "demo-node-certificate", certificates.resolve("node-1"));
            apply(namespace, "demo-operator-certificate", certificates.resolve("admin"));
            namespace.apply(
                    Manifests.cluster(
                            "demo",
                            3,
                            "security: {nodeSecretName: demo-node-certificate, operatorSecretName: demo-operator-certificate}"));

            namespace.awaitReady("demo", 3);
            namespace.apply(Manifests.deployment("shop", "payments", 2));
            namespace.awaitMembers("payments", 2);

            try (OutsideClient nodes = OutsideClient.open(namespace, "demo", certificates.resolve("ca.crt"), "http")) {
                namespace.await("the certificate is ours", () -> serves(nodes, certificates));
                workstation.gm("certs", "renew", "node-1", "--directory", certificates.toString());
                assertThat(serves(nodes, certificates)).isFalse();
                apply(namespace, "demo-node-certificate", certificates.resolve("node-1"));
                namespace.await("the renewed certificate is served", () -> serves(nodes, certificates));
            }
            namespace.awaitMembers("payments", 2);
        }
    }

    @Test
    void theSampleWorksWithCertManagersDefaultsAndEachFaultOfASecretIsNamed() throws Exception {
        OpensslIssuer issuer = OpensslIssuer.create(directory);
        try (Namespace namespace = new Namespace("issued-certificates")) {
            List<String> objects = List.of(Files.readString(Kubernetes.HOME.resolve("deploy/samples/cert-manager.yaml"))
                    .replace(".default.svc", "." + namespace.name() + ".svc")
                    .split("\n---\n"));
            namespace.apply(objects.getLast().replace("replicas: 3", "replicas: 1"));
            awaitFault(namespace, "Secret demo-nodes (spec.security.nodeSecretName): it does not exist");

            apply(namespace, "demo-nodes", issue(issuer, objects.get(3)));
            apply(namespace, "demo-operator", issuer.issue("wrong", KeyForm.RSA_PKCS8, "/CN=operator"));
            awaitFault(
                    namespace,
                    "Secret demo-operator (spec.security.operatorSecretName): tls.crt lacks the organization (O)"
                            + " groupmembership.io:admins");
            namespace.await(
                    "a warning", () -> namespace.kubectl("get", "events").contains("BadCertificate"));

            apply(namespace, "demo-operator", issue(issuer, objects.get(4)));
            namespace.awaitReady("demo", 1);
            namespace.apply(Manifests.deployment("shop", "payments", 1));
            namespace.awaitMembers("payments", 1);
        }
    }

    /** Issues what a Certificate of cert-manager asks for. */
    private static Path issue(OpensslIssuer issuer, String certificate) throws Exception {
        JsonNode spec = new KubernetesSerialization()
                .unmarshal(certificate, JsonNode.class)
                .get("spec");
        List<String> extensions = new ArrayList<>(List.of("extendedKeyUsage="
                + spec.get("usages")
                        .valueStream()
                        .map(JsonNode::asText)
                        .filter(usage -> usage.endsWith(" auth"))
                        .map(usage -> usage.replace(" auth", "Auth"))
                        .collect(Collectors.joining(","))));
        if (spec.has("dnsNames")) {
            extensions.add("subjectAltName="
                    + spec.get("dnsNames")
                            .valueStream()
                            .map(name -> "DNS:" + name.asText())
                            .collect(Collectors.joining(",")));
        }
        return issuer.issue(
                spec.get("secretName").asText(),
                KeyForm.RSA_PKCS1,
                "/O=" + spec.at("/subject/organizations/0").asText() + "/CN="
                        + spec.get("commonName").asText(),
                extensions.toArray(String[]::new));
    }

    private static void awaitFault(Namespace namespace, String fault) {
        namespace.awaitClusterCondition("demo", "Ready", Pattern.quote("BadCertificate: " + fault));
    }

    private static boolean serves(OutsideClient nodes, Path certificates) throws IOException, GeneralSecurityException {
        Certificate wanted = StrictPem.readCertificates(Files.readString(certificates.resolve("node-1/tls.crt")))
                .getFirst();
        try (OutsideClient fresh = nodes.another()) {
            return wanted.equals(fresh.send(fresh.get("/q/health/live"))
                    .sslSession()
                    .orElseThrow()
                    .getPeerCertificates()[0]);
        }
    }

    private static void apply(Namespace namespace, String secret, Path from) throws IOException {
        namespace.apply(
                """
                apiVersion: v1
                kind: Secret
                type: kubernetes.io/tls
                metadata: {name: %s}
                data: {ca.crt: %s, tls.crt: %s, tls.key: %s}
                """.formatted(secret, base64(from, "ca.crt"), base64(from, "tls.crt"), base64(from, "tls.key")));
    }

    private static String base64(Path directory, String file) throws IOException {
        return Base64.getEncoder().encodeToString(Files.readAllBytes(directory.resolve(file)));
    }
}
