package io.groupmembership.node.http.memory;

import io.vertx.core.buffer.Buffer;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Bytes outside the heap that several {@link EncodedBody bodies} share. Releasing the last one frees them. */
final class RefCountedBytes {
    private final Buffer buffer;
    private final Consumer<RefCountedBytes> free;
    private final AtomicInteger references = new AtomicInteger(1);

    /** Starts with one reference. */
    RefCountedBytes(Buffer buffer, Consumer<RefCountedBytes> free) {
        this.buffer = buffer;
        this.free = free;
    }

    Buffer buffer() {
        return buffer;
    }

    /** Takes another reference; false if the last one was already released. */
    boolean retain() {
        return references.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
    }

    void release() {
        if (references.decrementAndGet() == 0) {
            free.accept(this);
        }
    }
}
