package io.groupmembership.node.http.memory;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * One response's reference to encoded bytes that other responses may share. It is released exactly once: when the bytes
 * are written, or when the response has failed.
 */
public final class EncodedBody {
    private enum State {
        HELD,
        WRITING,
        RELEASED
    }

    private final RefCountedBytes bytes;
    private final AtomicReference<State> state = new AtomicReference<>(State.HELD);

    /** Takes ownership of one reference. */
    EncodedBody(RefCountedBytes bytes) {
        this.bytes = bytes;
    }

    /** Wraps bytes on the heap, which the connection will copy. */
    public static EncodedBody of(Buffer bytes) {
        return new EncodedBody(new RefCountedBytes(bytes, _ -> {}));
    }

    /** Returns a new reference to the same bytes. Call this before this body is written or released. */
    public EncodedBody retainedDuplicate() {
        if (!bytes.retain()) {
            throw new IllegalStateException("the bytes are released");
        }
        return new EncodedBody(bytes);
    }

    /**
     * Writes the bytes and releases them when they are written.
     *
     * @param write starts writing, and completes when that has succeeded or failed
     * @return false if the body was already released, in which case nothing is written
     */
    public boolean write(Function<Buffer, Future<Void>> write) {
        if (!state.compareAndSet(State.HELD, State.WRITING)) {
            return false;
        }
        write.apply(bytes.buffer()).onComplete(written -> bytes.release());
        return true;
    }

    /** Releases the bytes, unless they are being written. */
    public void release() {
        if (state.compareAndSet(State.HELD, State.RELEASED)) {
            bytes.release();
        }
    }
}
