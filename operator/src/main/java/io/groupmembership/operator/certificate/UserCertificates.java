package io.groupmembership.operator.certificate;

import io.fabric8.kubernetes.api.model.Secret;
import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.certificates.CertificateUsage;
import io.groupmembership.operator.certificate.ClusterCertificates.Credentials;
import io.groupmembership.protocol.tls.DistinguishedName;
import io.groupmembership.protocol.tls.GivenTls;
import io.groupmembership.protocol.tls.Pem;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The certificates that the user or an issuer such as cert-manager keeps in two Secrets. They are read as the nodes
 * read them, and checked for all that would keep the nodes, their members and the operator from trusting each other.
 */
final class UserCertificates {
    private UserCertificates() {}

    /** A Secret, and the field of {@code spec.security} that names it. */
    record NamedSecret(String field, String name, Optional<Secret> secret) {}

    /**
     * @param hosts the names at which nodes are called
     * @param identifiesCallers whether the nodes need a user name for the operator
     */
    static LoadedCertificates read(
            NamedSecret nodes, NamedSecret operator, List<String> hosts, boolean identifiesCallers, Instant now) {
        List<X509Certificate> bundle = List.of();
        Optional<Credentials> credentials = Optional.empty();
        Map<String, X509Certificate> leaves = new HashMap<>();
        try {
            bundle = certificates(nodes, "ca.crt");
            Credentials own = credentials(operator, bundle);
            credentials = Optional.of(own);
            Credentials served = credentials(nodes, bundle);
            leaves.put(nodes.name(), served.chain().getFirst());
            leaves.put(operator.name(), own.chain().getFirst());
            check(nodes, served, CertificateRequest.NODES, Set.of(CertificateUsage.values()), now);
            checkHosts(nodes, served.chain().getFirst(), hosts);
            check(operator, own, CertificateRequest.ADMINISTRATORS, Set.of(CertificateUsage.CLIENT), now);
            if (identifiesCallers
                    && DistinguishedName.ofSubject(own.chain().getFirst())
                            .commonName()
                            .isEmpty()) {
                throw new InvalidSecretException(operator, "tls.crt needs exactly one common name (CN)");
            }
            return new LoadedCertificates(bundle, credentials, leaves, Optional.empty());
        } catch (InvalidSecretException fault) {
            return new LoadedCertificates(bundle, credentials, leaves, Optional.ofNullable(fault.getMessage()));
        }
    }

    private static List<X509Certificate> certificates(NamedSecret named, String file) throws InvalidSecretException {
        try {
            return Pem.certificates(text(named, file));
        } catch (GeneralSecurityException e) {
            throw new InvalidSecretException(named, file + " " + e.getMessage());
        }
    }

    private static Credentials credentials(NamedSecret named, List<X509Certificate> bundle)
            throws InvalidSecretException {
        List<X509Certificate> chain = certificates(named, "tls.crt");
        try {
            PrivateKey key = Pem.key(
                    text(named, "tls.key"), chain.getFirst().getPublicKey().getAlgorithm());
            if (!Pem.isKeyOf(chain.getFirst(), key)) {
                throw new InvalidSecretException(named, "tls.key is not the key of the first certificate in tls.crt");
            }
            return new Credentials(key, chain, bundle);
        } catch (GeneralSecurityException e) {
            throw new InvalidSecretException(named, "tls.key " + e.getMessage());
        }
    }

    private static String text(NamedSecret named, String file) throws InvalidSecretException, GeneralSecurityException {
        String text = CertificateSecretCodec.text(
                named.secret().orElseThrow(() -> new InvalidSecretException(named, "it does not exist")), file);
        if (text.isEmpty()) {
            throw new InvalidSecretException(named, file + " is missing or empty");
        }
        return text;
    }

    private static void check(
            NamedSecret named, Credentials credentials, String group, Set<CertificateUsage> usages, Instant now)
            throws InvalidSecretException {
        X509Certificate leaf = credentials.chain().getFirst();
        if (now.isAfter(leaf.getNotAfter().toInstant())) {
            throw new InvalidSecretException(
                    named, "tls.crt expired at " + leaf.getNotAfter().toInstant());
        }
        if (now.isBefore(leaf.getNotBefore().toInstant())) {
            throw new InvalidSecretException(
                    named, "tls.crt is not valid before " + leaf.getNotBefore().toInstant());
        }
        if (!DistinguishedName.ofSubject(leaf).organizations().contains(group)) {
            throw new InvalidSecretException(named, "tls.crt lacks the organization (O) " + group);
        }
        try {
            for (CertificateUsage usage : CertificateUsage.values()) {
                if (usages.contains(usage) && !usage.isAllowedBy(leaf)) {
                    throw new InvalidSecretException(
                            named, "tls.crt lacks the usage " + usage.name().toLowerCase(Locale.ROOT) + " auth");
                }
            }
            GivenTls.trusting(credentials.bundle())
                    .checkClientTrusted(credentials.chain().toArray(X509Certificate[]::new), "UNKNOWN");
        } catch (GeneralSecurityException e) {
            throw new InvalidSecretException(
                    named,
                    "the CAs in the nodes' ca.crt do not accept tls.crt: use one CA for both Secrets, and put"
                            + " intermediate certificates into tls.crt (" + e.getMessage() + ")");
        }
    }

    private static void checkHosts(NamedSecret named, X509Certificate leaf, List<String> hosts)
            throws InvalidSecretException {
        Set<String> names = ServingCertificate.hosts(leaf).stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
        for (String host : hosts) {
            if (!names.contains(host) && !names.contains("*" + host.substring(host.indexOf('.')))) {
                throw new InvalidSecretException(named, "tls.crt lacks the name " + host);
            }
        }
    }

    private static final class InvalidSecretException extends Exception {
        InvalidSecretException(NamedSecret named, String what) {
            super("Secret " + named.name() + " (spec.security." + named.field() + "): " + what);
        }
    }
}
