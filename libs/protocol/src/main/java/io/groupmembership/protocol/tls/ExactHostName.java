package io.groupmembership.protocol.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Recognizes a certificate that lists a host name literally, which the JDK's check of the name always accepts. That
 * check first parses all public CAs of the runtime, for its rules about wildcards: a tenth of an agent's start.
 */
final class ExactHostName {
    private static final int DNS_NAME = 2;

    /** A valid name whose last label begins with a letter, so that it is not an address. */
    private static final Pattern NAME =
            Pattern.compile("([a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?\\.){0,8}[a-z]([-a-z0-9]{0,61}[a-z0-9])?");

    private ExactHostName() {}

    static boolean isIn(X509Certificate certificate, String host) throws CertificateParsingException {
        Collection<List<?>> names = certificate.getSubjectAlternativeNames();
        return names != null
                && names.contains(List.of(DNS_NAME, host))
                && NAME.matcher(host).matches();
    }
}
