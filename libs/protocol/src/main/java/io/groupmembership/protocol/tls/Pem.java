package io.groupmembership.protocol.tls;

import java.io.ByteArrayInputStream;
import java.nio.BufferUnderflowException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the text form of certificates and keys (RFC 7468). */
public final class Pem {
    /** The headers of an encrypted key contain hyphens, so it does not match. */
    private static final Pattern KEY =
            Pattern.compile("-----BEGIN (RSA |EC |)PRIVATE KEY-----([^-]*)-----END \\1PRIVATE KEY-----");

    private static final Pattern CERTIFICATE = Pattern.compile(
            "-----BEGIN (?:X509 |TRUSTED )?CERTIFICATE-----([^-]*)-----END (?:X509 |TRUSTED )?CERTIFICATE-----");

    private Pem() {}

    /**
     * Reads one or more certificates, in order, and ignores other text.
     *
     * @throws GeneralSecurityException if there is none, or one is damaged; with a phrase that follows the file's name
     */
    public static List<X509Certificate> certificates(String text) throws GeneralSecurityException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        List<X509Certificate> certificates = new ArrayList<>();
        Matcher block = CERTIFICATE.matcher(text);
        while (block.find()) {
            try {
                byte[] encoded = Base64.getDecoder().decode(block.group(1).replaceAll("\\s+", ""));
                certificates.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(encoded)));
            } catch (CertificateException | IllegalArgumentException e) {
                throw new CertificateException("has a damaged certificate at line " + lineOf(text, block.start()), e);
            }
        }
        if (certificates.isEmpty()) {
            throw new CertificateException("has no certificate in PEM (ASCII text with BEGIN CERTIFICATE)"
                    + (text.contains("PRIVATE KEY-----") ? ", but a private key" : ""));
        }
        return List.copyOf(certificates);
    }

    private static long lineOf(String text, int at) {
        return text.substring(0, at).chars().filter(c -> c == '\n').count() + 1;
    }

    /**
     * The first private key, in PKCS #8, PKCS #1 (RSA) or SEC 1 (EC).
     *
     * @param algorithm as in the certificate that it belongs to: EC, RSA or another that the JDK has
     * @throws GeneralSecurityException if there is no such key for this algorithm; the message shows no part of the
     *     text
     */
    public static PrivateKey key(String text, String algorithm) throws GeneralSecurityException {
        Matcher block = KEY.matcher(text);
        if (!block.find()) {
            throw new GeneralSecurityException(
                    text.contains("BEGIN ENCRYPTED PRIVATE KEY") || text.contains("Proc-Type: 4,ENCRYPTED")
                            ? "has an encrypted key: decrypt it: openssl pkey -in OLD -out NEW"
                            : "has no private key in PEM (ASCII text with BEGIN PRIVATE KEY, RSA PRIVATE KEY or EC PRIVATE KEY)");
        }
        try {
            byte[] encoded = Base64.getMimeDecoder().decode(block.group(2));
            byte[] pkcs8 = switch (block.group(1)) {
                case "RSA " -> Pkcs8.ofRsa(encoded);
                case "EC " -> Pkcs8.ofEc(encoded);
                default -> encoded;
            };
            return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
        } catch (GeneralSecurityException | IllegalArgumentException | BufferUnderflowException e) {
            // the cause's message could quote the key
            throw new GeneralSecurityException("has no private key of the certificate's algorithm, " + algorithm);
        }
    }

    /** Whether the key belongs to the certificate. */
    public static boolean isKeyOf(X509Certificate certificate, PrivateKey key) throws GeneralSecurityException {
        String algorithm = certificate.getPublicKey().getAlgorithm();
        Signature signature = Signature.getInstance(
                switch (algorithm) {
                    case "EC" -> "SHA256withECDSA";
                    case "RSA" -> "SHA256withRSA";
                    default -> algorithm;
                });
        signature.initSign(key);
        byte[] signed = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        try {
            return signature.verify(signed);
        } catch (SignatureException e) {
            // a key of another size
            return false;
        }
    }
}
