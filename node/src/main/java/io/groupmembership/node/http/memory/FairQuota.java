package io.groupmembership.node.http.memory;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Shares a quota among namespaces, for work that can't be interrupted. A lone namespace may use all of it. Once a
 * namespace within an equal share was refused, those above it can't begin more work for a while. Thread-safe.
 */
public final class FairQuota {
    /** This is several times the delay after which a refused client retries. */
    static final Duration GIVE_WAY_TIME = Duration.ofSeconds(5);

    private final Quota quota;
    private final LongSupplier clock;
    private final Holdings holdings = new Holdings();
    private String refused = "";
    private long givesWayUntilNanos;

    public FairQuota(long limit) {
        this(limit, System::nanoTime);
    }

    FairQuota(long limit, LongSupplier clock) {
        this.quota = new Quota(limit);
        this.clock = clock;
        this.givesWayUntilNanos = clock.getAsLong();
    }

    /** Whether new work of this namespace must be refused, so that another one gets its share. */
    public synchronized boolean mustGiveWay(String namespace) {
        return clock.getAsLong() - givesWayUntilNanos < 0
                && holdings.of(namespace) > holdings.equalShare(quota.limit(), refused);
    }

    /**
     * Acquires the whole amount, or nothing.
     *
     * @param reserve what must be left for smaller amounts. A namespace that others crowd out may take half of it
     */
    public synchronized boolean tryAcquire(String namespace, long amount, long reserve) {
        long held = holdings.of(namespace);
        boolean isCrowded = holdings.total() > held && held + amount <= holdings.equalShare(quota.limit(), namespace);
        if (quota.tryAcquire(amount, isCrowded ? reserve / 2 : reserve)) {
            holdings.add(namespace, amount);
            return true;
        }
        if (isCrowded) {
            refused = namespace;
            givesWayUntilNanos = clock.getAsLong() + GIVE_WAY_TIME.toNanos();
        }
        return false;
    }

    public synchronized void release(String namespace, long amount) {
        holdings.add(namespace, -amount);
        quota.release(amount);
    }

    /** Returns the quota of all namespaces together, for reading only. */
    Quota total() {
        return quota;
    }

    public long used() {
        return quota.used();
    }

    public long limit() {
        return quota.limit();
    }
}
