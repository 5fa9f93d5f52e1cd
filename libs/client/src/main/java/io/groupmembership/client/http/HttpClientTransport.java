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
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.net.ssl.SSLHandshakeException;

/** Sends requests with the JDK's {@link HttpClient}, which has the CAs to trust and the client certificate. */
public final class HttpClientTransport implements Transport {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    private static final int MAX_CAUSE_DEPTH = 10;
    private static final int MAX_ROUTES = 32;
    private static final int MAX_CHECK_BYTES = 4_096;

    private final HttpClient http;
    private final Supplier<Optional<String>> token;
    private final int maxBytes;
    private final Map<URI, AddressRoute> routes = new ConcurrentHashMap<>();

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

    @Override
    public Answer send(URI server, Request request, Duration timeout) throws IOException, InterruptedException {
        long endNanos = System.nanoTime() + timeout.toNanos();
        TimeoutBodyStream timed = new TimeoutBodyStream(() -> endNanos - System.nanoTime());
        Opened opened = exchange(server, request, timeout, timed);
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
        return openWithin(silenceTimeout, server, request, silenceTimeout);
    }

    /** Like {@link #open(URI, Request, Duration)}, with a separate timeout for the headers. */
    public Opened openWithin(Duration headerTimeout, URI server, Request request, Duration silenceTimeout)
            throws IOException, InterruptedException {
        AtomicLong idleNanos = new AtomicLong();
        Opened opened = exchange(server, request, headerTimeout, new TimeoutBodyStream(idleNanos::get));
        idleNanos.set(opened.idleTimeout(silenceTimeout).toNanos());
        return opened;
    }

    private Opened exchange(URI server, Request request, Duration timeout, TimeoutBodyStream body)
            throws IOException, InterruptedException {
        if (server.getHost() == null) {
            throw new NotSentException(new IOException("Java's client needs a host name without underscores"));
        }
        if (server.getFragment() == null) {
            return awaitHeaders(http, buildRequest(server.toString(), request), timeout, body);
        }
        long endNanos = System.nanoTime() + timeout.toNanos();
        if (routes.size() > MAX_ROUTES) {
            routes.clear(); // addresses change, and each route has a thread
        }
        AddressRoute route = routes.computeIfAbsent(server, url -> AddressRoute.of(url, http));
        if (route.needsCheck().get()) {
            checkIsNode(route, timeout);
            route.needsCheck().set(false);
        }
        Duration left = Duration.ofNanos(Math.max(0, endNanos - System.nanoTime()));
        return awaitHeaders(route.client(), buildRequest(route.baseUrl(), request), left, body);
    }

    /** Asks for a path that does not exist, without the token. Only a node refuses that with a problem of this API. */
    private static void checkIsNode(AddressRoute route, Duration timeout)
            throws NotSentException, InterruptedException {
        long endNanos = System.nanoTime() + timeout.toNanos();
        try (TimeoutBodyStream body = new TimeoutBodyStream(() -> endNanos - System.nanoTime())) {
            HttpRequest request =
                    newRequest(route.baseUrl(), "/v1/address-check").build();
            int status = awaitHeaders(route.client(), request, timeout, body).status();
            if (!new String(body.readNBytes(MAX_CHECK_BYTES), StandardCharsets.UTF_8)
                    .contains("urn:groupmembership:problem:")) {
                throw new IOException(
                        "the answer (" + status
                                + ") does not come from a GM node: if this is a reverse proxy, give each of its addresses a name");
            }
        } catch (IOException e) {
            throw e instanceof NotSentException notSent ? notSent : new NotSentException(e);
        }
    }

    private static Opened awaitHeaders(HttpClient client, HttpRequest request, Duration timeout, TimeoutBodyStream body)
            throws IOException, InterruptedException {
        CompletableFuture<HttpResponse<InputStream>> asked = client.sendAsync(request, head -> body);
        Runnable abandon = () -> {
            asked.cancel(true);
            body.close();
        };
        try {
            HttpResponse<InputStream> response = asked.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return new Opened(response.statusCode(), response.headers().map(), body);
        } catch (ExecutionException e) {
            throw withExplanation(e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause()));
        } catch (TimeoutException e) {
            abandon.run();
            throw new HttpTimeoutException("no answer within " + timeout.toMillis() + " ms");
        } catch (InterruptedException e) {
            abandon.run();
            throw e;
        }
    }

    private static HttpRequest.Builder newRequest(String baseUrl, String path) {
        // behind a proxy, the server's URL has a path
        return HttpRequest.newBuilder(URI.create(baseUrl.replaceFirst("/+$", "") + path))
                // with HTTP/2, closing a silent stream would keep its dead connection, and the next one would use it
                .version(HttpClient.Version.HTTP_1_1);
    }

    private HttpRequest buildRequest(String baseUrl, Request request) throws NotSentException {
        byte[] body = request.body();
        HttpRequest.Builder built = newRequest(baseUrl, request.path());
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
