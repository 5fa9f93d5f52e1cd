package io.groupmembership.cli.http;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.NodeAddresses;
import io.groupmembership.client.http.Request;
import io.groupmembership.client.http.Transport;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.ServerUrls;
import io.groupmembership.protocol.tls.ReloadingTls;
import io.groupmembership.protocol.tls.TlsException;
import io.groupmembership.protocol.tls.TlsFiles;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * Opens connections to servers, with the CAs to trust and this caller's credentials. Uses only TLS 1.3, and accepts
 * only certificates that name the host. Reloads the files when they have changed.
 *
 * <p>The client library's own transport uses java.net.http, which takes longer to start than most commands to run, and
 * can neither expect another name in a certificate nor call a host with an underscore. Thread-safe.
 */
public final class Connector implements Transport {
    /** Connects without TLS and without credentials. */
    public static final Connector PLAIN = new Connector(Optional.empty(), Optional.empty(), Optional.empty());

    private static final Duration MIN_ATTEMPT_TIMEOUT = Duration.ofMillis(250);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    static {
        // allows us to set Host: by default HttpURLConnection sends the address that it connects to, not the server's
        // name
        System.setProperty("sun.net.http.allowRestrictedHeaders", "true");
    }

    private final Optional<TlsFiles> files;
    private final Optional<String> serverName;
    private final Optional<Supplier<String>> token;
    private final boolean allowsPlainToken;
    private final HostResolver lookup;
    private @Nullable SSLContext context;

    /** Resolves a name to addresses. */
    @FunctionalInterface
    interface HostResolver {
        InetAddress[] addressesOf(String host) throws UnknownHostException;
    }

    /**
     * @param files the CAs to trust and the certificate to present; without them, TLS servers can't be called
     * @param serverName the name that certificates must have, if it is not the host of the server's URL
     * @param token read for each request, and sent as a bearer token
     */
    public Connector(Optional<TlsFiles> files, Optional<String> serverName, Optional<Supplier<String>> token) {
        this(files, serverName, token, InetAddress::getAllByName);
    }

    Connector(
            Optional<TlsFiles> files,
            Optional<String> serverName,
            Optional<Supplier<String>> token,
            HostResolver lookup) {
        this(files, serverName, token, false, lookup);
    }

    private Connector(
            Optional<TlsFiles> files,
            Optional<String> serverName,
            Optional<Supplier<String>> token,
            boolean allowsPlainToken,
            HostResolver lookup) {
        this.allowsPlainToken = allowsPlainToken;
        this.files = files;
        this.serverName = serverName;
        this.token = token;
        this.lookup = lookup;
    }

    /** Returns a copy for a cluster whose address the user has written with {@code http://}. */
    Connector allowingPlainToken() {
        return new Connector(files, serverName, token, true, lookup);
    }

    /** Whether a token must not go to a server without TLS, unless the URL says so. */
    boolean protectsToken() {
        return token.isPresent() && !allowsPlainToken;
    }

    /**
     * The base URL of a server given as host and port only: https if there is a CA to trust. Fails if a token would leave
     * this machine unencrypted.
     */
    public URI url(HostPort hostPort) {
        if (files.isEmpty() && protectsToken() && !hostPort.isLoopback()) {
            throw new CliFailure(ExitCode.USAGE, ServerUrls.TOKEN_NEEDS_CA);
        }
        return URI.create((files.isPresent() ? "https://" : "http://") + hostPort);
    }

    public Optional<TlsFiles> files() {
        return files;
    }

    public Optional<String> serverName() {
        return serverName;
    }

    /** Why a connection failed; empty if the server just did not answer. */
    public Optional<ConnectionProblem> problem(URI server, IOException failure) {
        return ConnectionProblem.of(server, files, failure);
    }

    @Override
    public Answer send(URI server, Request request, Duration timeout) throws IOException {
        Opened opened = open(server, request, timeout);
        try (InputStream body = opened.body()) {
            return new Answer(server, opened.status(), opened.headers(), body.readAllBytes());
        }
    }

    @Override
    public Opened open(URI server, Request request, Duration silenceTimeout) throws IOException {
        HttpURLConnection connection = begin(server, request, silenceTimeout, silenceTimeout);
        try {
            int status = connection.getResponseCode();
            InputStream body = status >= 400 ? connection.getErrorStream() : connection.getInputStream();
            return new Opened(
                    status,
                    connection.getHeaderFields(),
                    new FilterInputStream(body == null ? InputStream.nullInputStream() : body) {
                        @Override
                        public void close() {
                            connection.disconnect();
                        }
                    });
        } catch (IOException e) {
            connection.disconnect();
            throw e;
        }
    }

    /** Connects and sends the request, without waiting for the response. */
    public HttpURLConnection begin(URI server, Request request, Duration connectTimeout, Duration readTimeout)
            throws IOException {
        Duration timeout = connectTimeout.compareTo(CONNECT_TIMEOUT) < 0 ? connectTimeout : CONNECT_TIMEOUT;
        HttpURLConnection connection;
        try {
            connection = connect(server, request.path(), timeout, opened -> prepare(opened, request, readTimeout));
        } catch (IOException e) {
            throw new NotSentException(e);
        }
        byte[] body = body(request);
        try {
            if (body != null) {
                connection.getOutputStream().write(body);
            }
            return connection;
        } catch (IOException e) {
            connection.disconnect();
            throw e;
        }
    }

    private static void prepare(HttpURLConnection connection, Request request, Duration readTimeout)
            throws IOException {
        connection.setReadTimeout((int) Math.min(readTimeout.toMillis(), Integer.MAX_VALUE));
        connection.setRequestMethod(request.method());
        connection.setRequestProperty("Accept", "*/*");
        request.allHeaders().forEach(connection::setRequestProperty);
        byte[] body = body(request);
        if (body != null) {
            connection.setDoOutput(true);
            connection.setFixedLengthStreamingMode(body.length);
        }
    }

    /**
     * Gives every write a body. If a connection breaks, HttpURLConnection silently repeats a request that has none,
     * which would hide that the first attempt may have taken effect.
     */
    private static byte @Nullable [] body(Request request) {
        return request.body() == null && request.idempotencyKey().isPresent() ? new byte[0] : request.body();
    }

    /** Opens a connection, but sends nothing. */
    public HttpURLConnection open(URI server, String path) throws IOException {
        return open(server, serverName, path);
    }

    private HttpURLConnection open(URI at, Optional<String> name, String path) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(at + path).toURL().openConnection(Proxy.NO_PROXY);
        if (connection instanceof HttpsURLConnection https) {
            https.setSSLSocketFactory(new TlsSocketFactory(context().getSocketFactory(), name, ReloadingTls.PROTOCOL));
        }
        connection.setInstanceFollowRedirects(false);
        connection.setUseCaches(false);
        authorization().ifPresent(value -> connection.setRequestProperty("Authorization", value));
        return connection;
    }

    /** Configures a connection before it is opened. */
    @FunctionalInterface
    public interface Preparation {
        void prepare(HttpURLConnection connection) throws IOException;
    }

    /**
     * Connects to a server, but sends nothing yet. If its name has several addresses, all are tried: HttpURLConnection
     * by itself tries only the first. A URL of {@link NodeAddresses} may choose one.
     *
     * @param timeout shared by the addresses
     */
    public HttpURLConnection connect(URI server, String path, Duration timeout, Preparation preparation)
            throws IOException {
        HostPort hostPort = hostPort(server);
        String chosen = server.getFragment();
        InetAddress[] addresses = lookup.addressesOf(chosen == null ? hostPort.host() : chosen);
        int millis = (int) Math.max(MIN_ATTEMPT_TIMEOUT.toMillis(), timeout.toMillis() / addresses.length);
        IOException failure = new UnknownHostException(hostPort.host());
        for (InetAddress address : addresses) {
            HttpURLConnection connection = chosen == null && addresses.length == 1
                    ? open(server, path)
                    : openAt(address, server, hostPort, path);
            connection.setConnectTimeout(millis);
            preparation.prepare(connection);
            try {
                connection.connect();
                return connection;
            } catch (SSLException e) {
                // the server was reached, so don't try other addresses
                throw e;
            } catch (IOException e) {
                failure = e;
            }
        }
        throw failure;
    }

    private HttpURLConnection openAt(InetAddress address, URI server, HostPort hostPort, String path)
            throws IOException {
        HostPort at = new HostPort(address.getHostAddress(), hostPort.port());
        HttpURLConnection connection = open(
                URI.create(server.getScheme() + "://" + at + server.getRawPath()),
                serverName.or(() -> Optional.of(hostPort.host())),
                path);
        connection.setRequestProperty("Host", hostPort.toString());
        return connection;
    }

    /** A connected socket; if the server's URL says https, the handshake is done. */
    public Socket socket(URI server, Duration connectTimeout, Duration readTimeout) throws IOException {
        HostPort hostPort = hostPort(server);
        Socket socket = connected(hostPort, connectTimeout);
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) readTimeout.toMillis());
            if (!isTls(server)) {
                return socket;
            }
            SSLSocket tls = (SSLSocket) context()
                    .getSocketFactory()
                    .createSocket(socket, serverName.orElse(hostPort.host()), hostPort.port(), true);
            SSLParameters parameters = ReloadingTls.limited(tls.getSSLParameters());
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            tls.setSSLParameters(parameters);
            tls.startHandshake();
            return tls;
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    private Socket connected(HostPort hostPort, Duration timeout) throws IOException {
        IOException failure = new UnknownHostException(hostPort.host());
        for (InetAddress address : lookup.addressesOf(hostPort.host())) {
            Socket socket = new Socket(Proxy.NO_PROXY);
            try {
                socket.connect(new InetSocketAddress(address, hostPort.port()), (int) timeout.toMillis());
                return socket;
            } catch (IOException e) {
                socket.close();
                failure = e;
            }
        }
        throw failure;
    }

    /** Whether servers need neither TLS nor credentials, so that any program can call them. */
    public boolean isPlain() {
        return files.isEmpty() && serverName.isEmpty() && token.isEmpty();
    }

    /** The value of the Authorization header. */
    public Optional<String> authorization() {
        return token.map(text -> "Bearer " + text.get());
    }

    public static boolean isTls(URI server) {
        return "https".equals(server.getScheme());
    }

    /** Does not use {@link URI#getHost}, which rejects names with an underscore, such as those of containers. */
    private static HostPort hostPort(URI server) {
        String authority = String.valueOf(server.getRawAuthority());
        boolean hasPort = authority.lastIndexOf(':') > authority.lastIndexOf(']');
        return HostPort.parse(hasPort ? authority : authority + (isTls(server) ? ":443" : ":80"));
    }

    private synchronized SSLContext context() {
        if (context == null) {
            TlsFiles known = files.orElseThrow(
                    () -> new CliFailure(ExitCode.USAGE, "TLS needs a CA to trust: use --ca FILE or GM_CA"));
            try {
                context = ReloadingTls.of(known).sslContext();
            } catch (TlsException e) {
                throw new CliFailure(ExitCode.ERROR, String.valueOf(e.getMessage()));
            }
        }
        return context;
    }
}
