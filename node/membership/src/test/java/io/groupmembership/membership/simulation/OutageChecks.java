package io.groupmembership.membership.simulation;

import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.protocol.lease.Drift;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that the product causes no outage in {@link Plan#ofLiveness}.
 *
 * <ol>
 *   <li>Work that runs keeps its lease while heartbeats get through, whatever happens to HTTP or to the policy,
 *       unless its member is disconnected and leaves other work idle. If most owners are disconnected, a shard that
 *       was recalled for balance does not count as such work.
 *   <li>No planned move goes to a member that was already dead, silent, stopping or disconnected.
 *   <li>A member whose heartbeats get through is removed only if it holds work that another member could take.
 * </ol>
 */
final class OutageChecks {
    /** A member may fail between its probe and the move. */
    private static final long PROBE_NANOS = 3 * World.SECOND;

    /** An agent needs this long to notice a silent stream. */
    private static final long NOTICE_NANOS = 8 * World.SECOND;

    private final Simulation simulation;
    private final World world;
    private final GroundTruth conditions;
    private final FailoverTimes times;
    private final Set<Long> crashed = new HashSet<>();
    private final Map<Integer, Long> holders = new HashMap<>();

    /** By incarnation: when it last held a job beside a member that the nodes could take for available. */
    private final Map<Long, Long> replaceableNanos = new HashMap<>();

    /** By job: when no able member was last in line for it. */
    private final Map<Integer, Long> heirlessNanos = new HashMap<>();

    /** When each disconnected agent last held work that did not run. */
    private final Map<Agent, Long> idleWorkNanos = new HashMap<>();

    private Set<Agent> working = Set.of();
    private List<Member> members = List.of();

    OutageChecks(Simulation simulation, FailoverTimes times) {
        this.simulation = simulation;
        this.times = times;
        world = simulation.world;
        conditions = simulation.groundTruth;
    }

    void observe(Set<Agent> nowWorking, List<Member> nowMembers) {
        working = nowWorking;
        members = nowMembers;
    }

    private Agent agentOf(Member member) {
        return (Agent) simulation.clientOf(member);
    }

    /** Faults before this time have no effect on a lease any more. */
    private long horizonNanos() {
        return world.now() - Drift.BOUND.waited(times.failoverNanos(world.now()) + FailoverTimes.RETRY_NANOS);
    }

    private boolean hasHadHeartbeats(Agent agent, Member member, long sinceNanos) {
        return agent.alive
                && agent.heartbeat.holds(member.incarnation())
                && Math.max(agent.host.heartbeatsCutNanos, conditions.outageNanos) < sinceNanos;
    }

    // ---- stops

    void onWorkIdle(Agent holder) {
        if (!holder.host.isConnected()) {
            idleWorkNanos.put(holder, world.now());
        }
    }

    void onLeaseExpired(Agent agent) {
        // a stalled member may reconnect and start its work when its lease is nearly over
        boolean hasJustRecovered = agent.host.isConnected() && agent.host.disconnectedNanos > horizonNanos();
        boolean blocksResize = !agent.host.isConnected()
                && conditions
                        .state()
                        .shardSummary(Faults.PAYMENTS)
                        .filter(shards -> shards.nextCount() != shards.count())
                        .isPresent();
        if (working.contains(agent)
                && !blocksResize
                && !hasJustRecovered
                && idleWorkNanos.getOrDefault(agent, Host.NEVER) < horizonNanos()
                && !(agent.isReleased && conditions.policiesSince(world.now()).size() > 1)
                && conditions
                        .memberOf(agent)
                        .filter(member ->
                                member.revocation() == null && hasHadHeartbeats(agent, member, horizonNanos()))
                        .filter(member -> !conditions.hasLostDoubleSeat(member))
                        .isPresent()) {
            throw new Violation(
                    "needless stop: the work of " + agent.name() + " ends, although its heartbeats get through");
        }
    }

    // ---- moves

    /** What the nodes could have known for this long. A released agent does not say that it is stopping or disconnected. */
    private Optional<GroundTruth.Unfit> knownUnfit(Member member, long nanos) {
        Agent agent = agentOf(member);
        long sinceNanos = Math.max(conditions.fitNanos(agent), agent.host.changedNanos);
        return conditions.unfit(agent).filter(why -> switch (why) {
            case GONE, SILENT -> times.isOver(sinceNanos, nanos);
            case STOPPING -> !agent.isReleased && times.isOver(sinceNanos, nanos);
            case DISCONNECTED ->
                !agent.isReleased && !agent.host.mayHaveStream() && times.isOver(sinceNanos, nanos + NOTICE_NANOS);
        });
    }

    /** A planner gives work to this incarnation. */
    void onPlanned(int job, long transferee) {
        members.stream()
                .filter(member -> member.incarnation() == transferee)
                .forEach(member -> checkTransferee("plan", job, member, PROBE_NANOS));
    }

    private void checkTransferee(String what, int job, Member transferee, long nanos) {
        knownUnfit(transferee, nanos).ifPresent(why -> {
            throw new Violation("bad " + what + ": " + LivenessChecks.nameOf(job) + " goes to "
                    + agentOf(transferee).name() + ", which " + why.text);
        });
    }

    /** @param transferees the able members that could take the job */
    void onHeld(int job, Optional<Member> holder, List<Member> transferees) {
        if (transferees.stream()
                .noneMatch(transferee -> job != LivenessChecks.LEAD
                        || (transferee.leadOrder() != 0 && !holder.equals(Optional.of(transferee))))) {
            heirlessNanos.put(job, world.now());
        }
        Long before = holders.put(job, holder.map(Member::incarnation).orElse(0L));
        if (holder.isEmpty()) {
            return;
        }
        Member member = holder.get();
        if (!agentOf(member).host.isConnected()
                && members.stream()
                        .anyMatch(other -> !other.equals(member)
                                && !other.eligibility().drained()
                                && knownUnfit(other, PROBE_NANOS).isEmpty())) {
            replaceableNanos.put(member.incarnation(), world.now());
        }
        boolean isHandover =
                before != null && before != 0 && before != member.incarnation() && !crashed.contains(before);
        long settledNanos = Math.max(heirlessNanos.getOrDefault(job, 0L), conditions.nodesChangedNanos);
        if (isHandover && times.isOver(settledNanos, 2 * FailoverTimes.RETRY_NANOS)) {
            checkTransferee("handover", job, member, PROBE_NANOS);
        }
        // with a long lease, a dead member must not get the lead even if no other standby could
        if (isHandover
                && job == LivenessChecks.LEAD
                && !agentOf(member).alive
                && !member.spec().standsBy()
                && members.stream().anyMatch(former -> before != null && former.incarnation() == before)
                && conditions.policiesSince(world.now()).stream().allMatch(GroupPolicy::outlasts)
                && times.isOver(
                        Math.max(conditions.apiOutageNanos, conditions.nodesChangedNanos),
                        2 * FailoverTimes.RETRY_NANOS)) {
            checkTransferee("last standby", job, member, PROBE_NANOS);
        }
    }

    // ---- removals

    void onLeft(Member member, LeaveReason reason) {
        if (reason != LeaveReason.LEFT) {
            crashed.add(member.incarnation());
        }
        Agent agent = agentOf(member);
        long horizonNanos = horizonNanos() - Drift.BOUND.waited(times.formerLeaseNanos(member, world.now()));
        boolean programHasEnded = agent instanceof PodAgent ofPod && ofPod.pod.hasEndedRunOf(member);
        if (reason == LeaveReason.CRASHED
                && !programHasEnded
                && hasHadHeartbeats(agent, member, horizonNanos)
                && replaceableNanos.getOrDefault(member.incarnation(), Host.NEVER) < horizonNanos) {
            throw new Violation("needless removal: " + agent.name() + " held no work that another member could take");
        }
    }
}
