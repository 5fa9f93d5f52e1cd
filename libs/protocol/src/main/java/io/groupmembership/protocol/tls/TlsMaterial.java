package io.groupmembership.protocol.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The certificate and the trusted CAs of one side of a connection.
 *
 * @param version grows with each change, so that a handshake uses the key that belongs to the certificate it presented
 */
public record TlsMaterial(long version, X509ExtendedTrustManager trust, Optional<Identity> identity) {
    /** The content of the files, compared to find changes. */
    record Texts(String ca, Optional<String> certificate, Optional<String> key) {
        static Texts read(TlsFiles files) throws TlsException {
            Optional<String> certificate = Optional.empty();
            Optional<String> key = Optional.empty();
            if (files.certificate().isPresent() && files.key().isPresent()) {
                certificate = Optional.of(readFile(files.certificate().get()));
                key = Optional.of(readFile(files.key().get()));
            }
            return new Texts(readFile(files.ca()), certificate, key);
        }

        @Override
        public String toString() {
            return "Texts[...]";
        }
    }

    /** This side's certificate and key. */
    public record Identity(List<X509Certificate> chain, PrivateKey key) {
        public X509Certificate certificate() {
            return chain.get(0);
        }

        @Override
        public String toString() {
            return "Identity[" + certificate().getSubjectX500Principal() + "]";
        }
    }

    static TlsMaterial of(long version, TlsFiles files, Texts texts) throws TlsException {
        Optional<Identity> identity = Optional.empty();
        if (texts.certificate().isPresent() && texts.key().isPresent()) {
            identity = Optional.of(
                    identity(files, texts.certificate().get(), texts.key().get()));
        }
        return new TlsMaterial(version, trust(files.ca(), texts.ca()), identity);
    }

    private static X509ExtendedTrustManager trust(Path file, String text) throws TlsException {
        try {
            return trust(Pem.certificates(text));
        } catch (GeneralSecurityException e) {
            throw new TlsException(file + ": " + e.getMessage(), e);
        }
    }

    /** Trusts certificates signed by these CAs. */
    static X509ExtendedTrustManager trust(List<X509Certificate> authorities) throws GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        try {
            store.load(null, null);
        } catch (IOException e) {
            throw new IllegalStateException("nothing is read", e);
        }
        for (X509Certificate certificate : authorities) {
            store.setCertificateEntry("ca-" + store.size(), certificate);
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        for (TrustManager manager : factory.getTrustManagers()) {
            if (manager instanceof X509ExtendedTrustManager trust) {
                return trust;
            }
        }
        throw new IllegalStateException("every JDK has one");
    }

    private static Identity identity(TlsFiles files, String certificate, String key) throws TlsException {
        Path certificateFile = files.certificate().orElseThrow();
        Path keyFile = files.key().orElseThrow();
        List<X509Certificate> chain;
        try {
            chain = Pem.certificates(certificate);
        } catch (GeneralSecurityException e) {
            throw new TlsException(certificateFile + ": " + e.getMessage(), e);
        }
        try {
            PrivateKey privateKey = Pem.key(key, chain.get(0).getPublicKey().getAlgorithm());
            if (!Pem.isKeyOf(chain.get(0), privateKey)) {
                throw new TlsException(keyFile + ": is not the key of " + certificateFile);
            }
            return new Identity(chain, privateKey);
        } catch (GeneralSecurityException e) {
            throw new TlsException(keyFile + ": " + e.getMessage(), e);
        }
    }

    private static String readFile(Path file) throws TlsException {
        try {
            return SmallFile.readPem(file);
        } catch (IOException e) {
            throw new TlsException(file + ": " + UnreadableFile.reason(e), e);
        }
    }
}
