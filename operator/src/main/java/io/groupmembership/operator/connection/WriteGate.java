package io.groupmembership.operator.connection;

import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.PushPromiseHandler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the operator's writes to Kubernetes and to the GM nodes, so that a stopping operator knows when its last one
 * has ended. Stopping the workers does not tell: an interrupted thread leaves its request in progress.
 */
public final class WriteGate {
    private int inProgress;
    private @Nullable Thread closer;

    /** Returns a client whose requests, except for reads and dry runs, pass through this gate. */
    public HttpClient guard(HttpClient client) {
        return new ForwardingHttpClient() {
            @Override
            HttpClient delegate() {
                return client;
            }

            @Override
            public <T> CompletableFuture<HttpResponse<T>> sendAsync(
                    HttpRequest request, BodyHandler<T> handler, @Nullable PushPromiseHandler<T> pushes) {
                return request.method().equals("GET")
                                || "dryRun=All".equals(request.uri().getQuery())
                        ? client.sendAsync(request, handler, pushes)
                        : write(() -> client.sendAsync(request, handler, pushes));
            }
        };
    }

    /** From now on, only the calling thread may write. Returns once all earlier writes have ended. */
    public synchronized void close() throws InterruptedException {
        closer = Thread.currentThread();
        while (inProgress > 0) {
            wait();
        }
    }

    private synchronized <T> CompletableFuture<T> write(Supplier<CompletableFuture<T>> send) {
        if (closer != null && !closer.equals(Thread.currentThread())) {
            // Fabric8 would retry after an IOException
            return CompletableFuture.failedFuture(new RejectedExecutionException("the operator is stopping"));
        }
        CompletableFuture<T> call = send.get();
        inProgress++;
        var _ = call.whenComplete((_, _) -> onEnded());
        return call;
    }

    private synchronized void onEnded() {
        inProgress--;
        notifyAll();
    }
}
