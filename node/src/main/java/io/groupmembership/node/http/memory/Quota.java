package io.groupmembership.node.http.memory;

import java.util.concurrent.atomic.AtomicLong;

/** An amount that many users share, usually of bytes. Nobody waits for it. Thread-safe. */
public final class Quota {
    private final long limit;
    private final AtomicLong used = new AtomicLong();

    public Quota(long limit) {
        this.limit = limit;
    }

    /** Takes all of the amount, or nothing. A negative amount is given back. */
    public boolean tryAcquire(long amount) {
        return tryAcquire(amount, 0);
    }

    /** @param reserve how much must be left for others */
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
