package io.groupmembership.operator.connection;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.PushPromiseHandler;
import java.net.http.HttpTimeoutException;
import java.net.http.WebSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An HTTP client that gives up all its connections when one falls silent: a request times out, an answer stops, or a
 * WebSocket answers no pings. The JDK's client would keep an HTTP/2 connection until TCP gives up, after a quarter of
 * an hour, and can't be told to drop it. So this class replaces the whole client. Calls in progress continue on the old
 * one, because the server may only be slow.
 */
final class ReconnectingClient extends ForwardingHttpClient {
    private static final Logger LOG = LoggerFactory.getLogger(ReconnectingClient.class);

    /**
     * The idle timeout of requests that have no timeout: the watches that Fabric8 opens if it can't get a WebSocket.
     * The API server sends most of them a bookmark each minute; the others just reconnect.
     */
    private static final Duration DEFAULT_IDLE_TIMEOUT = Duration.ofSeconds(90);

    private final Builder settings;
    private volatile HttpClient current;

    private ReconnectingClient(Builder settings) {
        this.settings = settings;
        this.current = settings.build();
    }

    /** A builder that passes its settings on to the given one, but builds a client of this class behind the gate. */
    static Builder builder(Builder settings, WriteGate gate) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (method.getName().equals("build")) {
                return gate.guard(new ReconnectingClient(settings));
            }
            try {
                Object result = method.invoke(settings, arguments);
                return result instanceof Builder ? proxy : result;
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            }
        };
        return (Builder) Proxy.newProxyInstance(
                ReconnectingClient.class.getClassLoader(), new Class<?>[] {Builder.class}, handler);
    }

    /** Synchronized, so that no call reaches a client that was shut down. */
    @Override
    public synchronized <T> CompletableFuture<HttpResponse<T>> sendAsync(
            HttpRequest request, BodyHandler<T> handler, @Nullable PushPromiseHandler<T> pushes) {
        HttpClient used = current;
        Duration timeout = request.timeout().orElse(DEFAULT_IDLE_TIMEOUT);
        return replacingOnTimeout(
                used, used.sendAsync(request, BodyIdleTimeout.of(handler, timeout, () -> replace(used)), pushes));
    }

    @Override
    public WebSocket.Builder newWebSocketBuilder() {
        HttpClient used = current;
        WebSocket.Builder socket = used.newWebSocketBuilder();
        return new WebSocket.Builder() {
            @Override
            public WebSocket.Builder header(String name, String value) {
                socket.header(name, value);
                return this;
            }

            @Override
            public WebSocket.Builder connectTimeout(Duration timeout) {
                socket.connectTimeout(timeout);
                return this;
            }

            @Override
            public WebSocket.Builder subprotocols(String preferred, String... others) {
                socket.subprotocols(preferred, others);
                return this;
            }

            @Override
            public CompletableFuture<WebSocket> buildAsync(URI uri, WebSocket.Listener listener) {
                return replacingOnTimeout(
                        used, socket.buildAsync(uri, new WebSocketKeepAlive(listener, () -> replace(used))));
            }
        };
    }

    private <T> CompletableFuture<T> replacingOnTimeout(HttpClient used, CompletableFuture<T> call) {
        return call.whenComplete((_, failure) -> {
            if (failure instanceof HttpTimeoutException
                    || (failure != null && failure.getCause() instanceof HttpTimeoutException)) {
                replace(used);
            }
        });
    }

    private synchronized void replace(HttpClient silent) {
        if (silent.equals(current)) {
            LOG.info("the API server did not answer in time; opening new connections");
            current = settings.build();
            silent.shutdown();
        }
    }

    @Override
    HttpClient delegate() {
        return current;
    }
}
