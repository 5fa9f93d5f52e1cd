package io.groupmembership.client.http;

import io.groupmembership.protocol.tls.HandshakeFailure;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;

/** Sends requests with the JDK's {@link HttpClient}, which has the CAs to trust and the client certificate. */
public final class HttpClientTransport implements Transport {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    private static final int MAX_CAUSE_DEPTH = 10;

    private final HttpClient http;
    private final Supplier<Optional<String>> token;
    private final int maxBytes;
    private final Map<String, HttpClient> clientsByName = new ConcurrentHashMap<>();

    /**
     * @param token asked for each request, and sent as a bearer token; may throw an {@link UncheckedIOException}
     * @param maxBytes the largest body that {@link #send} accepts
     */
    public HttpClientTransport(HttpClient http, Supplier<Optional<String>> token, int maxBytes) {
        this.http = http;
        this.token = token;
        this.maxBytes = maxBytes;
    }

    /** The settings that every client for nodes needs. */
    public static HttpClient.Builder clientBuilder() {
        return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT_TIMEOUT);
    }

    /** Whether requests to this server use no proxy. */
    public boolean isDirect(URI server) {
        ProxySelector proxies = http.proxy().orElseGet(ProxySelector::getDefault);
        return proxies == null || proxies.select(server).stream().allMatch(proxy -> proxy.type() == Proxy.Type.DIRECT);
    }

    /** Creates the client for a name's other {@link NodeAddresses}. The JDK connects only to the first one. */
    private HttpClient newClientFor(String name) {
        SSLParameters parameters = http.sslParameters();
        parameters.setServerNames(List.of(new SNIHostName(name.replaceFirst("\\.$", ""))));
        HttpClient.Builder builder = clientBuilder()
                .proxy(HttpClient.Builder.NO_PROXY)
                .sslContext(NamedPeerContext.of(http.sslContext(), name))
                .sslParameters(parameters);
        http.connectTimeout().ifPresent(builder::connectTimeout);
        http.executor().ifPresent(builder::executor);
        http.authenticator().ifPresent(builder::authenticator);
        return builder.build();
    }

    @Override
    public Answer send(URI server, Request request, Duration timeout) throws IOException, InterruptedException {
        long endNanos = System.nanoTime() + timeout.toNanos();
        TimeoutBodyStream timed = new TimeoutBodyStream(() -> endNanos - System.nanoTime());
        Opened opened = exchange(server, request, timeout, timed, new CompletableFuture<>());
        try (InputStream body = opened.body()) {
            byte[] bytes = body.readNBytes(maxBytes);
            if (body.read() >= 0) {
                throw new IOException("the answer has more than " + maxBytes + " bytes");
            }
            return new Answer(server, opened.status(), opened.headers(), bytes);
        } catch (InterruptedIOException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            throw e;
        }
    }

    @Override
    public Opened open(URI server, Request request, Duration silenceTimeout) throws IOException, InterruptedException {
        return open(server, request, silenceTimeout, new CompletableFuture<>());
    }

    /** @param abandoned ends the connection when it completes, whether or not the headers have arrived */
    public Opened open(URI server, Request request, Duration silenceTimeout, CompletionStage<?> abandoned)
            throws IOException, InterruptedException {
        return openStream(silenceTimeout, server, request, silenceTimeout, abandoned);
    }

    /** Like {@link #open(URI, Request, Duration)}, with a separate timeout for the headers. */
    public Opened openWithin(Duration headerTimeout, URI server, Request request, Duration silenceTimeout)
            throws IOException, InterruptedException {
        return openStream(headerTimeout, server, request, silenceTimeout, new CompletableFuture<>());
    }

    private Opened openStream(
            Duration headerTimeout, URI server, Request request, Duration silenceTimeout, CompletionStage<?> abandoned)
            throws IOException, InterruptedException {
        AtomicLong idleNanos = new AtomicLong();
        Opened opened = exchange(server, request, headerTimeout, new TimeoutBodyStream(idleNanos::get), abandoned);
        idleNanos.set(opened.idleTimeout(silenceTimeout).toNanos());
        return opened;
    }

    private Opened exchange(
            URI server, Request request, Duration timeout, TimeoutBodyStream body, CompletionStage<?> abandoned)
            throws IOException, InterruptedException {
        boolean byAddress = server.getFragment() != null;
        HttpClient client = byAddress ? clientsByName.computeIfAbsent(server.getHost(), this::newClientFor) : http;
        CompletableFuture<HttpResponse<InputStream>> asked =
                client.sendAsync(buildRequest(server, request), head -> body);
        Runnable abandon = () -> {
            asked.cancel(true);
            body.close();
        };
        var unused = abandoned.thenRun(abandon);
        try {
            HttpResponse<InputStream> response = asked.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            // the JDK puts the address into the Host header, so a reverse proxy may answer for its default host
            if (byAddress && response.headers().firstValue("X-Request-Id").isEmpty()) {
                abandon.run();
                throw new IOException("the answer has no X-Request-Id, so it does not come from a GM node");
            }
            return new Opened(response.statusCode(), response.headers().map(), body);
        } catch (ExecutionException e) {
            throw withExplanation(e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause()));
        } catch (TimeoutException e) {
            abandon.run();
            throw new HttpTimeoutException("no answer within " + timeout.toMillis() + " ms");
        } catch (CancellationException e) {
            throw new IOException("abandoned before it answered", e);
        } catch (InterruptedException e) {
            abandon.run();
            throw e;
        }
    }

    private HttpRequest buildRequest(URI server, Request request) throws NotSentException {
        if (server.getHost() == null) {
            throw new NotSentException(new IOException("Java's client needs a host name without underscores"));
        }
        byte[] body = request.body();
        // behind a proxy, the server's URL has a path
        HttpRequest.Builder built = HttpRequest.newBuilder(
                        URI.create(baseUrl(server).replaceFirst("/+$", "") + request.path()))
                // with HTTP/2, closing a silent stream would keep its dead connection, and the next one would use it
                .version(HttpClient.Version.HTTP_1_1);
        if (!request.method().equals("GET")) {
            built.method(
                    request.method(),
                    body == null ? HttpRequest.BodyPublishers.noBody() : HttpRequest.BodyPublishers.ofByteArray(body));
        }
        request.allHeaders().forEach(built::header);
        try {
            token.get().ifPresent(text -> built.header("Authorization", "Bearer " + text));
        } catch (UncheckedIOException e) {
            throw new NotSentException(new IOException(e.getMessage(), e));
        }
        return built.build();
    }

    private static String baseUrl(URI server) {
        String address = server.getFragment();
        if (address == null) {
            return server.toString();
        }
        return server.getScheme() + "://" + (address.contains(":") ? "[" + address + "]" : address)
                + (server.getPort() < 0 ? "" : ":" + server.getPort()) + server.getRawPath();
    }

    /** Adds an explanation to a failure, because the JDK's exceptions often have no message. */
    private static IOException withExplanation(IOException e) {
        String words = HandshakeFailure.words(e, Optional.empty())
                .map(text -> text.replace("CAs in --ca", "trusted CAs").replace(": use --certificate and --key", ""))
                .orElseGet(() -> describeNonTlsFailure(e));
        IOException explained = new IOException(words, e);
        return e instanceof ConnectException
                        || e instanceof HttpConnectTimeoutException
                        || e instanceof SSLHandshakeException
                ? new NotSentException(explained)
                : explained;
    }

    private static String describeNonTlsFailure(IOException e) {
        Throwable cause = e;
        for (int depth = 0; cause != null && depth < MAX_CAUSE_DEPTH; depth++) {
            if (cause instanceof UnresolvedAddressException) {
                return "unknown host";
            }
            cause = cause.getCause();
        }
        if (e instanceof ConnectException || e instanceof HttpConnectTimeoutException) {
            return "can't connect" + (e.getMessage() == null ? "" : " (" + e.getMessage() + ")");
        }
        String message = Optional.ofNullable(e.getMessage()).orElseGet(e::toString);
        return message.contains("received no bytes")
                ? "closed the connection without an answer: has it stopped, or does it need https://?"
                : message;
    }
}
