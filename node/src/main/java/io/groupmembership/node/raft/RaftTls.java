package io.groupmembership.node.raft;

import io.groupmembership.node.tls.CipherSuites;
import io.groupmembership.node.tls.NodeCertificates;
import io.groupmembership.protocol.tls.PeerGroups;
import io.groupmembership.protocol.tls.ReloadingTls;
import java.util.Optional;
import java.util.Set;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;

/**
 * The TLS settings of Ratis's connections. Both sides must be nodes, and the certificate must match the host in the
 * peer's address. Administrators may also use Ratis's port for administration.
 */
final class RaftTls {
    private static final Set<String> PEERS = Set.of(PeerGroups.NODES);
    private static final Set<String> ADMINISTRATORS = Set.of(PeerGroups.NODES, PeerGroups.ADMINISTRATORS);

    private RaftTls() {}

    /** Returns the parameters for servers and clients. */
    static Parameters parameters(Optional<NodeCertificates> reloading) {
        Parameters parameters = new Parameters();
        reloading.ifPresent(tls -> {
            GrpcConfigKeys.TLS.setConf(parameters, configuration(tls, PEERS));
            GrpcConfigKeys.Admin.setTlsConf(parameters, configuration(tls, ADMINISTRATORS));
        });
        return parameters;
    }

    private static GrpcTlsConfig configuration(NodeCertificates tls, Set<String> groups) {
        GrpcTlsConfig.Builder builder = GrpcTlsConfig.newBuilder();
        builder.setName("gm");
        builder.setKeyManager(tls.keyManager());
        builder.setTrustManager(tls.trustManager(groups));
        builder.setMutualTls(true);
        // not OpenSSL: it reads the key only once, not at each handshake
        builder.setSslProvider(SslProvider.JDK);
        builder.setProtocols(ReloadingTls.PROTOCOL);
        builder.setCipherSuites(CipherSuites.ofServer(tls.sslContext()));
        return builder.build();
    }
}
