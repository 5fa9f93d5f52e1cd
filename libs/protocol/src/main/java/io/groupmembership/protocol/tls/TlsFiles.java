package io.groupmembership.protocol.tls;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The certificate files of one side of a connection, in PEM (RFC 7468).
 *
 * @param ca one or more CAs that may sign the other side's certificate
 * @param certificate this side's certificate chain, its own certificate first; without it this side is anonymous
 * @param key the certificate's private key, not encrypted
 */
public record TlsFiles(Path ca, Optional<Path> certificate, Optional<Path> key) {
    /** @throws IllegalArgumentException if there is a certificate without a key, or a key without a certificate */
    public TlsFiles {
        if (certificate.isPresent() != key.isPresent()) {
            throw new IllegalArgumentException(
                    certificate.isPresent() ? "key: required with a certificate" : "certificate: required with a key");
        }
    }

    /** Checks that the files can be read, without parsing them. */
    public void requireReadable() throws TlsException {
        TlsMaterial.Texts.read(this);
    }

    /** The three files of a Kubernetes Secret of type {@code kubernetes.io/tls}: ca.crt, tls.crt and tls.key. */
    public static TlsFiles in(Path directory) {
        return new TlsFiles(
                directory.resolve("ca.crt"),
                Optional.of(directory.resolve("tls.crt")),
                Optional.of(directory.resolve("tls.key")));
    }
}
