package io.groupmembership.sidecar.cluster;

import io.groupmembership.protocol.HelloHint;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.SavedText;
import io.groupmembership.protocol.tls.HandshakeFailure;
import io.groupmembership.protocol.tls.ReloadingTls;
import io.groupmembership.protocol.tls.SmallFile;
import io.groupmembership.protocol.tls.TlsException;
import io.groupmembership.protocol.tls.TlsFiles;
import io.groupmembership.protocol.tls.UnreadableFile;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/**
 * Connects to nodes in plain text, or over TLS 1.3 with a certificate that names the host, and identifies this agent to
 * them. Reloads files when they have changed.
 */
public final class NodeTransport {
    /** Plain text, without credentials. */
    public static final NodeTransport PLAIN =
            new NodeTransport(Optional.empty(), Optional.empty(), Optional.empty(), true);

    private final Optional<LazyTlsContext> context;
    private final Optional<Path> authorities;
    private final Optional<Path> tokenFile;
    private final boolean isToNodes;
    private final Optional<String> serverName;
    private final List<HelloHint> hints;

    private NodeTransport(
            Optional<LazyTlsContext> context, Optional<Path> authorities, Optional<Path> tokenFile, boolean isToNodes) {
        this(context, authorities, tokenFile, isToNodes, Optional.empty(), List.of());
    }

    private NodeTransport(
            Optional<LazyTlsContext> context,
            Optional<Path> authorities,
            Optional<Path> tokenFile,
            boolean isToNodes,
            Optional<String> serverName,
            List<HelloHint> hints) {
        this.hints = hints;
        this.serverName = serverName;
        this.isToNodes = isToNodes;
        this.context = context;
        this.authorities = authorities;
        this.tokenFile = tokenFile;
    }

    /**
     * @param files the CAs to trust and the client certificate; empty for plain text
     * @param tokenFile read for each request, and sent as a bearer token
     * @param onFailure is called if changed files are unusable; the previous ones stay in use
     * @throws TlsException if the files are unusable
     */
    public static NodeTransport of(Optional<TlsFiles> files, Optional<Path> tokenFile, Consumer<TlsException> onFailure)
            throws TlsException {
        NodeTransport transport = lazy(files, tokenFile, onFailure);
        transport.setUpTls();
        return transport;
    }

    /**
     * Like {@link #of}, but parses the files only in {@link #setUpTls}, or for the first connection.
     *
     * @throws TlsException if a file can't be read
     */
    public static NodeTransport lazy(
            Optional<TlsFiles> files, Optional<Path> tokenFile, Consumer<TlsException> onFailure) throws TlsException {
        if (files.isEmpty()) {
            return new NodeTransport(Optional.empty(), Optional.empty(), tokenFile, true);
        }
        files.get().requireReadable();
        LazyTlsContext context =
                new LazyTlsContext(() -> ReloadingTls.of(files.get(), onFailure).sslContext());
        NodeTransport transport =
                new NodeTransport(Optional.of(context), Optional.of(files.get().ca()), tokenFile, true);
        return files.get().certificate().isEmpty() ? transport.with(HelloHint.NO_CERTIFICATE) : transport;
    }

    /**
     * Creates a transport for checking an application, which may offer only TLS 1.2, and gets no credentials.
     *
     * @param ca the CAs to trust; those of the Java runtime if this is empty
     */
    public static NodeTransport toApplication(Optional<Path> ca, Consumer<TlsException> onFailure) throws TlsException {
        try {
            SSLContext context = ca.isEmpty()
                    ? SSLContext.getDefault()
                    : ReloadingTls.of(new TlsFiles(ca.get(), Optional.empty(), Optional.empty()), onFailure)
                            .sslContext();
            return new NodeTransport(Optional.of(new LazyTlsContext(() -> context)), ca, Optional.empty(), false);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has TLS", e);
        }
    }

    /** Creates a transport for a pod's probes. Like the kubelet, it does not verify certificates. */
    public static NodeTransport unverified() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {new TrustAllManager()}, null);
            return new NodeTransport(
                    Optional.of(new LazyTlsContext(() -> context)), Optional.empty(), Optional.empty(), false);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has TLS", e);
        }
    }

    /** @param name the name that certificates must have; if empty, the host of the node's URL */
    public NodeTransport withServerName(Optional<String> name) {
        return new NodeTransport(context, authorities, tokenFile, isToNodes, name, hints);
    }

    NodeTransport with(HelloHint hint) {
        return new NodeTransport(
                context,
                authorities,
                tokenFile,
                isToNodes,
                serverName,
                Stream.concat(hints.stream(), Stream.of(hint)).toList());
    }

    /** @throws TlsException if the files are unusable */
    public void setUpTls() throws TlsException {
        if (context.isPresent()) {
            context.get().get();
        }
    }

    boolean usesTls() {
        return context.isPresent();
    }

    /** Returns the connection for writing requests, after the TLS handshake. */
    Socket secured(Socket connected, HostPort node) throws IOException {
        if (context.isEmpty()) {
            return connected;
        }
        SSLSocketFactory sockets;
        try {
            sockets = context.get().get().getSocketFactory();
        } catch (TlsException e) {
            throw new IOException(e.getMessage(), e);
        }
        SSLSocket socket =
                (SSLSocket) sockets.createSocket(connected, serverName.orElse(node.host()), node.port(), true);
        SSLParameters parameters =
                isToNodes ? ReloadingTls.limited(socket.getSSLParameters()) : socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        if (!hints.isEmpty()) {
            parameters.setApplicationProtocols(
                    Stream.concat(Stream.of("http/1.1"), hints.stream().map(HelloHint::protocol))
                            .toArray(String[]::new));
        }
        socket.setSSLParameters(parameters);
        try {
            socket.startHandshake();
        } catch (IOException e) {
            throw explained(e);
        }
        return socket;
    }

    /** Returns the failure with a better explanation, if there is one. */
    IOException explained(IOException e) {
        if (context.isEmpty() || !isToNodes) {
            return e;
        }
        return HandshakeFailure.words(e, authorities)
                .map(words -> new IOException(words, e))
                .orElse(e);
    }

    /** The Authorization header line, from the current content of the file. */
    Optional<String> authorization() throws IOException {
        if (tokenFile.isEmpty()) {
            return Optional.empty();
        }
        Path file = tokenFile.get();
        try {
            return Optional.of(
                    "Authorization: Bearer " + SavedText.token(SmallFile.read(file, SmallFile.MOST_TOKEN_KIB)));
        } catch (IOException e) {
            throw new IOException("the token file " + file + ": " + UnreadableFile.reason(e), e);
        }
    }
}
