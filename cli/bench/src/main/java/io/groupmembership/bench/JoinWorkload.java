package io.groupmembership.bench;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Joins numbered members to a group, singly or in batches, and keeps their keys for their heartbeats. */
final class JoinWorkload {
    private static final byte[] JOINED = "\"status\":201".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] ALREADY_IN = "\"status\":200".getBytes(StandardCharsets.US_ASCII);

    private final BenchGroup group;
    private final MemberKeys keys;
    private final long maxMembers;
    private final boolean endless;
    private final AtomicLong nextMember = new AtomicLong();

    private JoinWorkload(BenchGroup group, MemberKeys keys, long maxMembers, boolean endless) {
        this.group = group;
        this.keys = keys;
        this.maxMembers = maxMembers;
        this.endless = endless;
    }

    /** Joins each member once; the work ends with member {@code maxMembers}. */
    static JoinWorkload once(BenchGroup group, MemberKeys keys, long maxMembers) {
        return new JoinWorkload(group, keys, maxMembers, false);
    }

    /**
     * Joins the first {@code maxMembers} members again and again: an unlimited number of requests, but no more members.
     */
    static JoinWorkload endless(BenchGroup group, MemberKeys keys, long maxMembers) {
        return new JoinWorkload(group, keys, maxMembers, true);
    }

    /** How many members have been requested so far. */
    long members() {
        return Math.min(maxMembers, nextMember.get());
    }

    /** Sends single joins. */
    ClosedLoopLoad.Work single(URI server) {
        RequestTemplate template = group.join(server);
        return new ClosedLoopLoad.Work() {
            @Override
            public byte @Nullable [] next() {
                long request = nextMember.getAndIncrement();
                if (request >= maxMembers && !endless) {
                    return null;
                }
                long member = request % maxMembers;
                return template.set(0, request).set(1, member).set(2, member).bytes();
            }

            @Override
            public int acknowledged(int status, BenchConnection connection) {
                if (status != 201 && status != 200) {
                    return 0;
                }
                connection.extractKeys(keys);
                return 1;
            }
        };
    }

    /** Sends batches. */
    ClosedLoopLoad.Work batched(URI server, int size) {
        RequestTemplate template = group.batch(server, size);
        return new ClosedLoopLoad.Work() {
            @Override
            public byte @Nullable [] next() {
                long first = nextMember.getAndAdd(size);
                if (first + size > maxMembers && !endless) {
                    return null;
                }
                template.set(0, first);
                for (int i = 0; i < size; i++) {
                    long member = (first + i) % maxMembers;
                    template.set(1 + 2 * i, member).set(2 + 2 * i, member);
                }
                return template.bytes();
            }

            @Override
            public int acknowledged(int status, BenchConnection connection) {
                if (status != 200) {
                    return 0;
                }
                connection.extractKeys(keys);
                return connection.count(JOINED) + connection.count(ALREADY_IN);
            }
        };
    }

    /** Sends linearizable reads, without end. */
    static ClosedLoopLoad.Work reading(BenchGroup group, URI server) {
        RequestTemplate template = group.read(server);
        return new ClosedLoopLoad.Work() {
            @Override
            public byte[] next() {
                return template.bytes();
            }

            @Override
            public int acknowledged(int status, BenchConnection connection) {
                return status == 200 ? 1 : 0;
            }
        };
    }
}
