package io.groupmembership.operator.certificate;

import java.time.Duration;

/** Terms with the times that an operator has where nothing is said of them. */
final class DefaultCertificateSpec {
    static final CertificateTimes TIMES =
            new CertificateTimes(Duration.ofDays(90), Duration.ofMinutes(5), Duration.ofMinutes(10));

    private DefaultCertificateSpec() {}

    static CertificateSpec of(CertificateSpec.Subject subject) {
        return CertificateSpec.of(subject, TIMES);
    }

    static CertificateSpec webhook(String namespace) {
        return of(CertificateSpec.webhook(namespace));
    }
}
