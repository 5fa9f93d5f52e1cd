package io.groupmembership.membership.simulation;

import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Member;
import io.groupmembership.protocol.lease.Drift;
import java.util.Optional;

/** The times in docs/guarantees.md, and the exceptions in docs/reference/timing.md. Change both together. */
final class FailoverTimes {
    static final long JOIN_NANOS = 30 * World.SECOND;

    /** After a node or a connection has failed or come back. */
    static final long RETRY_NANOS = 10 * World.SECOND;

    /** The longest time for which an agent stays out after the nodes could not reach it. */
    static final long STAY_OUT_NANOS = 300 * World.SECOND;

    /** The longest wait of a node that keeps restarting, with the time that it needs to catch up. */
    static final long RETURN_NANOS = 70 * World.SECOND;

    private static final long MARGIN_NANOS = 3 * World.SECOND;
    private static final long DISCONNECTED_NANOS = 11 * World.SECOND;
    private static final long CONFIRMATION_NANOS = 6 * World.SECOND;

    private final Simulation simulation;
    private final GroundTruth conditions;

    FailoverTimes(Simulation simulation) {
        this.simulation = simulation;
        conditions = simulation.groundTruth;
    }

    private static long failoverNanos(GroupPolicy policy) {
        return (policy.leaseMillis() + 2 * policy.intervalMillis()) * World.MILLI + MARGIN_NANOS;
    }

    /** A lease, two intervals and the margin, of the longest policy that has counted since then. */
    long failoverNanos(long sinceNanos) {
        return conditions.policiesSince(sinceNanos).stream()
                .mapToLong(FailoverTimes::failoverNanos)
                .max()
                .orElseThrow();
    }

    /** The same, but a group that outlasts outages has the time of the default policy. */
    long handoverNanos(long sinceNanos) {
        return conditions.policiesSince(sinceNanos - failoverNanos(sinceNanos)).stream()
                        .allMatch(GroupPolicy::outlasts)
                ? failoverNanos(GroupPolicy.DEFAULT)
                : failoverNanos(sinceNanos);
    }

    /** How long this member may hold work without doing it. */
    long nanos(Agent holder, Member member, boolean runsOtherWork, long sinceNanos) {
        long troubleNanos = Math.min(sinceNanos, conditions.fitNanos(holder));
        long failoverNanos = failoverNanos(troubleNanos) + formerLeaseNanos(member, troubleNanos);
        if (conditions.unfit(holder).equals(Optional.of(GroundTruth.Unfit.DISCONNECTED))) {
            long intervalMillis = longestIntervalMillis(troubleNanos);
            // the sidecar takes its application for working until the last promise has run out
            boolean awaitsPromise = holder instanceof PodAgent ofPod
                    && ofPod.pod.hasEndedRunOf(member)
                    && conditions.apiOutageNanos >= troubleNanos;
            // an agent that keeps its stream sends its first request only then
            boolean noticesLate =
                    holder.host.mayHaveStream() && member.eligibility().drained();
            long promiseMillis =
                    (awaitsPromise || noticesLate) && !conditions.policy().outlasts()
                            ? conditions.policy().leaseMillis()
                            : 0;
            long confirmationNanos = runsOtherWork ? 2 * intervalMillis * World.MILLI + CONFIRMATION_NANOS : 0;
            return failoverNanos
                    + (intervalMillis + promiseMillis) * World.MILLI
                    + DISCONNECTED_NANOS
                    + confirmationNanos;
        }
        return conditions.policy().outlasts() && canHandOver(holder, member, troubleNanos - failoverNanos)
                ? handoverNanos(troubleNanos)
                : failoverNanos;
    }

    /** How long a disconnected standby may stay next in line. */
    long passOverNanos(long sinceNanos) {
        return 3 * longestIntervalMillis(sinceNanos) * World.MILLI + DISCONNECTED_NANOS + 2 * MARGIN_NANOS;
    }

    private long longestIntervalMillis(long sinceNanos) {
        return conditions.policiesSince(sinceNanos).stream()
                .mapToLong(GroupPolicy::intervalMillis)
                .max()
                .orElseThrow();
    }

    /** A node that restarts or takes a member over may not know that a longer lease of an earlier policy has ended. */
    long formerLeaseNanos(Member member, long sinceNanos) {
        long longestNanos = member.longestLeaseMillis() * World.MILLI;
        long countedMillis = conditions.policiesSince(sinceNanos).stream()
                .mapToLong(GroupPolicy::leaseMillis)
                .max()
                .orElseThrow();
        long horizonNanos = sinceNanos - Drift.BOUND.waited(longestNanos) - RETRY_NANOS;
        boolean mayCount = conditions.nodesChangedNanos > horizonNanos
                || conditions.policiesSince(horizonNanos).size() > 1;
        return mayCount ? Math.max(0, longestNanos - countedMillis * World.MILLI) : 0;
    }

    /** Whether the agent, or a process that outlives it, can tell the nodes that nothing runs. */
    private boolean canHandOver(Agent holder, Member member, long sinceNanos) {
        boolean hasEnded = !holder.heartbeat.holds(member.incarnation()) || !holder.alive;
        boolean lostGoodbye = holder.isPod()
                ? conditions.apiOutageNanos > sinceNanos
                : (holder.isReleased || !holder.options.hasSupervisor()) && conditions.nodesChangedNanos > sinceNanos;
        return !holder.needsItsLease
                && holder.heartbeat.incarnation() == member.incarnation()
                && Math.max(holder.host.disconnectedNanos, holder.host.heartbeatsCutNanos) < sinceNanos
                && !(hasEnded && lostGoodbye);
    }

    /**
     * Whether no time is promised for the work that this member holds.
     *
     * @param isReplaceable whether other members can take all its work, and no rule protects it from a removal
     */
    boolean isException(Agent holder, boolean runsOtherWork, boolean isReplaceable) {
        if (!holder.alive || holder.left || holder.host.heartbeatsAreCut) {
            return false;
        }
        if (!holder.host.isConnected() && (holder.isReleased || (runsOtherWork && !isReplaceable))) {
            return true;
        }
        if (conditions.lacksApiServer(holder) && !conditions.hasJoined(holder)) {
            boolean onlyPolled = holder.applications.stream().allMatch(one -> one.kind == Application.Kind.POLLS);
            return holder.isReleased || (onlyPolled && !holder.applicationRuns());
        }
        return holder.isReleased && conditions.unfit(holder).isPresent() && runsOtherWork;
    }

    boolean isOver(long sinceNanos, long nanos) {
        return simulation.world.now() - sinceNanos
                > (simulation.plan.clocksDrift() ? Drift.BOUND.waited(nanos) : nanos);
    }
}
