package io.groupmembership.node.tls;

import io.groupmembership.protocol.tls.TlsMaterialSource;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** Tells which open connections must end because their CA has left ca.crt. Not thread-safe. */
public final class DroppedAuthorities {

    /** TLS 1.3 passes this to a trust manager as the type of the key exchange. */
    private static final String AUTH_TYPE = "UNKNOWN";

    private final TlsMaterialSource authorities;
    private long version;
    private boolean hadChanged;

    DroppedAuthorities(TlsMaterialSource authorities) {
        this.authorities = authorities;
        this.version = authorities.current().version();
    }

    /**
     * Returns the test for connections that must end, if the CAs have changed since the last call but one. The second
     * round finds those whose handshakes were under way during the first. The test is thread-safe.
     */
    public Optional<Predicate<SSLSession>> check() {
        long now = authorities.current().version();
        boolean isDue = now != version || hadChanged;
        hadChanged = now != version;
        version = now;
        Map<List<Certificate>, Boolean> checked = new ConcurrentHashMap<>();
        return isDue ? Optional.of(session -> isUntrusted(session, checked)) : Optional.empty();
    }

    private boolean isUntrusted(SSLSession session, Map<List<Certificate>, Boolean> checked) {
        try {
            return !checked.computeIfAbsent(List.of(session.getPeerCertificates()), this::isTrusted);
        } catch (SSLPeerUnverifiedException _) {
            return false;
        }
    }

    /** Each peer of a node has a certificate for clients: the other nodes use theirs for both sides. */
    private boolean isTrusted(List<Certificate> chain) {
        try {
            authorities
                    .current()
                    .trust()
                    .checkClientTrusted(
                            chain.stream().map(X509Certificate.class::cast).toArray(X509Certificate[]::new), AUTH_TYPE);
            return true;
        } catch (CertificateException _) {
            return false;
        }
    }
}
