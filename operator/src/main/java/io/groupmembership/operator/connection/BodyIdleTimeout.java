package io.groupmembership.operator.connection;

import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow.Subscription;
import java.util.concurrent.TimeUnit;

/**
 * Fails the body of an answer if no byte of it arrives for some time. The timeout of a request covers only the headers.
 * The body's reader must keep reading, because its own pauses count too.
 */
public final class BodyIdleTimeout<T> implements BodySubscriber<T> {
    private final BodySubscriber<T> reader;
    private final Duration timeout;
    private final Runnable onTimeout;
    private final CompletableFuture<Subscription> subscription = new CompletableFuture<>();

    /** Times out unless it is completed. */
    private volatile CompletableFuture<Boolean> timer = new CompletableFuture<>();

    private boolean ended;

    private BodyIdleTimeout(BodySubscriber<T> reader, Duration timeout, Runnable onTimeout) {
        this.reader = reader;
        this.timeout = timeout;
        this.onTimeout = onTimeout;
    }

    public static <T> BodyHandler<T> of(BodyHandler<T> handler, Duration timeout) {
        return of(handler, timeout, () -> {});
    }

    /** @param onTimeout runs before the body fails */
    static <T> BodyHandler<T> of(BodyHandler<T> handler, Duration timeout, Runnable onTimeout) {
        return response -> new BodyIdleTimeout<>(handler.apply(response), timeout, onTimeout);
    }

    @Override
    public CompletionStage<T> getBody() {
        return reader.getBody();
    }

    @Override
    public void onSubscribe(Subscription source) {
        subscription.complete(source);
        restartTimer();
        reader.onSubscribe(new Subscription() {
            @Override
            public void request(long count) {
                source.request(count);
            }

            @Override
            public void cancel() {
                stopTimer();
                source.cancel();
            }
        });
    }

    @Override
    public synchronized void onNext(List<ByteBuffer> bytes) {
        if (!ended) {
            restartTimer();
            reader.onNext(bytes);
        }
    }

    @Override
    public void onError(Throwable failure) {
        if (tryEnd()) {
            reader.onError(failure);
        }
    }

    @Override
    public void onComplete() {
        if (tryEnd()) {
            reader.onComplete();
        }
    }

    private void restartTimer() {
        stopTimer();
        timer = new CompletableFuture<Boolean>().orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
        var _ = timer.exceptionallyAsync(_ -> failWithTimeout(), Thread::startVirtualThread);
    }

    private void stopTimer() {
        timer.complete(true);
    }

    private boolean failWithTimeout() {
        if (!tryEnd()) {
            return false;
        }
        onTimeout.run();
        // before the cancellation, which fails the call with a less helpful message
        reader.onError(new HttpTimeoutException("the answer stopped for " + timeout.toSeconds() + " s"));
        subscription.join().cancel();
        return true;
    }

    /** Marks the body as ended, and returns true for the first caller only. The reader gets no bytes after that. */
    private synchronized boolean tryEnd() {
        stopTimer();
        boolean first = !ended;
        ended = true;
        return first;
    }
}
