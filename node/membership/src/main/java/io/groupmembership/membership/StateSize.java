package io.groupmembership.membership;

/**
 * The room that a state takes, that a request adds, or that a node has for it.
 *
 * @param memoryBytes on a node's heap
 * @param diskBytes in one snapshot
 */
public record StateSize(long memoryBytes, long diskBytes) {
    public static final StateSize ZERO = new StateSize(0, 0);

    public StateSize plus(StateSize other) {
        return new StateSize(memoryBytes + other.memoryBytes, diskBytes + other.diskBytes);
    }

    /** By how much this is larger than the other; never negative. */
    public StateSize excessOver(StateSize other) {
        return new StateSize(Math.max(0, memoryBytes - other.memoryBytes), Math.max(0, diskBytes - other.diskBytes));
    }

    public boolean fitsInto(StateSize capacity) {
        return memoryBytes <= capacity.memoryBytes && diskBytes <= capacity.diskBytes;
    }
}
