package io.groupmembership.membership;

/**
 * An amount of memory and disk: what a state takes, what a request adds, or what a node can hold.
 *
 * @param memoryBytes the size on a node's heap
 * @param diskBytes the size in one snapshot
 */
public record StateSize(long memoryBytes, long diskBytes) {
    public static final StateSize ZERO = new StateSize(0, 0);

    public StateSize plus(StateSize other) {
        return new StateSize(memoryBytes + other.memoryBytes, diskBytes + other.diskBytes);
    }

    /** Returns by how much this size exceeds the other, or 0 if it does not. */
    public StateSize excessOver(StateSize other) {
        return new StateSize(Math.max(0, memoryBytes - other.memoryBytes), Math.max(0, diskBytes - other.diskBytes));
    }

    public boolean fitsInto(StateSize capacity) {
        return memoryBytes <= capacity.memoryBytes && diskBytes <= capacity.diskBytes;
    }
}
