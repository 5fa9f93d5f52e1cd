package io.groupmembership.protocol.heartbeat;

/**
 * What a disconnected member runs. The nodes know what it holds, so they can tell whether some of that is idle.
 *
 * @param shards how many shards it runs, or is still stopping
 */
public record RunningWork(Lead lead, int shards) {
    /** An agent need not say what it runs. It then counts as running all that it holds. */
    public static final RunningWork UNKNOWN = new RunningWork(Lead.UNUSED, Integer.MAX_VALUE);

    /** What the application does with the lead. The order is part of the format. */
    public enum Lead {
        UNUSED,
        AWAITED,
        RUNNING
    }

    static RunningWork ofCode(long code) {
        long lead = (code >>> Integer.SIZE) - 1;
        return lead < 0 || lead > Lead.RUNNING.ordinal() || (int) code < 0
                ? UNKNOWN
                : new RunningWork(Lead.values()[(int) lead], (int) code);
    }

    long code() {
        // the first equals of a record generates code, which delays an agent's start
        boolean isUnknown = lead == UNKNOWN.lead && shards == UNKNOWN.shards;
        return isUnknown ? 0 : ((lead.ordinal() + 1L) << Integer.SIZE) | shards;
    }
}
