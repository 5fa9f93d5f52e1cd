package io.groupmembership.protocol.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Trusts certificates signed by the current CAs. If groups are given, the certificate must have one of them. */
final class ReloadingTrustManager extends X509ExtendedTrustManager {
    /** Whether to check that a server's certificate names its address, if the connection asks for that. */
    enum HostnameCheck {
        NAMED,
        ANY
    }

    private final TlsMaterialSource live;
    private final Set<String> groups;
    private final HostnameCheck place;

    /** @param groups the accepted groups; any group if this is empty */
    ReloadingTrustManager(TlsMaterialSource live, Set<String> groups, HostnameCheck place) {
        this.place = place;
        this.live = live;
        this.groups = Set.copyOf(groups);
    }

    private void checkGroup(X509Certificate[] chain) throws CertificateException {
        if (groups.isEmpty()) {
            return;
        }
        DistinguishedName name = DistinguishedName.ofSubject(chain[0]);
        if (!name.isOfAny(groups)) {
            throw new CertificateException("the certificate of " + chain[0].getSubjectX500Principal()
                    + " has none of the allowed groups (O): " + String.join(", ", groups));
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        live.current().trust().checkClientTrusted(chain, authType);
        checkGroup(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        live.current().trust().checkClientTrusted(chain, authType, socket);
        checkGroup(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        live.current().trust().checkClientTrusted(chain, authType, engine);
        checkGroup(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        live.current().trust().checkServerTrusted(chain, authType);
        checkGroup(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        if (place == HostnameCheck.ANY) {
            checkServerTrusted(chain, authType);
            return;
        }
        if (socket instanceof SSLSocket tls && namesPeerExactly(chain[0], tls.getHandshakeSession())) {
            checkAllButName(chain, authType, tls);
        } else {
            live.current().trust().checkServerTrusted(chain, authType, socket);
        }
        checkGroup(chain);
    }

    private static boolean namesPeerExactly(X509Certificate certificate, @Nullable SSLSession session)
            throws CertificateException {
        return session != null
                && session.getPeerHost() != null
                && ExactHostName.isIn(certificate, session.getPeerHost());
    }

    /** Still passes the socket, because the JDK takes the permitted algorithms from it. */
    private void checkAllButName(X509Certificate[] chain, String authType, SSLSocket socket)
            throws CertificateException {
        SSLParameters before = socket.getSSLParameters();
        SSLParameters withoutName = socket.getSSLParameters();
        withoutName.setEndpointIdentificationAlgorithm("");
        socket.setSSLParameters(withoutName);
        try {
            live.current().trust().checkServerTrusted(chain, authType, socket);
        } finally {
            socket.setSSLParameters(before);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        if (place == HostnameCheck.ANY) {
            checkServerTrusted(chain, authType);
            return;
        }
        live.current().trust().checkServerTrusted(chain, authType, engine);
        checkGroup(chain);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return live.current().trust().getAcceptedIssuers();
    }
}
