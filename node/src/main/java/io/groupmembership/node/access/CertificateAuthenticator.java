package io.groupmembership.node.access;

import io.groupmembership.protocol.tls.DistinguishedName;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.Set;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.security.auth.x500.X500Principal;

/** Reads the caller from a certificate that TLS has verified: CN is the user and each O a group, as in Kubernetes. */
public final class CertificateAuthenticator {
    private CertificateAuthenticator() {}

    /** Refused unless the subject has exactly one CN. */
    public static Authentication caller(X509Certificate certificate) {
        return caller(certificate.getSubjectX500Principal().getName(X500Principal.RFC2253));
    }

    static Authentication caller(String subject) {
        try {
            // Go, and so cert-manager, puts all organizations into one part, but never a name and an organization
            if (new LdapName(subject)
                    .getRdns().stream().anyMatch(part -> part.toAttributes().size() > 1)) {
                return new Authentication.Refused("the certificate's subject has a part with several kinds of values");
            }
        } catch (InvalidNameException e) {
            return new Authentication.Refused("the certificate's subject can't be read");
        }
        DistinguishedName name = DistinguishedName.of(new X500Principal(subject));
        return name.commonName()
                .filter(user -> !user.isBlank())
                .<Authentication>map(user -> new Authentication.Known(new Caller(
                        Caller.CredentialType.CERTIFICATE,
                        user,
                        "",
                        Set.copyOf(name.organizations()),
                        Optional.empty())))
                .orElseGet(() -> new Authentication.Refused("the certificate needs exactly one common name (CN)"));
    }
}
