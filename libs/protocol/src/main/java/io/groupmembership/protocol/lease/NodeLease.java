package io.groupmembership.protocol.lease;

/**
 * How long a node may confirm members: while the other nodes surely still count it as live.
 *
 * <p>The rule: the node generates a random number, and the leader commits it. When the node applies its own number, it
 * knows that the cluster had not given its members to others when it <em>generated</em> the number. So it may confirm
 * for A from that moment. If the lease counted from applying, a delayed node would confirm for too long. Nodes that
 * take over its members wait for A as well, and longer.
 *
 * <p>A number that the node does not remember was generated before it started, and does not count.
 *
 * <p>Invariant: the end never moves back. Not thread-safe.
 */
public class NodeLease {
    /** The most uncommitted numbers to keep; at two a second the dropped ones are older than any A. */
    private static final int REMEMBERED = 64;

    private final long termNanos;
    private final long[] numbers = new long[REMEMBERED];
    private final long[] madeNanos = new long[REMEMBERED];
    private int made;
    private boolean held;
    private long endNanos;

    /** @param termNanos the duration of the node's lease (A) */
    public NodeLease(long termNanos) {
        this.termNanos = termNanos;
    }

    /** Records a number that was generated now. */
    public void make(long number, long nowNanos) {
        numbers[made % REMEMBERED] = number;
        madeNanos[made % REMEMBERED] = nowNanos;
        made++;
    }

    /**
     * Extends the lease when the node applies a committed number. Returns false if this process did not generate that
     * number, or did so long ago.
     */
    public boolean applied(long number) {
        for (int i = 0; i < Math.min(made, REMEMBERED); i++) {
            if (numbers[i] == number) {
                extend(madeNanos[i] + termNanos);
                return true;
            }
        }
        return false;
    }

    private void extend(long end) {
        if (!held || end - endNanos > 0) {
            endNanos = end;
            held = true;
        }
    }

    public boolean isHeld(long nowNanos) {
        return held && endNanos - nowNanos > 0;
    }
}
