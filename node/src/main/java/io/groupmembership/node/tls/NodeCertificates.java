package io.groupmembership.node.tls;

import io.groupmembership.protocol.tls.CertificateLife;
import io.groupmembership.protocol.tls.ReloadingKeyManager;
import io.groupmembership.protocol.tls.ReloadingTls;
import io.groupmembership.protocol.tls.TlsException;
import io.groupmembership.protocol.tls.TlsFiles;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's certificate and its trusted CAs, which are reloaded and checked when their files change. The CAs are
 * reloaded even if the certificate can't be used. Thread-safe.
 */
public final class NodeCertificates {
    private static final Logger LOG = LoggerFactory.getLogger(NodeCertificates.class);

    private final TlsFiles files;
    private final ReloadingTls authorities;
    private final ReloadingTls identity;
    private final CertificateChoice choice;
    private final X509ExtendedKeyManager keys;
    private volatile Optional<String> reloadWarning = Optional.empty();
    private volatile Optional<String> keyWarning = Optional.empty();

    /**
     * Reads the files for the first time.
     *
     * @param host where the other nodes call this one, if that is known
     * @throws TlsException if a file can't be read, or they do not fit together
     */
    public NodeCertificates(TlsFiles files, Optional<String> host, InstantSource clock) throws TlsException {
        this.files = files;
        this.identity = ReloadingTls.of(
                files, e -> LOG.warn("gm.tls-dir: {}; the previous certificates stay in use", e.getMessage()));
        // the other one reads ca.crt too, and reports its failures
        this.authorities = ReloadingTls.of(new TlsFiles(files.ca(), Optional.empty(), Optional.empty()), _ -> {});
        this.choice = new CertificateChoice(
                identity.material(), new PeerAcceptance(identity.trustManager(Set.of()), host), clock);
        this.keys = new ReloadingKeyManager(choice);
    }

    /** Reloads the files if that is due, and brings the warnings up to date. */
    public synchronized void refresh() {
        choice.refresh();
        reloadWarning = identity.currentFailure()
                .map(failure -> "gm.tls-dir can't be reloaded, so the previous certificates stay in use, and this node"
                        + " would not start again: " + failure);
        Optional<String> exposedKey = reloadWarning.isPresent()
                ? Optional.empty()
                : KeyFilePermissions.refusalReason(files.key().orElseThrow())
                        .map(reason -> "this node would not start again, because " + reason);
        if (!exposedKey.equals(keyWarning)) {
            exposedKey.ifPresent(LOG::warn);
        }
        keyWarning = exposedKey;
    }

    /** Returns what is wrong with the files. Each text ends with a colon and what to correct. Does not block. */
    public List<String> warnings() {
        return Stream.of(reloadWarning, choice.warning(), keyWarning)
                .flatMap(Optional::stream)
                .toList();
    }

    public DroppedAuthorities droppedAuthorities() {
        return new DroppedAuthorities(authorities.material());
    }

    public X509ExtendedKeyManager keyManager() {
        return keys;
    }

    /** @param peerGroups the accepted organizations (O) of the other side; any if this is empty */
    public X509ExtendedTrustManager trustManager(Set<String> peerGroups) {
        return authorities.trustManager(peerGroups);
    }

    /** @param peerGroups as in {@link #trustManager} */
    public SSLContext sslContext(Set<String> peerGroups) {
        return ReloadingTls.context(keys, trustManager(peerGroups));
    }

    public SSLContext sslContext() {
        return sslContext(Set.of());
    }

    /** Returns when the certificate in use is valid. */
    public CertificateLife life() {
        X509Certificate certificate = choice.current().identity().orElseThrow().certificate();
        return new CertificateLife(
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    /** Returns the number of failed attempts to load new files. */
    public long failures() {
        return identity.failures();
    }
}
