package io.groupmembership.operator.certificate;

import io.groupmembership.certificates.KeyedCertificate;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A certificate with its key, and the CA bundle that is stored next to it.
 *
 * @param bundle the CAs to trust
 */
record ServingCertificate(KeyedCertificate certificate, List<X509Certificate> bundle) {
    ServingCertificate {
        bundle = List.copyOf(bundle);
    }

    boolean isIssuedBy(X509Certificate authority) {
        try {
            certificate.certificate().verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** Whether clients that trust these CAs accept the certificate now, for all names of its subject. */
    boolean isAccepted(List<X509Certificate> trusted, CertificateSpec.Subject subject, Instant now) {
        X509Certificate leaf = certificate.certificate();
        return isValid(leaf, now)
                && hosts(leaf).containsAll(subject.dnsNames())
                && trusted.stream().anyMatch(authority -> isValid(authority, now) && isIssuedBy(authority));
    }

    private static boolean isValid(X509Certificate certificate, Instant now) {
        return !now.isBefore(certificate.getNotBefore().toInstant())
                && now.isBefore(certificate.getNotAfter().toInstant());
    }

    /** Whether the certificate has all names and aliases of its subject, and no others. */
    boolean hasHostsOf(CertificateSpec.Subject subject) {
        return hosts(certificate.certificate()).equals(Set.copyOf(subject.hosts()));
    }

    static Set<String> hosts(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? Set.of()
                    : names.stream().map(name -> String.valueOf(name.get(1))).collect(Collectors.toSet());
        } catch (CertificateParsingException e) {
            return Set.of();
        }
    }
}
