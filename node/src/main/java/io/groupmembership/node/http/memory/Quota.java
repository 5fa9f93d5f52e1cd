package io.groupmembership.node.http.memory;

import java.util.concurrent.atomic.AtomicLong;

/** A limited amount, usually of bytes, that many users share. Acquiring it never blocks. Thread-safe. */
public final class Quota {
    private final long limit;
    private final AtomicLong used = new AtomicLong();

    public Quota(long limit) {
        this.limit = limit;
    }

    /** Acquires the whole amount, or nothing. A negative amount is released. */
    public boolean tryAcquire(long amount) {
        return tryAcquire(amount, 0);
    }

    /** Acquires the amount only if at least {@code reserve} is left for others. */
    public boolean tryAcquire(long amount, long reserve) {
        long max = amount <= 0 ? Long.MAX_VALUE : limit - reserve - amount;
        return used.getAndUpdate(now -> now <= max ? now + amount : now) <= max;
    }

    public void release(long amount) {
        used.addAndGet(-amount);
    }

    public long used() {
        return used.get();
    }

    public long limit() {
        return limit;
    }
}
