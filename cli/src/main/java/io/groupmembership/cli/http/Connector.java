package io.groupmembership.cli.http;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import io.groupmembership.client.http.Transport;
import io.groupmembership.protocol.HostPort;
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
    /** Without TLS and without credentials. */
    public static final Connector PLAIN = new Connector(Optional.empty(), Optional.empty(), Optional.empty());

    private static final Duration SHORTEST_ATTEMPT = Duration.ofMillis(250);
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(2);

    static {
        // allows us to set Host: by default HttpURLConnection sends the address that it connects to, not the server's
        // name
        System.setProperty("sun.net.http.allowRestrictedHeaders", "true");
    }

    private final Optional<TlsFiles> files;
    private final Optional<String> serverName;
    private final Optional<Supplier<String>> token;
    private final Lookup lookup;
    private @Nullable SSLContext context;

    /** Resolves a name to addresses. */
    @FunctionalInterface
    interface Lookup {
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

    Connector(Optional<TlsFiles> files, Optional<String> serverName, Optional<Supplier<String>> token, Lookup lookup) {
        this.files = files;
        this.serverName = serverName;
        this.token = token;
        this.lookup = lookup;
    }

    /** The base URL of a server given as host and port only: https if there is a CA to trust. */
    public URI url(HostPort place) {
        return URI.create(scheme() + "://" + place);
    }

    public Optional<TlsFiles> files() {
        return files;
    }

    public Optional<String> serverName() {
        return serverName;
    }

    String scheme() {
        return files.isPresent() ? "https" : "http";
    }

    /** Why a connection failed; empty if the server just did not answer. */
    public Optional<ConnectionProblem> problem(URI server, IOException failure) {
        return ConnectionProblem.of(server, files, failure);
    }

    @Override
    public Answer send(URI server, Request request, Duration limit) throws IOException {
        Opened opened = open(server, request, limit);
        try (InputStream body = opened.body()) {
            return new Answer(server, opened.status(), opened.headers(), body.readAllBytes());
        }
    }

    @Override
    public Opened open(URI server, Request request, Duration silenceLimit) throws IOException {
        HttpURLConnection connection = begin(server, request, silenceLimit, silenceLimit);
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
    HttpURLConnection begin(URI server, Request request, Duration connectLimit, Duration readLimit) throws IOException {
        Duration limit = connectLimit.compareTo(CONNECT_LIMIT) < 0 ? connectLimit : CONNECT_LIMIT;
        HttpURLConnection connection;
        try {
            connection = connect(server, request.path(), limit, opened -> prepare(opened, request, readLimit));
        } catch (IOException e) {
            throw new NotSentException(e);
        }
        byte[] body = request.body();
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

    private static void prepare(HttpURLConnection connection, Request request, Duration readLimit) throws IOException {
        connection.setReadTimeout((int) Math.min(readLimit.toMillis(), Integer.MAX_VALUE));
        connection.setRequestMethod(request.method());
        connection.setRequestProperty("Accept", "*/*");
        request.allHeaders().forEach(connection::setRequestProperty);
        byte[] body = request.body();
        if (body != null) {
            connection.setDoOutput(true);
            connection.setFixedLengthStreamingMode(body.length);
        }
    }

    /** Opens a connection, but sends nothing. */
    public HttpURLConnection open(URI server, String path) throws IOException {
        return open(server, serverName, path);
    }

    private HttpURLConnection open(URI at, Optional<String> name, String path) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(at + path).toURL().openConnection(Proxy.NO_PROXY);
        if (connection instanceof HttpsURLConnection https) {
            https.setSSLSocketFactory(new LimitedSockets(context().getSocketFactory(), name, ReloadingTls.PROTOCOL));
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
     * by itself tries only the first.
     *
     * @param limit shared by the addresses
     */
    public HttpURLConnection connect(URI server, String path, Duration limit, Preparation preparation)
            throws IOException {
        HostPort place = place(server);
        InetAddress[] addresses = lookup.addressesOf(place.host());
        int millis = (int) Math.max(SHORTEST_ATTEMPT.toMillis(), limit.toMillis() / addresses.length);
        IOException failure = new UnknownHostException(place.host());
        for (InetAddress address : addresses) {
            HttpURLConnection connection =
                    addresses.length == 1 ? open(server, path) : openAt(address, server, place, path);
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

    private HttpURLConnection openAt(InetAddress address, URI server, HostPort place, String path) throws IOException {
        HostPort at = new HostPort(address.getHostAddress(), place.port());
        HttpURLConnection connection = open(
                URI.create(server.getScheme() + "://" + at + server.getRawPath()),
                serverName.or(() -> Optional.of(place.host())),
                path);
        connection.setRequestProperty("Host", place.toString());
        return connection;
    }

    /** A connected socket; if the server's URL says https, the handshake is done. */
    public Socket socket(URI server, Duration connectLimit, Duration readLimit) throws IOException {
        HostPort place = place(server);
        Socket socket = connected(place, connectLimit);
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) readLimit.toMillis());
            if (!isTls(server)) {
                return socket;
            }
            SSLSocket tls = (SSLSocket) context()
                    .getSocketFactory()
                    .createSocket(socket, serverName.orElse(place.host()), place.port(), true);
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

    private Socket connected(HostPort place, Duration limit) throws IOException {
        IOException failure = new UnknownHostException(place.host());
        for (InetAddress address : lookup.addressesOf(place.host())) {
            Socket socket = new Socket(Proxy.NO_PROXY);
            try {
                socket.connect(new InetSocketAddress(address, place.port()), (int) limit.toMillis());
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
    private static HostPort place(URI server) {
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
