package io.groupmembership.node.api.groups;

import com.fasterxml.jackson.core.JsonEncoding;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.groupmembership.membership.GroupView;
import io.groupmembership.node.http.memory.EncodedBody;
import io.groupmembership.node.http.memory.HttpMemory;
import io.groupmembership.node.http.memory.Quota;
import io.groupmembership.node.http.memory.SharedBuffers;
import io.groupmembership.node.raft.replica.OverloadedException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.impl.BufferImpl;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;

/**
 * Encodes JSON that may be large into {@link SharedBuffers}. Small responses are encoded inline, and large ones on
 * separate threads. Concurrent requests for the same JSON share one encoding. The future fails with an
 * {@link OverloadedException} if there is no memory for the response, or for its input while it waits to be encoded.
 */
@ApplicationScoped
public class JsonBodyEncoder {
    /** Up to this many items are encoded by the caller, which takes about ten microseconds. */
    static final int MAX_INLINE_ITEMS = 64;

    /** The heap cost of an item that waits to be encoded, if it is only a reference into the state. */
    public static final int REFERENCE_BYTES = 4;

    private static final long CACHE_MILLIS = 2_000;
    private static final int BYTES_PER_ITEM = 192;
    private static final JsonFactory FACTORY = new JsonFactory();

    private final Vertx vertx;
    private final SharedBuffers buffers;
    private final HttpMemory memory;
    private final ExecutorService encoders = Executors.newFixedThreadPool(
            2, Thread.ofPlatform().daemon().name("gm-encode-", 0).factory());

    /** The requests for each JSON that is being encoded. Only the first one's content is kept. */
    private final Map<Object, List<CompletableFuture<EncodedBody>>> waiting = new HashMap<>();

    JsonBodyEncoder(Vertx vertx, SharedBuffers buffers, HttpMemory memory) {
        this.vertx = vertx;
        this.buffers = buffers;
        this.memory = memory;
    }

    /** Writes one JSON value. */
    @FunctionalInterface
    public interface Content {
        void write(JsonGenerator json) throws IOException;
    }

    /** Encodes a view. */
    public CompletableFuture<EncodedBody> view(ViewSnapshot snapshot) {
        return view(snapshot, MetadataFilter.EVERYONE);
    }

    /** Encodes a view with only the selected members. */
    public CompletableFuture<EncodedBody> view(ViewSnapshot snapshot, MetadataFilter filter) {
        record Key(Object group, long view, long assignmentGeneration, MetadataFilter filter) {}
        GroupView view = snapshot.view();
        return encode(
                new Key(view.group(), view.view(), snapshot.assignmentGeneration(), filter),
                view.members().size(),
                json -> ViewJson.writeView(json, view, filter.select(view.members()), snapshot.monitors()));
    }

    /**
     * Encodes JSON that no other request shares.
     *
     * @param itemBytes the heap that the content holds for each item, beyond the state
     */
    public CompletableFuture<EncodedBody> unshared(int items, int itemBytes, Content content) {
        return items <= MAX_INLINE_ITEMS
                ? encodeInline(new Object(), items, content)
                : encodeAsync(new Object(), (long) items * itemBytes, content);
    }

    /**
     * Encodes, or returns the bytes that were just encoded for an equal key.
     *
     * @param key equal keys mean equal bytes
     * @param items about how many members the JSON has
     * @return completes with a body that the caller holds
     */
    public CompletableFuture<EncodedBody> encode(Object key, int items, Content content) {
        if (items <= MAX_INLINE_ITEMS) {
            return encodeInline(key, items, content);
        }
        CompletableFuture<EncodedBody> result = new CompletableFuture<>();
        synchronized (waiting) {
            Optional<EncodedBody> known = buffers.find(key);
            if (known.isPresent()) {
                return CompletableFuture.completedFuture(known.get());
            }
            List<CompletableFuture<EncodedBody>> requests = waiting.computeIfAbsent(key, _ -> new ArrayList<>());
            requests.add(result);
            if (requests.size() > 1) {
                return result;
            }
        }
        Future.fromCompletionStage(encodeAsync(key, (long) items * REFERENCE_BYTES, content))
                .onSuccess(body -> completeRequests(key, body))
                .onFailure(failure -> removeRequests(key).forEach(request -> request.completeExceptionally(failure)));
        return result;
    }

    /** Gives the body to all waiting requests, and caches it briefly for later ones unless memory is scarce. */
    private void completeRequests(Object key, EncodedBody body) {
        removeRequests(key).forEach(request -> request.complete(body.retainedDuplicate()));
        if (reservedBytes() < memory.answers().limit() / 2) {
            vertx.setTimer(CACHE_MILLIS, _ -> body.release());
        } else {
            body.release();
        }
    }

    private List<CompletableFuture<EncodedBody>> removeRequests(Object key) {
        synchronized (waiting) {
            return Objects.requireNonNull(waiting.remove(key));
        }
    }

    private CompletableFuture<EncodedBody> encodeInline(Object key, int items, Content content) {
        ByteBuf few = Unpooled.buffer(256 + items * BYTES_PER_ITEM);
        write(new ByteBufOutputStream(few), content);
        try {
            return CompletableFuture.completedFuture(buffers.share(key, BufferImpl.buffer(few)));
        } catch (OverloadedException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private CompletableFuture<EncodedBody> encodeAsync(Object key, long heldBytes, Content content) {
        Quota readings = memory.readings();
        // a single input is never refused for its size: it is small compared with the state itself
        long bytes = Math.min(heldBytes, readings.limit() / 2);
        if (!readings.tryAcquire(bytes)) {
            return CompletableFuture.failedFuture(
                    new OverloadedException("too many large answers are waiting to be encoded: try again later"));
        }
        try {
            return CompletableFuture.supplyAsync(() -> buffers.write(key, out -> write(out, content)), encoders)
                    .whenComplete((_, _) -> readings.release(bytes));
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static void write(OutputStream out, Content content) {
        try (JsonGenerator json = FACTORY.createGenerator(out, JsonEncoding.UTF8)) {
            content.write(json);
        } catch (IOException e) {
            // the mapper wraps what the stream throws
            throw e.getCause() instanceof OverloadedException noRoom ? noRoom : new UncheckedIOException(e);
        }
    }

    /** The bytes that large bodies use now. */
    public long reservedBytes() {
        return memory.answers().used();
    }

    @PreDestroy
    void stop() {
        encoders.shutdownNow();
    }
}
