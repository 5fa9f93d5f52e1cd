package io.groupmembership.sidecar.rules.promise;

import java.util.OptionalLong;

/**
 * Decides which processes may learn an agent's incarnation, if the agent does not start the application itself. These
 * are the processes of a run that had begun before the agent sent the join for that incarnation.
 *
 * <p>The next run begins only after the last one has ended. So of all runs that had begun before the join, at most one
 * is still alive to ask after the join, and no two runs get the same incarnation. A process that began later gets
 * nothing, even if the nodes still see the same run: their data may be some seconds old.
 *
 * <p>Such a process may belong to the next run, or to no run, like one of {@code kubectl exec}. If the nodes had bound
 * the membership to a run before it began, they can tell, and end the membership only if that run has ended. Otherwise
 * the agent joins again.
 */
public class Lending {
    /** How far the least precise boot clock may be ahead. */
    static final long CLOCK_STEP_NANOS = 10_000_000;

    private volatile long sinceNanos;
    private volatile OptionalLong boundNanos = OptionalLong.empty();

    /** @param askedNanos the time at which the join was sent, by the boot clock */
    public void accepted(long askedNanos) {
        sinceNanos = askedNanos - CLOCK_STEP_NANOS;
        boundNanos = OptionalLong.empty();
    }

    /** Records when a view first showed that the nodes have bound the membership to a run. */
    public void bound(long nowNanos) {
        if (boundNanos.isEmpty()) {
            boundNanos = OptionalLong.of(nowNanos + CLOCK_STEP_NANOS);
        }
    }

    /**
     * Returns whether a process started after the nodes had bound the membership to a run. If so, the nodes decide
     * whether the membership ends, and the agent need not join again.
     */
    public boolean isLeftToNodes(long startedNanos) {
        OptionalLong bound = boundNanos;
        return bound.isPresent() && startedNanos - bound.getAsLong() > 0;
    }

    /** @param startedNanos the start of the requesting process's run, by the boot clock, or slightly later */
    public boolean mayHave(long startedNanos) {
        return startedNanos - sinceNanos < 0;
    }
}
