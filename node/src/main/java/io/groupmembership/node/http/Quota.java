package io.groupmembership.node.http;

import java.util.concurrent.atomic.AtomicLong;

/** An amount that many users share, usually of bytes. Nobody waits for it. Thread-safe. */
public final class Quota {
    private final long limit;
    private final AtomicLong used = new AtomicLong();

    public Quota(long limit) {
        this.limit = limit;
    }

    /** Takes all of the amount, or nothing. A negative amount is given back. */
    public boolean tryTake(long amount) {
        return tryTake(amount, 0);
    }

    /** @param reserve how much must be left for others */
    boolean tryTake(long amount, long reserve) {
        long most = amount <= 0 ? Long.MAX_VALUE : limit - reserve - amount;
        return used.getAndUpdate(now -> now <= most ? now + amount : now) <= most;
    }

    public void giveBack(long amount) {
        used.addAndGet(-amount);
    }

    public long used() {
        return used.get();
    }

    public long limit() {
        return limit;
    }
}
