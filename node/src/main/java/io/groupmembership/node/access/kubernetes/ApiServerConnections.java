package io.groupmembership.node.access.kubernetes;

import io.groupmembership.node.dns.RememberingResolver;
import io.groupmembership.node.tls.CipherSuites;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.TrustOptions;
import io.vertx.core.tracing.TracingPolicy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.TrustManagerFactory;

/**
 * A pool of connections to the API server. It uses HTTP/1.1 on the caller's event loop, because that code serves the
 * agents anyway, and so is already compiled. TLS is the JDK's, because BoringSSL can't verify servers with Ed25519 or
 * P-521 keys. Thread-safe.
 */
final class ApiServerConnections {
    static final int MAX_BYTES = 1 << 20;
    private static final int HTTPS_PORT = 443;
    private static final long MIN_LOOKUP_GAP_NANOS = TimeUnit.SECONDS.toNanos(1);

    final TrustManagerFactory trust;
    final AtomicLong responses = new AtomicLong();
    private final Vertx vertx;
    private final String host;
    private final int port;
    private final HttpClient client;
    private volatile CompletableFuture<SocketAddress> address =
            CompletableFuture.failedFuture(new UnknownHostException());
    private CompletableFuture<SocketAddress> lookup = address;
    private long nextLookupNanos = System.nanoTime();

    ApiServerConnections(Vertx vertx, URI base, TrustManagerFactory trust) {
        this.vertx = vertx;
        this.trust = trust;
        host = base.getHost();
        port = base.getPort() < 0 ? HTTPS_PORT : base.getPort();
        HttpClientOptions options = new HttpClientOptions()
                .setSsl(true)
                .setForceSni(RememberingResolver.isName(host))
                .setSslHandshakeTimeout(ApiServerClient.FIRST_TIMEOUT.toSeconds())
                .setTrustOptions(TrustOptions.wrap(trust))
                .setTracingPolicy(TracingPolicy.IGNORE);
        CipherSuites.ofClient().forEach(options::addEnabledCipherSuite);
        client = vertx.createHttpClient(options, new PoolOptions().setHttp1MaxSize(ApiServerClient.MAX_IN_FLIGHT));
        refreshAddress();
    }

    /**
     * Looks the server's address up in the background, and keeps the last one if that fails. It uses Java's resolver,
     * which remembers addresses while DNS is down; that of Vert.x does not.
     */
    synchronized void refreshAddress() {
        if (!lookup.isDone() || System.nanoTime() - nextLookupNanos < 0) {
            return;
        }
        nextLookupNanos = System.nanoTime() + MIN_LOOKUP_GAP_NANOS;
        CompletableFuture<SocketAddress> found = new CompletableFuture<>();
        lookup = found;
        if (address.isCompletedExceptionally()) {
            address = found;
        }
        Thread.ofPlatform().daemon().name("api-server-lookup").start(() -> {
            try {
                found.complete(
                        SocketAddress.inetSocketAddress(new InetSocketAddress(InetAddress.getByName(host), port)));
                address = found;
            } catch (UnknownHostException | RuntimeException e) {
                found.completeExceptionally(e);
            }
        });
    }

    Future<HttpClientRequest> request(HttpMethod method, String path) {
        return Future.fromCompletionStage(address, vertx.getOrCreateContext())
                .compose(server -> client.request(new RequestOptions()
                        .setServer(server)
                        .setHost(host)
                        .setPort(port)
                        .setMethod(method)
                        .setURI(path)));
    }

    /** Collects a response's body. If it has more than {@value #MAX_BYTES} bytes, fails and closes the connection. */
    static Future<Buffer> body(HttpClientResponse response) {
        Promise<Buffer> whole = Promise.promise();
        Buffer bytes = Buffer.buffer();
        response.exceptionHandler(whole::tryFail)
                .endHandler(_ -> whole.tryComplete(bytes))
                .handler(chunk -> {
                    if (bytes.length() + chunk.length() <= MAX_BYTES) {
                        bytes.appendBuffer(chunk);
                    } else if (whole.tryFail(new IOException("the answer has more than " + MAX_BYTES + " bytes"))) {
                        response.request().reset();
                    }
                });
        return whole.future();
    }

    /** Closes all connections, once the calls in flight have had this long to end. */
    void closeAfter(Duration delay) {
        vertx.timer(delay.toMillis(), TimeUnit.MILLISECONDS).onSuccess(_ -> client.close());
    }
}
