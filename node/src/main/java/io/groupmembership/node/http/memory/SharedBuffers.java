package io.groupmembership.node.http.memory;

import io.groupmembership.node.http.request.Requester;
import io.groupmembership.node.raft.replica.OverloadedException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.buffer.impl.BufferImpl;
import jakarta.inject.Singleton;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Allocates direct memory for large responses and events, within one quota. Equal content that is being sent to several
 * clients shares one buffer, which counts once. If the quota is exhausted, clients that have stopped reading are
 * disconnected, so that the next attempt succeeds. A buffer counts for the namespace that has asked for it first. Thread-safe.
 */
@Singleton
public final class SharedBuffers {
    /** Content up to this size is never refused, and is not worth sharing. */
    public static final int SMALL_BYTES = 2 * 1024;

    /** An eighth of the quota is reserved for content up to this size. */
    private static final int MEDIUM_BYTES = 64 * 1024;

    private static final int FIRST_PART_BYTES = 16 * 1024;
    private static final int MAX_PART_BYTES = 1024 * 1024;

    private static final ByteBufAllocator ALLOCATOR = new UnpooledByteBufAllocator(true, true);

    private final FairQuota quota;
    private final SlowClients slowClients;
    private final Map<Object, RefCountedBytes> inUse = new ConcurrentHashMap<>();

    SharedBuffers(HttpMemory memory, SlowClients slowClients) {
        this.quota = memory.answers();
        this.slowClients = slowClients;
    }

    public static boolean owns(ByteBuf bytes) {
        return ALLOCATOR.equals(bytes.alloc());
    }

    /**
     * Returns a new reference to the key's buffer, if that is still in use.
     *
     * @param key equal keys mean equal bytes
     */
    public Optional<EncodedBody> find(Object key) {
        RefCountedBytes known = inUse.get(key);
        return known != null && known.retain() ? Optional.of(new EncodedBody(known)) : Optional.empty();
    }

    /**
     * Returns the existing buffer for this key, or else copies the bytes into a new one.
     *
     * @throws OverloadedException if there is no room
     */
    public EncodedBody share(String namespace, Object key, Buffer bytes) {
        if (bytes.length() <= SMALL_BYTES) {
            return EncodedBody.of(bytes);
        }
        return find(key)
                .orElseGet(() -> fill(
                        namespace,
                        key,
                        parts -> parts.add(bytes.length())
                                .writeBytes(((BufferImpl) bytes).byteBuf(), 0, bytes.length())));
    }

    /**
     * Writes content of unknown size into a new buffer, and acquires quota as it grows.
     *
     * @throws OverloadedException if there is no room
     */
    public EncodedBody write(String namespace, Object key, Consumer<OutputStream> content) {
        return fill(namespace, key, content::accept);
    }

    private EncodedBody fill(String namespace, Object key, Consumer<Parts> content) {
        Parts parts = new Parts(namespace);
        try {
            content.accept(parts);
        } catch (RuntimeException | Error e) {
            parts.free();
            throw e;
        }
        RefCountedBytes bytes = new RefCountedBytes(BufferImpl.buffer(parts.joined()), freed -> {
            inUse.remove(key, freed);
            parts.free();
        });
        inUse.put(key, bytes);
        return new EncodedBody(bytes);
    }

    /** Grows by adding parts: a single buffer would need twice its size to grow. */
    private final class Parts extends OutputStream {
        private final List<ByteBuf> parts = new ArrayList<>();
        private final String namespace;
        private long reservedBytes;

        Parts(String namespace) {
            this.namespace = namespace;
        }

        ByteBuf add(int bytes) {
            boolean isLarge = reservedBytes + bytes > MEDIUM_BYTES;
            if (isLarge && reservedBytes <= MEDIUM_BYTES && quota.mustGiveWay(namespace)) {
                throw new OverloadedException("the answers to " + Requester.describe(namespace)
                        + " take more than an equal share of this node's memory: read them, or try again later");
            }
            if (!quota.tryAcquire(namespace, bytes, isLarge ? quota.limit() / 8 : 0)) {
                slowClients.closeStalled();
                throw new OverloadedException(
                        "this answer does not fit into the " + (quota.limit() >> 20)
                                + " MiB that this node has for answers: try again later, ask for less, or give the node a larger heap");
            }
            reservedBytes += bytes;
            parts.add(ALLOCATOR.directBuffer(bytes, bytes));
            return parts.getLast();
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            for (int done = 0; done < length; ) {
                ByteBuf part = parts.isEmpty() || !parts.getLast().isWritable()
                        ? add(Math.clamp(reservedBytes / 4, FIRST_PART_BYTES, MAX_PART_BYTES))
                        : parts.getLast();
                int now = Math.min(length - done, part.writableBytes());
                part.writeBytes(bytes, offset + done, now);
                done += now;
            }
        }

        @Override
        public void write(int one) {
            write(new byte[] {(byte) one}, 0, 1);
        }

        ByteBuf joined() {
            return parts.size() == 1
                    ? parts.getFirst()
                    : ALLOCATOR.compositeDirectBuffer(parts.size() + 1).addComponents(true, parts);
        }

        void free() {
            parts.forEach(ByteBuf::release);
            quota.release(namespace, reservedBytes);
        }
    }
}
