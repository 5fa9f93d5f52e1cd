package io.groupmembership.cli.local;

import io.groupmembership.certificates.CertificateAuthority;
import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.certs.CertificateDirectory;
import io.groupmembership.protocol.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The certificates of a cluster on this machine: a {@link CertificateDirectory} with one for each node and one for an
 * administrator. If it exists, the nodes use TLS only.
 */
public record LocalTls(CertificateDirectory certificates) {
    private static final String AUTHORITY_NAME = "groupmembership-local-ca";
    private static final String ADMINISTRATOR = "admin";
    private static final Duration AUTHORITY_LIFETIME = Duration.ofDays(3650);
    private static final Duration LIFETIME = Duration.ofDays(365);

    /** Whether there is a CA, even if some of its files are missing. */
    public boolean isEnabled() {
        return certificates.exists() || certificates.hasAuthorityKey();
    }

    /** The CAs and the administrator's certificate; empty if the nodes don't use TLS. */
    public Optional<TlsFiles> administrator() {
        return isEnabled()
                ? Optional.of(new TlsFiles(
                        certificates.bundleFile(),
                        Optional.of(certificates.certificateFile(ADMINISTRATOR)),
                        Optional.of(certificates.keyFile(ADMINISTRATOR))))
                : Optional.empty();
    }

    void ensureAuthority(Instant now) throws IOException {
        if (!isEnabled()) {
            certificates.create(AUTHORITY_NAME, AUTHORITY_LIFETIME, now);
        }
        refuseIfMissing();
    }

    private void refuseIfMissing() {
        if (!certificates.exists()) {
            throw new CliFailure(
                    ExitCode.ERROR,
                    certificates.bundleFile() + " is missing, but the nodes of this cluster use TLS only: restore it");
        }
    }

    /** Issues or renews the administrator's certificate, if it is missing or due. */
    void ensureAdministratorCertificate(Instant now) throws IOException {
        ensureCertificate(
                ADMINISTRATOR,
                CertificateRequest.client(ADMINISTRATOR, List.of(CertificateRequest.ADMINISTRATORS), LIFETIME),
                now);
    }

    /** The directory with a node's files; issues or renews its certificate if it is missing or due. */
    public Path ensureNodeCertificate(LocalNode node, Instant now) throws IOException {
        refuseIfMissing();
        List<String> ips =
                CertificateRequest.isIp(node.host()) ? List.of(node.host(), "::1") : List.of("127.0.0.1", "::1");
        List<String> names = CertificateRequest.isIp(node.host())
                ? List.of(node.nodeId(), "localhost")
                : List.of(node.nodeId(), node.host(), "localhost");
        ensureCertificate(node.nodeId(), CertificateRequest.node(node.nodeId(), names, ips, LIFETIME), now);
        return certificates.directory(node.nodeId());
    }

    private void ensureCertificate(String name, CertificateRequest request, Instant now) throws IOException {
        Optional<CertificateDirectory.Issued> existing = certificates.issued(name);
        if (existing.isEmpty()) {
            certificates.issue(name, request, true, now);
        } else if (CertificateAuthority.isDue(existing.get().certificate(), now)) {
            certificates.renew(existing.get(), Optional.empty(), now);
        }
    }
}
