package io.groupmembership.operator.certificate;

import io.groupmembership.certificates.CertificateAuthority;
import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.certificates.CertificateUsage;
import io.groupmembership.certificates.KeyedCertificate;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Issues the CA and the certificates of one subject. */
record CertificateIssuer(CertificateSpec spec) {
    KeyedCertificate issueCa(Instant now) {
        return CertificateAuthority.create(spec.subject().name() + "-ca", spec.authorityLifetime(), now)
                .keyed();
    }

    KeyedCertificate issueCertificate(KeyedCertificate authority, Instant now) {
        CertificateSpec.Subject subject = spec.subject();
        Set<CertificateUsage> usages = EnumSet.noneOf(CertificateUsage.class);
        if (!subject.dnsNames().isEmpty()) {
            usages.add(CertificateUsage.SERVER);
        }
        if (subject.client()) {
            usages.add(CertificateUsage.CLIENT);
        }
        CertificateRequest request = new CertificateRequest(
                subject.name(),
                List.of(subject.organization()),
                subject.hosts().stream()
                        .filter(host -> !CertificateRequest.isIp(host))
                        .toList(),
                subject.hosts().stream().filter(CertificateRequest::isIp).toList(),
                usages,
                spec.times().lifetime());
        return new CertificateAuthority(authority).issue(request, now);
    }
}
