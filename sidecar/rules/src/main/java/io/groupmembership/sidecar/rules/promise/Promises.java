package io.groupmembership.sidecar.rules.promise;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The answers "this is yours until T" that an agent has given, and that a reader may still rely on.
 *
 * <p>The rule: a promise lasts until its time has run out, its reader has given it back, or its reader is known to be
 * gone. What was promised must not go to anybody else before that. Only a reader with a name can give a promise back,
 * because readers without one can't be told apart.
 *
 * <p>Not thread-safe.
 */
public class Promises {
    /** Stands for all readers without a name. */
    public static final String UNNAMED = "";

    /** The promises of further readers count as unnamed ones. */
    static final int MAX_READERS = 1_000;

    public record Promise(long token, long endNanos) {}

    /** The latest promise to each reader. It ends last, because a lease never gets shorter. */
    private final Map<String, Promise> promises = new HashMap<>();

    /** Records a promise. Call this before the answer is sent. */
    public void make(String reader, long token, long untilNanos, long nowNanos) {
        dropExpired(nowNanos);
        boolean hasRoom = promises.size() < MAX_READERS || promises.containsKey(reader);
        promises.put(hasRoom ? reader : UNNAMED, new Promise(token, untilNanos + Lending.CLOCK_STEP_NANOS));
    }

    /** The latest promise that this reader may still rely on. */
    public Optional<Promise> to(String reader, long nowNanos) {
        dropExpired(nowNanos);
        return Optional.ofNullable(promises.get(reader));
    }

    /** Ends the promise to a named reader that has stopped, and ignores all answers that it has been sent so far. */
    public void giveBack(String reader) {
        if (!reader.equals(UNNAMED)) {
            promises.remove(reader);
        }
    }

    /** Drops the promises to all other readers. Call this only when they are known to be gone. */
    public void retainOnly(Set<String> readers) {
        promises.keySet().retainAll(readers);
    }

    /** The time until the last promise runs out; 0 if there is none. */
    public long leftNanos(long nowNanos) {
        long left = 0;
        for (Promise promise : promises.values()) {
            left = Math.max(left, promise.endNanos - nowNanos);
        }
        return left;
    }

    /** Whether these readers have all promises that still count. */
    public boolean areAllHeldBy(Set<String> readers, long nowNanos) {
        dropExpired(nowNanos);
        return readers.containsAll(promises.keySet());
    }

    private void dropExpired(long nowNanos) {
        promises.values().removeIf(promise -> promise.endNanos - nowNanos <= 0);
    }
}
