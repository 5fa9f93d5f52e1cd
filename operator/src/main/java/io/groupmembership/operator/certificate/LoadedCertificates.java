package io.groupmembership.operator.certificate;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The certificates of the nodes and the operator, as they were read from two Secrets.
 *
 * @param bundle the CAs in the nodes' Secret; empty if they are unreadable
 * @param credentials the credentials of the operator; present if they can be read, even if there is a fault
 * @param leaves the certificates themselves, by the name of their Secret
 * @param fault the first one in the user's Secrets, with the field and the Secret; it contains nothing secret
 */
record LoadedCertificates(
        List<X509Certificate> bundle,
        Optional<ClusterCertificates.Credentials> credentials,
        Map<String, X509Certificate> leaves,
        Optional<String> fault) {
    boolean isUsable() {
        return credentials.isPresent() && fault.isEmpty();
    }
}
