package io.groupmembership.certificates;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Writes certificates and keys as text (RFC 7468), and reads back what it has written.
 *
 * <p>Files from users are read by the lenient {@code Pem} of the protocol library instead. Neither can replace the
 * other. This one refuses a bundle that contains a private key, so that the operator rewrites it, and it accepts a
 * certificate under any label.
 */
public final class StrictPem {
    private static final String KEY_BEGIN = "-----BEGIN PRIVATE KEY-----";
    private static final String KEY_END = "-----END PRIVATE KEY-----";
    private static final Base64.Encoder LINES = Base64.getMimeEncoder(64, new byte[] {'\n'});

    private StrictPem() {}

    /** Writes certificates one after the other. */
    public static String certificates(List<X509Certificate> certificates) {
        return certificates.stream().map(StrictPem::certificate).collect(Collectors.joining());
    }

    /** Writes a key in PKCS #8. */
    public static String key(PrivateKey key) {
        return KEY_BEGIN + "\n" + LINES.encodeToString(key.getEncoded()) + "\n" + KEY_END + "\n";
    }

    /** @throws GeneralSecurityException if the text contains anything other than certificates, or none */
    public static List<X509Certificate> readCertificates(String text) throws GeneralSecurityException {
        List<X509Certificate> certificates = CertificateFactory.getInstance("X.509")
                .generateCertificates(new ByteArrayInputStream(text.getBytes(StandardCharsets.US_ASCII)))
                .stream()
                .map(X509Certificate.class::cast)
                .toList();
        if (certificates.isEmpty()) {
            throw new CertificateException("no certificate");
        }
        return certificates;
    }

    /** @throws GeneralSecurityException if the text is not an elliptic curve key in PKCS #8 */
    public static PrivateKey readKey(String text) throws GeneralSecurityException {
        int begin = text.indexOf(KEY_BEGIN);
        int end = text.indexOf(KEY_END);
        if (begin < 0 || end < begin) {
            throw new GeneralSecurityException("no private key");
        }
        try {
            byte[] encoded = Base64.getMimeDecoder().decode(text.substring(begin + KEY_BEGIN.length(), end));
            return KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(encoded));
        } catch (IllegalArgumentException e) {
            throw new GeneralSecurityException("the private key is not valid Base64", e);
        }
    }

    /** Writes one certificate. */
    public static String certificate(X509Certificate certificate) {
        try {
            return "-----BEGIN CERTIFICATE-----\n" + LINES.encodeToString(certificate.getEncoded())
                    + "\n-----END CERTIFICATE-----\n";
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("can't encode a certificate that was parsed or created", e);
        }
    }
}
