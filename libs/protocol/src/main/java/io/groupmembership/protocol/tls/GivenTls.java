package io.groupmembership.protocol.tls;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509TrustManager;

/**
 * TLS 1.3 with certificates that the caller provides, and may replace at any time; {@link ReloadingTls} reads them from
 * files. Without certificates, no handshake succeeds.
 */
public final class GivenTls {
    private final Given given = new Given();

    private static final class Given implements TlsMaterialSource {
        private volatile MaterialVersions latest = new MaterialVersions(material(0, List.of(), Optional.empty()));
        private List<X509Certificate> trusted = List.of();

        synchronized void use(List<X509Certificate> authorities, TlsMaterial.Identity identity) {
            TlsMaterial current = latest.current();
            if (!trusted.equals(authorities) || !current.identity().equals(Optional.of(identity))) {
                latest = latest.replacedBy(material(current.version() + 1, authorities, Optional.of(identity)));
                trusted = List.copyOf(authorities);
            }
        }

        private static TlsMaterial material(
                long version, List<X509Certificate> authorities, Optional<TlsMaterial.Identity> identity) {
            try {
                return new TlsMaterial(version, TlsMaterial.trust(authorities), identity);
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("certificates that were read can be trusted", e);
            }
        }

        @Override
        public TlsMaterial current() {
            return latest.current();
        }

        @Override
        public Optional<TlsMaterial> ofVersion(long version) {
            return latest.ofVersion(version);
        }
    }

    /**
     * Sets the certificates from now on.
     *
     * @param key the key of this side's certificate
     * @param chain this side's certificate, and any intermediate certificates
     * @param authorities the CAs to trust
     */
    public void use(PrivateKey key, List<X509Certificate> chain, List<X509Certificate> authorities) {
        given.use(authorities, new TlsMaterial.Identity(List.copyOf(chain), key));
    }

    /** Uses a certificate that one of the CAs has signed directly. */
    public void use(PrivateKey key, X509Certificate certificate, List<X509Certificate> authorities) {
        use(key, List.of(certificate), authorities);
    }

    /** Decides as a handshake does whether these CAs vouch for a chain. */
    public static X509TrustManager trusting(List<X509Certificate> authorities) throws GeneralSecurityException {
        return TlsMaterial.trust(authorities);
    }

    /**
     * Returns a context for a client that calls servers at addresses that are not in their certificates. It checks the
     * group in the certificate instead.
     *
     * @param peerGroups the accepted groups: organizations (O) of the subject
     */
    public SSLContext toServersOf(Set<String> peerGroups) {
        return ReloadingTls.context(
                new ReloadingKeyManager(given),
                new ReloadingTrustManager(given, peerGroups, ReloadingTrustManager.HostnameCheck.ANY));
    }
}
