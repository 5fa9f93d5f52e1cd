package io.groupmembership.node.tls;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.tls.DistinguishedName;
import io.groupmembership.protocol.tls.PeerGroups;
import java.net.InetAddress;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.X509TrustManager;

/**
 * Predicts whether the other nodes accept a certificate of this node, both as that of a server and as that of a client.
 * Open connections hide a refusal until a node restarts.
 *
 * @param trust has this node's CAs, which are assumed to be those of the others too
 * @param host where the others call this node; it is not checked if it is empty
 */
record PeerAcceptance(X509TrustManager trust, Optional<String> host) {
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final String ANY_USAGE = "2.5.29.37.0";
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    /** TLS 1.3 passes this to a trust manager as the type of the key exchange. */
    private static final String AUTH_TYPE = "UNKNOWN";

    /** Returns why they would refuse the chain, as a phrase that follows "it". */
    Optional<String> refusalReason(List<X509Certificate> chain, Instant now) {
        X509Certificate leaf = chain.getFirst();
        if (now.isAfter(leaf.getNotAfter().toInstant())) {
            return Optional.of("expired at " + leaf.getNotAfter().toInstant());
        }
        if (now.isBefore(leaf.getNotBefore().toInstant())) {
            return Optional.of("is not valid before " + leaf.getNotBefore().toInstant());
        }
        if (!DistinguishedName.ofSubject(leaf).organizations().contains(PeerGroups.NODES)) {
            return Optional.of("lacks the organization (O) " + PeerGroups.NODES);
        }
        try {
            if (!allows(leaf, SERVER_AUTH) || !allows(leaf, CLIENT_AUTH)) {
                return Optional.of("lacks the usage " + (allows(leaf, SERVER_AUTH) ? "clientAuth" : "serverAuth"));
            }
            if (host.isPresent() && !names(leaf, host.get())) {
                return Optional.of("lacks the host " + host.get());
            }
            trust.checkServerTrusted(chain.toArray(X509Certificate[]::new), AUTH_TYPE);
            trust.checkClientTrusted(chain.toArray(X509Certificate[]::new), AUTH_TYPE);
            return Optional.empty();
        } catch (CertificateException e) {
            return Optional.of("does not pass verification with the CAs in ca.crt (" + lastPart(e) + ")");
        }
    }

    /** The JDK's messages begin with the names of its classes. */
    private static String lastPart(Exception failure) {
        return List.of(String.valueOf(failure.getMessage()).split(": ", -1)).getLast();
    }

    private static boolean allows(X509Certificate leaf, String usage) throws CertificateParsingException {
        List<String> usages = leaf.getExtendedKeyUsage();
        return usages == null || usages.contains(usage) || usages.contains(ANY_USAGE);
    }

    /** As in the JDK, the common name counts only for a host name, and only if the certificate has no DNS name. */
    private static boolean names(X509Certificate leaf, String host) throws CertificateParsingException {
        if (HostPort.isAddress(host)) {
            return alternativeNames(leaf, IP_ADDRESS).stream()
                    .filter(HostPort::isAddress)
                    .map(InetAddress::ofLiteral)
                    .anyMatch(InetAddress.ofLiteral(host)::equals);
        }
        List<String> names = alternativeNames(leaf, DNS_NAME);
        return (names.isEmpty() ? DistinguishedName.ofSubject(leaf).commonName().stream() : names.stream())
                .anyMatch(name -> matches(name, host.replaceFirst("\\.$", "")));
    }

    /** A star stands for any characters within one label. */
    private static boolean matches(String name, String host) {
        return host.matches("(?i)\\Q" + name.replace("\\", "/").replace("*", "\\E[^.]*\\Q") + "\\E");
    }

    private static List<String> alternativeNames(X509Certificate leaf, int type) throws CertificateParsingException {
        return Objects.requireNonNullElse(leaf.getSubjectAlternativeNames(), List.<List<?>>of()).stream()
                .filter(entry -> entry.getFirst().equals(type))
                .map(entry -> String.valueOf(entry.get(1)))
                .toList();
    }
}
