package io.groupmembership.node.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.certificates.CertificateAuthority;
import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.certificates.CertificateUsage;
import io.groupmembership.certificates.KeyedCertificate;
import io.groupmembership.protocol.tls.TlsException;
import io.groupmembership.protocol.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
class NodeCertificatesTest {
    private static final CertificateAuthority CA = TestCertificates.authority("one");
    private static final CertificateAuthority OTHER_CA = TestCertificates.authority("two");
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Set<CertificateUsage> BOTH = Set.of(CertificateUsage.values());

    @TempDir
    Path directory;

    private volatile Duration elapsed = Duration.ZERO;

    private static KeyedCertificate issue(
            CertificateAuthority ca, String group, String name, Set<CertificateUsage> usages, Instant from) {
        return ca.issue(new CertificateRequest("node-1", List.of(group), List.of(name), List.of(), usages, HOUR), from);
    }

    private static KeyedCertificate issue(String name, Set<CertificateUsage> usages) {
        return issue(CA, CertificateRequest.NODES, name, usages, Instant.now());
    }

    static Stream<Arguments> refusedCertificates() {
        String nodes = CertificateRequest.NODES;
        Instant now = Instant.now();
        return Stream.of(
                Arguments.of("lacks the usage clientAuth", issue("localhost", Set.of(CertificateUsage.SERVER))),
                Arguments.of("lacks the usage serverAuth", issue("localhost", Set.of(CertificateUsage.CLIENT))),
                Arguments.of("lacks the host localhost", issue("other", BOTH)),
                Arguments.of("lacks the organization (O) " + nodes, issue(CA, "web", "localhost", BOTH, now)),
                Arguments.of("does not pass verification", issue(OTHER_CA, nodes, "localhost", BOTH, now)),
                Arguments.of(
                        "is not valid before", issue(CA, nodes, "localhost", BOTH, now.plus(HOUR.multipliedBy(3)))));
    }

    private NodeCertificates start(KeyedCertificate certificate, String host) throws TlsException {
        TestCertificates.write(directory, certificate, CA);
        return new NodeCertificates(
                TlsFiles.in(directory), Optional.of(host), () -> Instant.now().plus(elapsed));
    }

    private static X509Certificate presented(NodeCertificates node) {
        return node.keyManager().getCertificateChain(node.keyManager().chooseServerAlias("EC", null, null))[0];
    }

    private static void awaitWarning(NodeCertificates node, String... words) {
        await().untilAsserted(() -> {
            node.refresh();
            assertThat(node.warnings()).singleElement().asString().contains(words);
        });
    }

    private static void awaitNoWarning(NodeCertificates node) {
        await().untilAsserted(() -> {
            node.refresh();
            assertThat(node.warnings()).isEmpty();
        });
    }

    @ParameterizedTest
    @MethodSource("refusedCertificates")
    void aRenewalThatThePeersWouldRefuseIsNotUsed(String reason, KeyedCertificate refused) throws TlsException {
        KeyedCertificate first = TestCertificates.node(CA);
        NodeCertificates node = start(first, "localhost");
        assertThat(node.warnings()).isEmpty();

        TestCertificates.write(directory, refused, CA);

        awaitWarning(node, reason, "The previous one stays in use");
        assertThat(presented(node)).isEqualTo(first.certificate());
    }

    @ParameterizedTest
    @MethodSource("refusedCertificates")
    void atTheStartSuchACertificateIsUsedWithAWarning(String reason, KeyedCertificate refused) throws TlsException {
        NodeCertificates node = start(refused, "localhost");

        assertThat(node.warnings()).singleElement().asString().contains(reason, "It is in use");
        assertThat(presented(node)).isEqualTo(refused.certificate());
    }

    @Test
    void thePreviousCertificateIsKeptOnlyUntilItExpiresAndAGoodOneEndsTheWarning() throws TlsException {
        NodeCertificates node = start(issue("localhost", BOTH), "localhost");
        KeyedCertificate refused = TestCertificates.administrator(CA);
        TestCertificates.write(directory, refused, CA);
        awaitWarning(node, "The previous one stays in use");

        elapsed = HOUR.multipliedBy(2);
        awaitWarning(node, "It is in use");
        assertThat(presented(node)).isEqualTo(refused.certificate());

        KeyedCertificate good = TestCertificates.node(CA);
        TestCertificates.write(directory, good, CA);
        awaitNoWarning(node);
        assertThat(presented(node)).isEqualTo(good.certificate());
    }

    @Test
    void thePreviousCertificateIsNotKeptIfItsCaIsDropped() throws TlsException {
        NodeCertificates node = start(TestCertificates.node(CA), "localhost");
        KeyedCertificate refused = TestCertificates.administrator(OTHER_CA);

        TestCertificates.write(directory, refused, OTHER_CA);

        awaitWarning(node, "It is in use");
        assertThat(presented(node)).isEqualTo(refused.certificate());
    }

    @Test
    void aKeyThatDoesNotMatchIsReportedUntilItIsMendedAndTheCasAreStillReloaded() throws Exception {
        KeyedCertificate first = TestCertificates.node(CA);
        NodeCertificates node = start(first, "localhost");

        Files.writeString(
                directory.resolve("tls.key"), TestCertificates.node(CA).keyPem());
        Files.writeString(
                directory.resolve("ca.crt"),
                CA.keyed().certificatePem() + OTHER_CA.keyed().certificatePem());

        awaitWarning(node, "can't be reloaded", "is not the key of");
        await().until(() -> node.trustManager(Set.of()).getAcceptedIssuers().length == 2);
        assertThat(presented(node)).isEqualTo(first.certificate());

        TestCertificates.write(directory, first, CA);
        awaitNoWarning(node);
    }

    @Test
    void aKeyWithWhichTheNodeWouldNotStartIsReported() throws TlsException, IOException {
        NodeCertificates node = start(TestCertificates.node(CA), "127.0.0.1");

        Files.setPosixFilePermissions(directory.resolve("tls.key"), PosixFilePermissions.fromString("rw-r--r--"));

        awaitWarning(node, "would not start again", "chmod 600");
    }

    @ParameterizedTest
    @CsvSource({
        "*.demo.shop.svc, demo-0.demo.shop.svc, true",
        "gm.example.org, GM.Example.org., true",
        "*.shop.svc, demo-0.demo.shop.svc, false",
        "gm.example.org, gmXexample.org, false",
        "localhost, node-1, false",
        "localhost, 127.0.0.1, false"
    })
    void hostsAreMatchedAsInAHandshake(String name, String host, boolean accepted) throws TlsException {
        assertThat(start(issue(name, BOTH), host).warnings()).hasSize(accepted ? 0 : 1);
    }
}
