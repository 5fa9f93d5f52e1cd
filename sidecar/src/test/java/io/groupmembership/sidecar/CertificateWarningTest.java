package io.groupmembership.sidecar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.certificates.CertificateAuthority;
import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.certificates.KeyedCertificate;
import io.groupmembership.protocol.tls.TlsFiles;
import io.groupmembership.sidecar.member.CertificateWarning;
import io.groupmembership.sidecar.member.ErrorLog;
import io.groupmembership.testing.TlsContexts;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class CertificateWarningTest extends AgentProcesses {
    private final Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    private final CertificateAuthority authority = CertificateAuthority.create("test", Duration.ofDays(100), day(-10));

    @Test
    void aMemberWarnsIfItsCertificateExpiresSoon() throws Exception {
        issue(day(-9));
        KeyedCertificate own = authority.issue(
                CertificateRequest.node("node-1", List.of(), List.of("127.0.0.1"), Duration.ofDays(1)), now);
        node.close();
        node = new FakeNode(TlsContexts.of(own.key(), own.certificate()));
        server = node.url();

        member("--ca", directory + "/ca.crt", "--certificate", directory + "/tls.crt", "--key", directory + "/tls.key");

        awaitError("tls.crt expires at " + day(1));
    }

    @Test
    void theWarningBeginsInTheLastFifthAndIsRepeatedHourlyUntilTheRenewal() throws IOException {
        issue(now);
        List<String> lines = new ArrayList<>();
        CertificateWarning warning = new CertificateWarning(TlsFiles.in(directory), new ErrorLog(lines::add));

        warning.check(day(7));
        assertThat(lines).isEmpty();
        warning.check(day(9));
        warning.check(day(9).plusSeconds(3_599));
        assertThat(lines).singleElement().asString().contains("expires at " + day(10));
        warning.check(day(10));
        warning.check(day(10).plusSeconds(1));
        assertThat(lines).hasSize(3).last().asString().contains("expired at " + day(10));

        issue(day(10));

        await().untilAsserted(() -> {
            warning.check(day(19));
            assertThat(lines).last().asString().contains("expires at " + day(20));
        });
    }

    private Instant day(int days) {
        return now.plus(Duration.ofDays(days));
    }

    /** Writes a certificate that is valid for ten days. */
    private void issue(Instant start) throws IOException {
        KeyedCertificate issued =
                authority.issue(CertificateRequest.client("a", List.of(), Duration.ofDays(10)), start);
        Files.writeString(directory.resolve("ca.crt"), authority.keyed().certificatePem());
        Files.writeString(directory.resolve("tls.key"), issued.keyPem());
        Files.writeString(directory.resolve("tls.crt"), issued.certificatePem());
    }
}
