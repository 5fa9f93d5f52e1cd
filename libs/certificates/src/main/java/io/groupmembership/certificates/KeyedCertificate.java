package io.groupmembership.certificates;

import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;

/** A certificate and its private key. */
public record KeyedCertificate(X509Certificate certificate, PrivateKey key) {
    /**
     * Parses both.
     *
     * @param certificate the first one in the text is used
     * @param key in PKCS #8
     * @throws GeneralSecurityException if one of them is unreadable, or the key belongs to another certificate
     */
    public static KeyedCertificate read(String certificate, String key) throws GeneralSecurityException {
        return of(StrictPem.readCertificates(certificate).getFirst(), StrictPem.readKey(key));
    }

    /** @throws GeneralSecurityException if the key belongs to another certificate */
    public static KeyedCertificate of(X509Certificate certificate, PrivateKey key) throws GeneralSecurityException {
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(key);
        byte[] signed = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        if (!signature.verify(signed)) {
            throw new InvalidKeyException("the key does not belong to the certificate");
        }
        return new KeyedCertificate(certificate, key);
    }

    /** The certificate as text. */
    public String certificatePem() {
        return StrictPem.certificate(certificate);
    }

    /** The key as text, in PKCS #8. */
    public String keyPem() {
        return StrictPem.key(key);
    }

    @Override
    public String toString() {
        return "KeyedCertificate[" + certificate.getSubjectX500Principal() + ", until "
                + certificate.getNotAfter().toInstant() + "]";
    }
}
