package io.groupmembership.node.http;

import io.vertx.core.buffer.Buffer;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Bytes outside the heap that several {@link EncodedBody bodies} share. Releasing the last one frees them. */
final class SharedBytes {
    private final Buffer buffer;
    private final Consumer<SharedBytes> free;
    private final AtomicInteger holds = new AtomicInteger(1);

    /** Starts with one reference. */
    SharedBytes(Buffer buffer, Consumer<SharedBytes> free) {
        this.buffer = buffer;
        this.free = free;
    }

    Buffer buffer() {
        return buffer;
    }

    /** Takes another reference; false if the last one was already released. */
    boolean retain() {
        return holds.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
    }

    void release() {
        if (holds.decrementAndGet() == 0) {
            free.accept(this);
        }
    }
}
