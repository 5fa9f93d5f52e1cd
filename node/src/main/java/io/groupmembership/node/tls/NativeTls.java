package io.groupmembership.node.tls;

import io.groupmembership.protocol.tls.ReloadingTls;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.internal.tcnative.SSL;
import io.netty.util.ReferenceCountUtil;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509KeyManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uses BoringSSL for agents without a certificate, such as all sidecars. It is faster than the JDK's TLS, most of all
 * on a node that has just started. It can't verify clients with Ed25519 or P-521 keys, so it asks for no certificate,
 * and the JDK serves all other clients. The JDK serves everybody if the node's own key is neither RSA nor EC.
 */
public final class NativeTls {
    private static final Logger LOG = LoggerFactory.getLogger(NativeTls.class);

    private final X509KeyManager keys;

    /** The alias of the current key. It changes when the node's certificate does. */
    private Optional<String> alias = Optional.empty();

    private Optional<SslContext> context = Optional.empty();

    private NativeTls(X509KeyManager keys) {
        this.keys = keys;
        reload();
    }

    /** Returns empty on a platform without the library, or if it can't be loaded from the temporary directory. */
    public static Optional<NativeTls> ifAvailable(NodeCertificates tls) {
        if (!OpenSsl.isAvailable()) {
            LOG.info(
                    "BoringSSL can't be loaded, so agents' connections cost more: {}",
                    OpenSsl.unavailabilityCause().toString());
            return Optional.empty();
        }
        return Optional.of(new NativeTls(tls.keyManager()));
    }

    /** Replaces the JDK's handler. Call this on the connection's loop, before its first bytes. */
    public void replaceHandler(Channel channel) {
        newHandler(channel).ifPresent(handler -> {
            ChannelInboundHandlerAdapter placeholder = new ChannelInboundHandlerAdapter() {
                @Override
                public void userEventTriggered(ChannelHandlerContext unused, Object event) {
                    // the removed handler reports a failed handshake, which must not reach Vert.x
                }
            };
            String name = channel.pipeline().context(SslHandler.class).name();
            channel.pipeline().replace(name, name, placeholder);
            channel.pipeline().replace(name, name, handler);
        });
    }

    private synchronized Optional<SslHandler> newHandler(Channel channel) {
        reload();
        Optional<SslHandler> handler = context.map(current -> current.newHandler(channel.alloc()));
        // as with the JDK, no session is resumed
        handler.ifPresent(one ->
                SSL.setOptions(((ReferenceCountedOpenSslEngine) one.engine()).sslPointer(), SSL.SSL_OP_NO_TICKET));
        return handler;
    }

    private void reload() {
        Optional<String> current = Optional.ofNullable(keys.chooseServerAlias("EC", null, null))
                .or(() -> Optional.ofNullable(keys.chooseServerAlias("RSA", null, null)));
        if (!current.equals(alias)) {
            // open connections have references of their own
            context.ifPresent(ReferenceCountUtil::release);
            alias = current;
            context = current.flatMap(this::contextOf);
        }
    }

    private Optional<SslContext> contextOf(String current) {
        try {
            return Optional.of(
                    SslContextBuilder.forServer(keys.getPrivateKey(current), keys.getCertificateChain(current))
                            .sslProvider(SslProvider.OPENSSL_REFCNT)
                            .protocols(ReloadingTls.PROTOCOL)
                            // never used, but the default would load all CAs of the JDK
                            .trustManager(keys.getCertificateChain(current))
                            .option(OpenSslContextOption.USE_TASKS, false)
                            .build());
        } catch (SSLException | RuntimeException e) {
            LOG.info("BoringSSL can't use this node's certificate, so agents' connections cost more: {}", e.toString());
            return Optional.empty();
        }
    }
}
