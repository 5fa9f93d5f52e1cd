package io.groupmembership.operator.certificate;

import io.groupmembership.certificates.KeyedCertificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The CA that signs, and the previous ones that must still be trusted.
 *
 * @param newest the only one whose key is stored
 * @param previous CAs that may have signed certificates that pods still serve; empty outside a rotation
 * @param trustedSince since when the webhook's configuration is known to trust the newest; empty before that
 */
record CaState(KeyedCertificate newest, List<X509Certificate> previous, Optional<Instant> trustedSince) {
    CaState {
        previous = List.copyOf(previous);
    }

    /** All CAs that must be trusted now. */
    List<X509Certificate> bundle() {
        return Stream.concat(Stream.of(newest.certificate()), previous.stream()).toList();
    }
}
