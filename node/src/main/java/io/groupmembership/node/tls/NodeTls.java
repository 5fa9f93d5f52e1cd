package io.groupmembership.node.tls;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import io.groupmembership.node.identity.InvalidSetupException;
import io.groupmembership.protocol.tls.PeerGroups;
import io.groupmembership.protocol.tls.ReloadingTls;
import io.groupmembership.protocol.tls.TlsException;
import io.groupmembership.protocol.tls.TlsFiles;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.TrustOptions;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/**
 * This node's certificates, and the rules for client certificates: optional at the clients' port, while the admin port
 * requires one of a node or an administrator. TLS 1.3 only.
 *
 * @param reloading empty if the node uses plain text
 */
public record NodeTls(Optional<NodeCertificates> reloading) {
    /** The configuration of a node without TLS. */
    public static final NodeTls PLAIN = new NodeTls(Optional.empty());

    /** The groups that the admin port serves. */
    static final Set<String> ADMIN_CALLERS = Set.of(PeerGroups.NODES, PeerGroups.ADMINISTRATORS);

    /** Session tickets are off, because a resumed session would be accepted even if its CA is no longer trusted. */
    private static final String TICKETS = "jdk.tls.server.newSessionTicketCount";

    /**
     * Reads the files for the first time.
     *
     * @param directory with ca.crt, tls.crt and tls.key; without it there is no TLS
     * @param host where the other nodes call this one, if that is known
     * @throws InvalidSetupException if they are invalid, or others can read the key
     */
    public static NodeTls of(Optional<Path> directory, Optional<String> host) {
        if (directory.isEmpty()) {
            return PLAIN;
        }
        // the JDK reads this at the first TLS connection
        System.setProperty(TICKETS, "0");
        TlsFiles files = TlsFiles.in(directory.get());
        try {
            NodeCertificates reloading = new NodeCertificates(files, host, InstantSource.system());
            KeyFilePermissions.check(files.key().orElseThrow());
            // fails before any port is open
            var _ = CipherSuites.ofServer(reloading.sslContext());
            return new NodeTls(Optional.of(reloading));
        } catch (TlsException e) {
            throw new InvalidSetupException("gm.tls-dir: " + e.getMessage());
        }
    }

    public boolean isOn() {
        return reloading.isPresent();
    }

    /** Checks the files if a check is due, so that a mismatched set is reported even without connections. */
    public void refresh() {
        reloading.ifPresent(NodeCertificates::refresh);
    }

    /** Returns what is wrong with the certificates and the ciphers. Does not block. */
    public List<String> warnings() {
        return reloading
                .map(certificates -> Stream.concat(certificates.warnings().stream(), CipherSuites.warnings().stream())
                        .toList())
                .orElse(List.of());
    }

    /** Configures the client port, where a certificate is optional and identifies the caller. */
    public void applyForClients(HttpServerOptions options) {
        apply(options, ClientAuth.REQUEST, Set.of());
    }

    /** Configures the admin port, which requires the certificate of a node or an administrator. */
    public void applyForAdministrators(HttpServerOptions options) {
        apply(options, ClientAuth.REQUIRED, ADMIN_CALLERS);
    }

    private void apply(HttpServerOptions options, ClientAuth clientAuth, Set<String> callers) {
        if (reloading.isEmpty()) {
            return;
        }
        NodeCertificates tls = reloading.get();
        CipherSuites.ofServer(tls.sslContext()).forEach(options::addEnabledCipherSuite);
        options.setSsl(true)
                // otherwise each record gets a new buffer
                .setSslEngineOptions(new JdkSSLEngineOptions().setPooledHeapBuffers(true))
                .setEnabledSecureTransportProtocols(Set.of(ReloadingTls.PROTOCOL))
                .setKeyCertOptions(KeyCertOptions.wrap(tls.keyManager()))
                .setTrustOptions(TrustOptions.wrap(tls.trustManager(callers)))
                .setClientAuth(clientAuth);
    }

    /** Configures the client port of a node that does not belong to a cluster yet. */
    public Optional<HttpsConfigurator> bootstrapClientPort() {
        return reloading.map(tls -> new Configurator(tls.sslContext(), false));
    }

    /** Configures the admin port of a node that does not belong to a cluster yet. */
    public Optional<HttpsConfigurator> bootstrapAdminPort() {
        return reloading.map(tls -> new Configurator(tls.sslContext(ADMIN_CALLERS), true));
    }

    private static final class Configurator extends HttpsConfigurator {
        private final boolean requiresClientCertificate;

        private Configurator(SSLContext context, boolean requiresClientCertificate) {
            super(context);
            this.requiresClientCertificate = requiresClientCertificate;
        }

        @Override
        public void configure(HttpsParameters connection) {
            SSLParameters parameters = ReloadingTls.limited(getSSLContext().getDefaultSSLParameters());
            if (requiresClientCertificate) {
                parameters.setNeedClientAuth(true);
            } else {
                parameters.setWantClientAuth(true);
            }
            connection.setSSLParameters(parameters);
        }
    }
}
