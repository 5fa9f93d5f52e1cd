package io.groupmembership.operator.certificate;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.groupmembership.operator.certificate.UserCertificates.NamedSecret;
import io.groupmembership.testing.Needs;
import io.groupmembership.testing.OpensslIssuer;
import io.groupmembership.testing.OpensslIssuer.KeyForm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
@Needs("openssl")
class UserCertificatesTest {
    private static final List<String> HOSTS = List.of("demo.shop.svc", "demo-0.demo-nodes.shop.svc");
    private static final String NAMES = "subjectAltName=DNS:demo.shop.svc,DNS:*.demo-nodes.shop.svc";
    private static final String NODE = "/O=groupmembership.io:nodes";
    private static final String OPERATOR = "/O=groupmembership.io:admins+O=platform/CN=operator";
    private static final String OF_NODES = "Secret nodes (spec.security.nodeSecretName): ";
    private static final String OF_OPERATOR = "Secret operator (spec.security.operatorSecretName): ";

    private static OpensslIssuer issuer;
    private static Secret nodes;
    private static Secret operator;

    @BeforeAll
    static void issueBoth(@TempDir Path directory) throws Exception {
        issuer = OpensslIssuer.create(directory);
        nodes = issue(NODE, NAMES);
        operator = issue(OPERATOR);
    }

    private static Secret issue(String subject, String... extensions) throws Exception {
        return secret(issuer.issue(UUID.randomUUID().toString(), KeyForm.P256_SEC1, subject, extensions));
    }

    private static Secret secret(Path files) throws Exception {
        SecretBuilder secret = new SecretBuilder();
        for (String file : List.of("ca.crt", "tls.crt", "tls.key")) {
            secret.addToData(file, Base64.getEncoder().encodeToString(Files.readAllBytes(files.resolve(file))));
        }
        return secret.build();
    }

    private static LoadedCertificates read(Optional<Secret> nodes, Secret operator, boolean identifies, Instant now) {
        return UserCertificates.read(
                new NamedSecret("nodeSecretName", "nodes", nodes),
                new NamedSecret("operatorSecretName", "operator", Optional.of(operator)),
                HOSTS,
                identifies,
                now);
    }

    private static String fault(Secret nodes, Secret operator) {
        return read(Optional.of(nodes), operator, true, Instant.now()).fault().orElse("none");
    }

    @ParameterizedTest
    @EnumSource
    void eachFormOfKeyIsReadWithItsIntermediateCertificate(KeyForm form) throws Exception {
        Secret both = secret(issuer.issue(form.name(), form, NODE + OPERATOR, NAMES));

        LoadedCertificates read = read(Optional.of(both), both, true, Instant.now());

        assertThat(read.fault()).isEmpty();
        assertThat(read.credentials().orElseThrow().chain()).hasSize(2);
        assertThat(read.bundle()).hasSize(1);
    }

    @Test
    void whatIsMissingOrUnreadableIsNamed() throws Exception {
        assertThat(read(Optional.empty(), operator, true, Instant.now()).fault())
                .contains(OF_NODES + "it does not exist");
        assertThat(fault(new SecretBuilder(nodes).removeFromData("ca.crt").build(), operator))
                .isEqualTo(OF_NODES + "ca.crt is missing or empty");
        assertThat(fault(nodes, withKey(operator, "tls.crt")))
                .startsWith(OF_OPERATOR + "tls.key has no private key in PEM");
        assertThat(fault(withKey(nodes, "tls.key"), operator))
                .isEqualTo(OF_NODES + "tls.key is not the key of the first certificate in tls.crt");
    }

    /** Replaces the key by a file of the operator's Secret. */
    private static Secret withKey(Secret secret, String file) {
        return new SecretBuilder(secret)
                .addToData("tls.key", Objects.requireNonNull(operator.getData().get(file)))
                .build();
    }

    @Test
    void whatACertificateLacksIsNamed() throws Exception {
        assertThat(fault(issue("/CN=demo", NAMES), operator))
                .isEqualTo(OF_NODES + "tls.crt lacks the organization (O) groupmembership.io:nodes");
        assertThat(fault(issue(NODE, NAMES, "extendedKeyUsage=serverAuth"), operator))
                .isEqualTo(OF_NODES + "tls.crt lacks the usage client auth");
        assertThat(fault(issue(NODE, "subjectAltName=DNS:*.shop.svc"), operator))
                .isEqualTo(OF_NODES + "tls.crt lacks the name demo-0.demo-nodes.shop.svc");
        assertThat(fault(nodes, issue("/O=groupmembership.io:admins")))
                .isEqualTo(OF_OPERATOR + "tls.crt needs exactly one common name (CN)");
    }

    @Test
    void whatWorksIsNoFault() throws Exception {
        Secret listed = issue(NODE, "subjectAltName=DNS:Demo.shop.svc,DNS:demo-0.demo-nodes.shop.svc");
        Secret nameless = new SecretBuilder(issue("/O=groupmembership.io:admins"))
                .removeFromData("ca.crt")
                .build();

        assertThat(read(Optional.of(listed), nameless, false, Instant.now()).fault())
                .isEmpty();
    }

    @Test
    void aCertificateOfAnotherCaIsAFault(@TempDir Path directory) throws Exception {
        Secret other = secret(OpensslIssuer.create(directory).issue("other", KeyForm.ED25519, OPERATOR));

        assertThat(fault(nodes, other)).startsWith(OF_OPERATOR + "the CAs in the nodes' ca.crt do not accept tls.crt");
    }

    @Test
    void theOperatorKeepsItsCredentialsIfTheNodesCertificateHasExpired() {
        LoadedCertificates read =
                read(Optional.of(nodes), operator, true, Instant.now().plus(Duration.ofHours(25)));

        assertThat(read.fault().orElseThrow()).startsWith(OF_NODES + "tls.crt expired at 20");
        assertThat(read.credentials()).isPresent();
    }
}
