package io.groupmembership.protocol.tls;

import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * TLS 1.3 with certificates from files that may change at any time. Each handshake uses the current content of the
 * files, or the previous content if the current one can't be read or does not fit together. Open connections stay open.
 *
 * <p>Thread-safe, for clients and servers.
 */
public final class ReloadingTls {
    /** The only supported version. */
    public static final String PROTOCOL = "TLSv1.3";

    /** Resumed sessions skip the check of certificates, so their lifetime is short, in case a CA is dropped. */
    private static final int SESSION_SECONDS = 60;

    private final FileMaterialSource live;
    private final X509ExtendedKeyManager keyManager;

    private ReloadingTls(FileMaterialSource live) {
        this.live = live;
        this.keyManager = new ReloadingKeyManager(live);
    }

    /**
     * Reads the files for the first time. Later failures are logged.
     *
     * @throws TlsException if one can't be read, or they do not fit together
     */
    public static ReloadingTls of(TlsFiles files) throws TlsException {
        // not a constant, because agents don't need a logger, and finding one delays their start
        System.Logger log = System.getLogger(ReloadingTls.class.getName());
        return of(
                files,
                e -> log.log(
                        System.Logger.Level.WARNING, "{0}; the previous certificates stay in use", e.getMessage()));
    }

    /**
     * Reads the files a first time.
     *
     * @param onFailure called for later failures, once for each new one, on any thread; must return at once
     * @throws TlsException if one can't be read, or they do not fit together
     */
    public static ReloadingTls of(TlsFiles files, Consumer<TlsException> onFailure) throws TlsException {
        return of(files, onFailure, System::nanoTime);
    }

    static ReloadingTls of(TlsFiles files, Consumer<TlsException> onFailure, LongSupplier nanos) throws TlsException {
        return new ReloadingTls(new FileMaterialSource(files, onFailure, nanos));
    }

    /** Returns a context for clients and servers, which trusts every certificate signed by the CAs. */
    public SSLContext sslContext() {
        return sslContext(Set.of());
    }

    /**
     * Requires the other side to be in a group: the server, or the client if a certificate is required.
     *
     * @param peerGroups the accepted groups: organizations (O) of the subject; any group if this is empty
     */
    public SSLContext sslContext(Set<String> peerGroups) {
        return context(keyManager, trustManager(peerGroups));
    }

    public static SSLContext context(KeyManager keys, TrustManager trust) {
        try {
            SSLContext context = SSLContext.getInstance(PROTOCOL);
            context.init(new KeyManager[] {keys}, new TrustManager[] {trust}, null);
            context.getServerSessionContext().setSessionTimeout(SESSION_SECONDS);
            context.getClientSessionContext().setSessionTimeout(SESSION_SECONDS);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has TLS 1.3", e);
        }
    }

    /** The parameters that restrict a socket or an engine to TLS 1.3. */
    public static SSLParameters limited(SSLParameters parameters) {
        parameters.setProtocols(new String[] {PROTOCOL});
        return parameters;
    }

    /** Returns the key manager, for libraries that create their own context. */
    public X509ExtendedKeyManager keyManager() {
        return keyManager;
    }

    /**
     * Returns a trust manager, for libraries that create their own context.
     *
     * @param peerGroups as in {@link #sslContext(Set)}
     */
    public X509ExtendedTrustManager trustManager(Set<String> peerGroups) {
        return new ReloadingTrustManager(live, peerGroups, ReloadingTrustManager.HostnameCheck.NAMED);
    }

    /** The expiry of this side's current certificate; empty if it has none. Checks the files. */
    public Optional<Instant> expiry() {
        return live.current()
                .identity()
                .map(identity -> identity.certificate().getNotAfter().toInstant());
    }

    /** The time from which this side's current certificate is valid; empty if it has none. Checks the files. */
    public Optional<Instant> start() {
        return live.current()
                .identity()
                .map(identity -> identity.certificate().getNotBefore().toInstant());
    }

    /** Returns the content of the files, for a caller that chooses among their versions. */
    public TlsMaterialSource material() {
        return live;
    }

    /** Why the files could not be loaded at their last check; empty if they could. */
    public Optional<String> currentFailure() {
        return live.currentFailure();
    }

    /** The number of failed attempts to load new files. */
    public long failures() {
        return live.failures();
    }
}
