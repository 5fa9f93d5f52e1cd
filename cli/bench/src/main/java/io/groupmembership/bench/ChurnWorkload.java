package io.groupmembership.bench;

import java.net.URI;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Makes a member join and leave, again and again. Each change is a separate command and view. */
final class ChurnWorkload {
    private static final int NOT_FOUND = 404;

    private final BenchGroup group;
    private final long maxChanges;
    private final AtomicLong begun = new AtomicLong();
    private final AtomicLong clients = new AtomicLong();
    private final AtomicLong done = new AtomicLong();

    /** @param maxChanges the number of changes to make */
    ChurnWorkload(BenchGroup group, long maxChanges) {
        this.group = group;
        this.maxChanges = maxChanges;
    }

    /** How many changes were acknowledged. */
    long done() {
        return done.get();
    }

    ClosedLoopLoad.Work work(URI server) {
        long member = clients.getAndIncrement();
        byte[] join = group.plainJoin(server).set(0, member).bytes();
        byte[] leave = group.leave(server).set(0, member).bytes();
        return new ClosedLoopLoad.Work() {
            private boolean isMember;

            @Override
            public byte @Nullable [] next() {
                // members that have joined always leave again, even beyond the limit
                if (!isMember && begun.getAndAdd(2) >= maxChanges) {
                    return null;
                }
                return isMember ? leave : join;
            }

            @Override
            public int acknowledged(int status, BenchConnection connection) {
                // a repeated removal finds no member
                if (status >= 300 && !(isMember && status == NOT_FOUND)) {
                    return 0;
                }
                isMember = !isMember;
                done.incrementAndGet();
                return 1;
            }
        };
    }
}
