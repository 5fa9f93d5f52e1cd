package io.groupmembership.protocol.client;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The time in which this process leads. Once it has ended, it is never valid again. Thread-safe. */
public final class Term {
    private final long token;
    private final BooleanSupplier leads;
    private final CountDownLatch lost;
    private volatile boolean ended;

    Term(long token, BooleanSupplier leads, CountDownLatch lost) {
        this.token = token;
        this.leads = leads;
        this.lost = lost;
    }

    /** The fencing token. Send it with each write. */
    public long token() {
        return token;
    }

    /** Whether the work may go on now. Ask before each piece of work; it does no I/O. */
    public boolean isValid() {
        if (lost.getCount() == 0 || !leads.getAsBoolean()) {
            ended = true;
        }
        return !ended;
    }

    /** Waits for that long, but only until the term ends. Returns {@link #isValid}. */
    public boolean sleep(Duration time) throws InterruptedException {
        return isValid() && !lost.await(TimeUnit.NANOSECONDS.convert(time), TimeUnit.NANOSECONDS) && isValid();
    }
}
