package io.groupmembership.client.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The body of a response, with a timeout for each read. The JDK's own stream waits forever, and on Java 17 it also
 * ignores interrupts. One thread reads; any thread may close it.
 */
final class TimeoutBodyStream extends InputStream implements HttpResponse.BodySubscriber<InputStream> {
    /** Has at most one list of data, because only one is requested at a time. An empty list is the end. */
    private final BlockingQueue<List<ByteBuffer>> arrived = new LinkedBlockingQueue<>();

    private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
    private final LongSupplier timeoutNanos;
    private volatile @Nullable Throwable failure;
    private Iterator<ByteBuffer> buffers = Collections.emptyIterator();
    private ByteBuffer buffer = ByteBuffer.allocate(0);
    private boolean ended;

    /** @param timeoutNanos how long the next read may wait */
    TimeoutBodyStream(LongSupplier timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
    }

    @Override
    public CompletionStage<InputStream> getBody() {
        return CompletableFuture.completedFuture(this);
    }

    @Override
    public void onSubscribe(Flow.Subscription source) {
        subscription.complete(source);
        source.request(1);
    }

    @Override
    public void onNext(List<ByteBuffer> data) {
        arrived.add(data.isEmpty() ? List.of(ByteBuffer.allocate(0)) : data);
    }

    @Override
    public void onError(Throwable error) {
        failure = error;
        arrived.add(List.of());
    }

    @Override
    public void onComplete() {
        arrived.add(List.of());
    }

    @Override
    public int read() throws IOException {
        return fill() ? buffer.get() & 0xFF : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0 || !fill()) {
            return length == 0 ? 0 : -1;
        }
        int count = Math.min(length, buffer.remaining());
        buffer.get(into, offset, count);
        return count;
    }

    /** Waits until there is data to read. Returns false at the end of the body. */
    private boolean fill() throws IOException {
        while (!buffer.hasRemaining() && !ended) {
            if (buffers.hasNext()) {
                buffer = buffers.next();
            } else {
                buffers = next().iterator();
                ended = !buffers.hasNext();
                if (!ended) {
                    subscription.join().request(1);
                }
            }
        }
        Throwable error = failure;
        if (ended && error != null) {
            throw new IOException("the connection broke: " + error.getMessage(), error);
        }
        return !ended;
    }

    private List<ByteBuffer> next() throws IOException {
        try {
            long nanos = timeoutNanos.getAsLong();
            List<ByteBuffer> data = nanos <= 0 ? null : arrived.poll(nanos, TimeUnit.NANOSECONDS);
            if (data == null) {
                throw new HttpTimeoutException("the rest of the answer did not arrive in time");
            }
            return data;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    @Override
    public void close() {
        onError(new IOException("this side has closed it"));
        var unused = subscription.thenAccept(Flow.Subscription::cancel);
    }
}
