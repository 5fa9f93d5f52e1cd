package io.groupmembership.certificates;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x509.KeyPurposeId;

/** The purpose of a certificate (extended key usage). */
public enum CertificateUsage {
    /** Identifies a server to its clients. */
    SERVER("1.3.6.1.5.5.7.3.1"),

    /** Identifies a client to its servers. */
    CLIENT("1.3.6.1.5.5.7.3.2");

    private final String id;

    /** @param id the object identifier in RFC 5280, section 4.2.1.12 */
    CertificateUsage(String id) {
        this.id = id;
    }

    /** A certificate that lists no usages allows all. */
    public boolean isAllowedBy(X509Certificate certificate) throws CertificateParsingException {
        List<String> listed = certificate.getExtendedKeyUsage();
        return listed == null || listed.contains(id) || listed.contains(KeyPurposeId.anyExtendedKeyUsage.getId());
    }

    KeyPurposeId purpose() {
        return KeyPurposeId.getInstance(new ASN1ObjectIdentifier(id));
    }

    /** The usage with this object identifier, if it is one of these. */
    static Optional<CertificateUsage> ofId(String id) {
        return Arrays.stream(values()).filter(usage -> usage.id.equals(id)).findFirst();
    }
}
