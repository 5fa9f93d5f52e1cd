package io.groupmembership.membership.state;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.membership.kv.KvEntry;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Keeps members with a lease out of a restored cluster until the leases of the old cluster have expired. Otherwise one
 * of them could lead while a member of the old cluster still believes that it does.
 *
 * <p>The restore records the length of the wait. The old cluster was stopped before any node of the new one started, so
 * each node counts from its own start. The first one to finish ends the wait for all. The records are values in the
 * key-value store, so they need no format level, and backups include them. The restore also writes the record of the
 * end in advance, and that applies once the record of the wait is deleted. This works in a full store, which refuses
 * writes but allows deletions.
 *
 * <p>An epoch has no record if a forced recovery began it, or an older release restored it. Then the wait is over if a
 * member has a lease. Otherwise it lasts for the longest lease that this node first sees, which the survivor of a
 * recovery has waited for already. Not thread-safe.
 */
public class RestoreLeaseWait {
    /** The key that records the wait. No namespace can begin like it. */
    private static final String WAIT = "_restore/wait";

    private static final String END = "_restore/end";

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final long startedNanos;
    private long unrecordedMillis;

    private record Recorded(long recoveryEpoch, long millis) {
        private static final int BYTES = 2 * Long.BYTES;

        /** A cluster that was never restored or recovered has nothing to wait for. */
        static final Recorded NONE = new Recorded(0, 0);

        static Recorded in(MembershipState state) {
            return state.kv(WAIT)
                    .or(() -> state.kv(END))
                    .map(entry -> ByteBuffer.wrap(entry.value()))
                    .filter(value -> value.remaining() == BYTES)
                    .map(value -> new Recorded(value.getLong(), value.getLong()))
                    .orElse(NONE);
        }

        byte[] value() {
            return ByteBuffer.allocate(BYTES)
                    .putLong(recoveryEpoch)
                    .putLong(millis)
                    .array();
        }
    }

    /**
     * Creates the wait of one node.
     *
     * @param startedNanos when this node started
     */
    public RestoreLeaseWait(long startedNanos) {
        this.startedNanos = startedNanos;
    }

    /**
     * Records the wait, even in a full store. It allocates no version, so that later versions match those on a founding
     * node of an older release.
     */
    static void begin(KvStore store, long recoveryEpoch, long millis) {
        store.restore(WAIT, new KvEntry(new Recorded(recoveryEpoch, millis).value(), store.lastVersion()));
        store.restore(END, new KvEntry(new Recorded(recoveryEpoch, 0).value(), store.lastVersion()));
    }

    /** Returns the length of a wait that has not ended, of any epoch; otherwise 0. */
    static long recordedMillis(MembershipState state) {
        return Recorded.in(state).millis();
    }

    /** Returns whether the state says that the wait is over, or that there was none. */
    public static boolean hasEnded(MembershipState state) {
        return Recorded.in(state).equals(new Recorded(state.recoveryEpoch(), 0));
    }

    /** Returns the time until members with a lease may join; 0 if they may now. */
    public long remainingNanos(MembershipState state, long nowNanos) {
        return Math.max(0, lengthMillis(state) * NANOS_PER_MILLI - (nowNanos - startedNanos));
    }

    protected long lengthMillis(MembershipState state) {
        Recorded recorded = Recorded.in(state);
        if (recorded.recoveryEpoch() == state.recoveryEpoch()) {
            return recorded.millis();
        }
        if (state.hasMemberWithLease()) {
            return 0;
        }
        if (unrecordedMillis == 0) {
            unrecordedMillis = state.longestHeldLeaseMillis();
        }
        return unrecordedMillis;
    }

    /** Returns the command that records the end of the wait, if that is due and the store has room for it. */
    public Optional<Command> endCommand(MembershipState state, long nowNanos) {
        if (hasEnded(state) || remainingNanos(state, nowNanos) > 0) {
            return Optional.empty();
        }
        if (state.kv(WAIT).isPresent()) {
            return Optional.of(new Command.KvDelete(WAIT, new KvCondition.Always()));
        }
        byte[] value = new Recorded(state.recoveryEpoch(), 0).value();
        return state.store().hasRoom(END, value)
                ? Optional.of(new Command.KvPut(END, value, new KvCondition.Always()))
                : Optional.empty();
    }
}
