package io.groupmembership.operator.certificate;

import io.groupmembership.certificates.CertificateAuthority;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * Whom a certificate is for, how long it is valid, and how long changes take to spread.
 *
 * <p>A certificate is renewed after a third of its life, so more than half of it is left whenever the operator goes
 * down. A CA that is valid for a year is replaced after 121 days. The last certificate that it signed is then valid for
 * 240 days at most, and so expires before the CA.
 *
 * @param subject whom it identifies
 */
record CertificateSpec(Subject subject, Duration authorityLifetime, CertificateTimes times) {
    static final Duration AUTHORITY_LIFETIME = Duration.ofDays(365);

    /**
     * Whom a certificate identifies.
     *
     * @param name its common name, at most 52 characters; the name of its CA adds {@code -ca-} and some digits
     * @param organization a group of the subject, as Kubernetes reads certificates
     * @param dnsNames the host names of a server; empty for a client
     * @param client whether the subject also uses it as a client
     * @param aliases more names and IPv4 addresses of a server. Its own clients work without them, so they can wait
     *     until a new CA is trusted
     */
    record Subject(String name, String organization, List<String> dnsNames, boolean client, List<String> aliases) {
        Subject {
            dnsNames = List.copyOf(dnsNames);
            aliases = List.copyOf(aliases);
        }

        Subject(String name, String organization, List<String> dnsNames, boolean client) {
            this(name, organization, dnsNames, client, List.of());
        }

        /** All names and addresses. */
        List<String> hosts() {
            return Stream.concat(dnsNames.stream(), aliases.stream()).toList();
        }
    }

    /**
     * Returns the subject of the webhook's certificate.
     *
     * @param namespace the namespace of the webhook
     */
    static Subject webhook(String namespace) {
        return new Subject(
                "groupmembership-webhook",
                "groupmembership.io",
                List.of("groupmembership-webhook." + namespace + ".svc"),
                false);
    }

    static CertificateSpec of(Subject subject, CertificateTimes times) {
        return new CertificateSpec(subject, AUTHORITY_LIFETIME, times);
    }

    Instant issuedAt(X509Certificate certificate) {
        return certificate.getNotBefore().toInstant().plus(CertificateAuthority.BACKDATED);
    }

    /** When to renew the certificate: after a third of its life. */
    Instant renewalOf(X509Certificate certificate) {
        Instant issued = issuedAt(certificate);
        Duration lifetime = Duration.between(issued, certificate.getNotAfter().toInstant());
        return issued.plus(lifetime.dividedBy(3));
    }
}
