package io.groupmembership.node.api.groups;

import com.fasterxml.jackson.core.JsonEncoding;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.groupmembership.membership.GroupView;
import io.groupmembership.node.api.state.FairScheduler;
import io.groupmembership.node.http.memory.EncodedBody;
import io.groupmembership.node.http.memory.FairQuota;
import io.groupmembership.node.http.memory.HttpMemory;
import io.groupmembership.node.http.memory.SharedBuffers;
import io.groupmembership.node.http.request.Requester;
import io.groupmembership.node.raft.replica.OverloadedException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.impl.BufferImpl;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;

/**
 * Encodes JSON that may be large into {@link SharedBuffers}. Small responses are encoded inline, and large ones by
 * the {@link FairScheduler}. Concurrent requests for the same JSON share one encoding. The future fails with an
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
    private final FairScheduler scheduler;

    /** The JSON that is being encoded, by its key. Only the first request's content is kept. */
    private final Map<Object, Encoding> encodings = new HashMap<>();

    /** The requests that wait for one JSON. The lock of {@link #encodings} guards it. */
    private static final class Encoding {
        private final List<Requester> requesters = new ArrayList<>();
        private final List<CompletableFuture<EncodedBody>> results = new ArrayList<>();
    }

    JsonBodyEncoder(Vertx vertx, SharedBuffers buffers, HttpMemory memory, FairScheduler scheduler) {
        this.vertx = vertx;
        this.buffers = buffers;
        this.memory = memory;
        this.scheduler = scheduler;
    }

    /** Writes one JSON value. */
    @FunctionalInterface
    public interface Content {
        void write(JsonGenerator json) throws IOException;
    }

    /** Returns how many items of the usual size would make JSON of this size. */
    public static int itemsOf(long bytes) {
        return Math.toIntExact(bytes / BYTES_PER_ITEM);
    }

    /** Encodes a view with only the selected members. */
    public CompletableFuture<EncodedBody> view(Requester requester, ViewSnapshot snapshot, MetadataFilter filter) {
        record Key(Object group, long view, long assignmentGeneration, MetadataFilter filter) {}
        GroupView view = snapshot.view();
        return encode(
                requester,
                new Key(view.group(), view.view(), snapshot.assignmentGeneration(), filter),
                view.members().size(),
                json -> ViewJson.writeView(json, view, filter.select(view.members()), snapshot.monitors()));
    }

    /**
     * Encodes JSON that no other request shares.
     *
     * @param itemBytes the heap that the content holds for each item, beyond the state
     */
    public CompletableFuture<EncodedBody> unshared(RoutingContext http, int items, int itemBytes, Content content) {
        return items <= MAX_INLINE_ITEMS
                ? encodeInline(Requester.of(http), new Object(), items, content)
                : encodeAsync(Requester.of(http), new Object(), (long) items * itemBytes, content);
    }

    /**
     * Encodes, or returns the bytes that were just encoded for an equal key.
     *
     * @param key equal keys mean equal bytes
     * @param items about how many members the JSON has
     * @return completes with a body that the caller holds
     */
    public CompletableFuture<EncodedBody> encode(Requester requester, Object key, int items, Content content) {
        if (items <= MAX_INLINE_ITEMS) {
            return encodeInline(requester, key, items, content);
        }
        CompletableFuture<EncodedBody> result = new CompletableFuture<>();
        Encoding encoding;
        synchronized (encodings) {
            Optional<EncodedBody> known = buffers.find(key);
            if (known.isPresent()) {
                return CompletableFuture.completedFuture(known.get());
            }
            encoding = encodings.computeIfAbsent(key, _ -> new Encoding());
            encoding.requesters.add(requester);
            encoding.results.add(result);
            if (encoding.results.size() > 1) {
                return result;
            }
        }
        Requester all = new Requester(requester.namespace(), () -> continuesIfWanted(key, encoding));
        Future.fromCompletionStage(encodeAsync(all, key, (long) items * REFERENCE_BYTES, content))
                .onSuccess(body -> complete(end(key, encoding), body))
                .onFailure(failure -> end(key, encoding).forEach(one -> one.completeExceptionally(failure)));
        return result;
    }

    /** Returns whether any of the clients still waits. If none does, later requests begin a new encoding. */
    private boolean continuesIfWanted(Object key, Encoding encoding) {
        synchronized (encodings) {
            encoding.requesters.removeIf(one -> !one.isWaiting().getAsBoolean());
            if (encoding.requesters.isEmpty()) {
                encodings.remove(key, encoding);
            }
            return !encoding.requesters.isEmpty();
        }
    }

    private List<CompletableFuture<EncodedBody>> end(Object key, Encoding encoding) {
        synchronized (encodings) {
            encodings.remove(key, encoding);
            return encoding.results;
        }
    }

    /** Gives the body to all waiting requests, and caches it briefly for later ones unless memory is scarce. */
    private void complete(List<CompletableFuture<EncodedBody>> results, EncodedBody body) {
        results.forEach(result -> result.complete(body.retainedDuplicate()));
        if (reservedBytes() < memory.answers().limit() / 2) {
            vertx.setTimer(CACHE_MILLIS, _ -> body.release());
        } else {
            body.release();
        }
    }

    private CompletableFuture<EncodedBody> encodeInline(Requester requester, Object key, int items, Content content) {
        ByteBuf few = Unpooled.buffer(256 + items * BYTES_PER_ITEM);
        write(new ByteBufOutputStream(few), content);
        try {
            return CompletableFuture.completedFuture(buffers.share(requester.namespace(), key, BufferImpl.buffer(few)));
        } catch (OverloadedException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private CompletableFuture<EncodedBody> encodeAsync(
            Requester requester, Object key, long heldBytes, Content content) {
        FairQuota readings = memory.readings();
        String namespace = requester.namespace();
        // a single input is never refused for its size: it is small compared with the state itself
        long bytes = Math.min(heldBytes, readings.limit() / 2);
        if (readings.mustGiveWay(namespace) || !readings.tryAcquire(namespace, bytes, readings.limit() / 8)) {
            return CompletableFuture.failedFuture(
                    new OverloadedException("too many large answers are waiting to be encoded: try again later"));
        }
        try {
            return scheduler
                    .submit(requester, () -> buffers.write(namespace, key, out -> write(out, content)))
                    .whenComplete((_, _) -> readings.release(namespace, bytes));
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
}
