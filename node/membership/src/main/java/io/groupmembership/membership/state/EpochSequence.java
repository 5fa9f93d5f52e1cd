package io.groupmembership.membership.state;

import io.groupmembership.protocol.Limits;

/**
 * Generates numbers that are never reused: each is the recovery epoch, shifted by {@value #EPOCH_SHIFT} bits, plus a
 * count. The two are added, not combined bit by bit, so that numbers stay unique even if a count ever outgrows its
 * bits.
 */
final class EpochSequence {
    static final int EPOCH_SHIFT = Limits.EPOCH_SHIFT;

    private long recoveryEpoch;
    private long joins;

    EpochSequence(long recoveryEpoch, long joins) {
        this.recoveryEpoch = recoveryEpoch;
        this.joins = joins;
    }

    long recoveryEpoch() {
        return recoveryEpoch;
    }

    long joins() {
        return joins;
    }

    /** Returns the number for a count of this epoch. */
    long of(long count) {
        return (recoveryEpoch << EPOCH_SHIFT) + count;
    }

    /** Returns the latest incarnation, which is also the largest. */
    long lastIncarnation() {
        return of(joins);
    }

    long nextIncarnation() {
        joins++;
        return lastIncarnation();
    }

    /** Begins an epoch: all further numbers are larger than all earlier ones. */
    void beginEpoch(long laterEpoch) {
        recoveryEpoch = laterEpoch;
    }
}
