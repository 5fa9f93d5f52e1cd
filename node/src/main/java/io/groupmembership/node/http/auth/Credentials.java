package io.groupmembership.node.http.auth;

import io.groupmembership.node.access.AccessAuthority;
import io.groupmembership.node.access.Authentication;
import io.groupmembership.node.access.Caller;
import io.groupmembership.node.access.CertificateAuthenticator;
import io.groupmembership.protocol.heartbeat.RequestProof;
import io.vertx.core.http.HttpServerRequest;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Reads a request's credentials: the certificate of its connection, which TLS has verified, or else a token. */
final class Credentials {
    private static final String BEARER = "Bearer ";

    private Credentials() {}

    static CompletableFuture<Authentication> authenticate(HttpServerRequest request, AccessAuthority authority) {
        Optional<X509Certificate> certificate = certificate(request.sslSession());
        if (certificate.isPresent()) {
            return CompletableFuture.completedFuture(caller(certificate.get()));
        }
        List<String> headers = request.headers().getAll("Authorization");
        if (headers.isEmpty()) {
            return CompletableFuture.completedFuture(new Authentication.Known(Caller.ANONYMOUS));
        }
        String header = headers.getFirst();
        if (headers.size() > 1 || !header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            return CompletableFuture.completedFuture(
                    new Authentication.Refused("Authorization must be one Bearer token"));
        }
        return authority.authenticate(header.substring(BEARER.length()).strip());
    }

    /** Whether the request relies on a token rather than a certificate, and also carries the proof of a heartbeat key. */
    static boolean hasTokenAndProof(HttpServerRequest request) {
        return certificate(request.sslSession()).isEmpty() && request.headers().contains(RequestProof.HEADER);
    }

    /** Whether the request was authenticated by a token that has expired since. */
    static boolean hasExpiredToken(HttpServerRequest request, Instant now) {
        String header = request.getHeader("Authorization");
        return header != null
                && certificate(request.sslSession()).isEmpty()
                && TokenExpiry.hasExpired(header.substring(BEARER.length()).strip(), now);
    }

    /** Checks the validity again for each request, because a connection may outlive its certificate. */
    private static Authentication caller(X509Certificate certificate) {
        try {
            certificate.checkValidity();
            return CertificateAuthenticator.caller(certificate);
        } catch (CertificateException e) {
            return new Authentication.Refused("the certificate has expired");
        }
    }

    private static Optional<X509Certificate> certificate(@Nullable SSLSession session) {
        if (session == null) {
            return Optional.empty();
        }
        try {
            return session.getPeerCertificates()[0] instanceof X509Certificate certificate
                    ? Optional.of(certificate)
                    : Optional.empty();
        } catch (SSLPeerUnverifiedException e) {
            return Optional.empty();
        }
    }
}
