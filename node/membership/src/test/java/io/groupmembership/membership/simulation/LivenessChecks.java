package io.groupmembership.membership.simulation;

import io.groupmembership.membership.GroupView;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.MemberChangeType;
import io.groupmembership.membership.ShardMap;
import io.groupmembership.membership.ShardSummary;
import io.groupmembership.membership.ViewChange;
import io.groupmembership.membership.state.MembershipState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Checks four times a second, while faults last, that somebody does the work.
 *
 * <p>The property: if a majority of the nodes and one able member have been healthy for the {@linkplain FailoverTimes
 * documented time}, the leader's program runs, and so does each shard that there is room for. An able member has joined,
 * may take the work, and reaches the nodes. A healthy agent joins if there is room. {@link OutageChecks} checks the converse.
 */
final class LivenessChecks {
    /** A job is the number of a shard, or this. */
    static final int LEAD = -1;

    private static final long STEP_NANOS = 250 * World.MILLI;

    /** After the last fault has begun; longer than any documented time. */
    private static final long END_NANOS = 190 * World.SECOND;

    /** A time in which a job does not run although it could. Each member that holds it gets its time only once. */
    private static final class Gap {
        private final Set<Agent> holders = new HashSet<>();
        private long holder;
        private long sinceNanos;
        private long allowedNanos;
    }

    final OutageChecks harm;

    private final Simulation simulation;
    private final World world;
    private final GroundTruth conditions;
    private final FailoverTimes times;
    private final Map<Integer, Gap> gaps = new HashMap<>();
    private final Map<Agent, Long> outSinceNanos = new HashMap<>();
    private final Set<Long> passedOver = new HashSet<>();
    private long blockingOrder;
    private long blockingSinceNanos;

    LivenessChecks(Simulation simulation) {
        this.simulation = simulation;
        world = simulation.world;
        conditions = simulation.groundTruth;
        times = new FailoverTimes(simulation);
        harm = new OutageChecks(simulation, times);
    }

    static String nameOf(int job) {
        return job == LEAD ? "the lead" : "shard " + job;
    }

    void run() {
        long lastMillis = simulation.plan.faults().stream()
                .mapToLong(Fault::atMillis)
                .max()
                .orElse(0);
        world.runUntil(Plan.FIRST_JOIN_MILLIS * World.MILLI - STEP_NANOS);
        runUntil(lastMillis * World.MILLI + END_NANOS);
    }

    void runUntil(long endNanos) {
        while (world.now() < endNanos) {
            conditions.observe();
            checkJobs();
            checkNextInLine();
            simulation.agents().forEach(this::checkJoin);
            if (world.now() % (5 * World.SECOND) == 0 && !conditions.apiServerIsDown) {
                // the operator repeats a report until it has had its effect
                simulation.pods.forEach(Pod::operatorReturns);
            }
            world.runUntil(world.now() + STEP_NANOS);
        }
    }

    void onViewInstalled(ViewChange change) {
        for (Member member : change.amended()) {
            if (change.details().amendments().get(member.incarnation()) == MemberChangeType.PASSED_OVER) {
                passedOver.add(member.incarnation());
            } else {
                passedOver.remove(member.incarnation());
            }
        }
        change.left().forEach(left -> harm.onLeft(left.member(), left.reason()));
    }

    private void checkJobs() {
        Set<Integer> running = new HashSet<>();
        Set<Agent> working = new HashSet<>();
        for (Agent agent : simulation.agents()) {
            List<Integer> jobs = jobsOf(agent);
            running.addAll(jobs);
            if (!jobs.isEmpty()) {
                working.add(agent);
            }
        }
        MembershipState state = conditions.state();
        ShardMap shards = state.shards(Faults.PAYMENTS).orElse(ShardMap.NONE);
        List<Member> members =
                state.view(Faults.PAYMENTS).map(GroupView::members).orElse(List.of());
        List<Member> able = members.stream().filter(this::isAble).toList();
        List<Member> leaders = able.stream().filter(this::mayLead).toList();
        List<Member> takers =
                able.stream().filter(member -> room(member, shards) > 0).toList();
        harm.observe(working, members);
        boolean mostAreDisconnected = mostOwners(shards, owner -> isDisconnected(owner) && owner.wantsMembership);
        // an older agent can't vouch that the API answers
        boolean mostSeemDisconnected = mostOwners(shards, owner -> isDisconnected(owner) || owner.isReleased);
        for (int job = LEAD; job < shards.summary().count(); job++) {
            long owner = job == LEAD ? 0 : shards.owner(job);
            Optional<Member> holder = job == LEAD
                    ? state.leader(Faults.PAYMENTS)
                    : members.stream()
                            .filter(member -> member.incarnation() == owner)
                            .findFirst();
            List<Member> transferees = job == LEAD ? leaders : takers;
            Optional<Agent> agent = holder.map(this::agentOf);
            boolean isWanted = job != LEAD || agent.map(Agent::takesTheLead).orElse(true);
            harm.onHeld(job, holder.filter(_ -> isWanted), transferees);
            boolean isWorking = agent.filter(working::contains).isPresent();
            boolean isReplaceable = isWorking
                    && holder.filter(one -> canReplace(one, shards, leaders, takers))
                            .isPresent();
            boolean isForBalance = job != LEAD && isRecalledForBalance(job, shards);
            if (isWanted && !running.contains(job) && !(isForBalance && mostAreDisconnected)) {
                agent.ifPresent(harm::onWorkIdle);
            }
            if (running.contains(job)
                    || !isWanted
                    || !conditions.hasMajority()
                    || (transferees.isEmpty()
                            && holder.filter(one -> owner != 0 && able.contains(one))
                                    .isEmpty())
                    || agent.filter(one -> times.isException(
                                    one, isWorking, isReplaceable && !(isForBalance && mostSeemDisconnected)))
                            .isPresent()) {
                gaps.remove(job);
            } else {
                checkGap(job, holder, isWorking);
            }
        }
    }

    private boolean isDisconnected(Agent agent) {
        return conditions.unfit(agent).equals(Optional.of(GroundTruth.Unfit.DISCONNECTED));
    }

    /** Whether the condition holds for at least two owners of shards, and for over half of them. */
    private boolean mostOwners(ShardMap shards, Predicate<Agent> condition) {
        List<Agent> owners = shards.summary().takers().stream()
                .filter(taker -> taker.held() > 0)
                .map(taker -> agentOf(taker.member()))
                .toList();
        long count = owners.stream().filter(condition).count();
        return count >= 2 && 2 * count > owners.size();
    }

    private static boolean isRecalledForBalance(int shard, ShardMap shards) {
        return shards.transferee(shard) != 0
                && shards.summary().takers().stream()
                        .anyMatch(taker -> taker.member().incarnation() == shards.owner(shard)
                                && taker.held() <= taker.capacity());
    }

    /** A disconnected standby must not stay next in line, because a crash would give it the lead without a probe. */
    private void checkNextInLine() {
        List<Member> line = conditions.state().standbys(Faults.PAYMENTS, Integer.MAX_VALUE);
        Optional<Member> blocking = line.stream()
                .findFirst()
                .filter(next -> conditions.hasMajority() && line.stream().anyMatch(this::isAble))
                .filter(next -> !agentOf(next).isReleased
                        && !agentOf(next).host.mayHaveStream()
                        && agentOf(next).wantsMembership
                        && conditions.hasJoined(agentOf(next)))
                .filter(next -> isDisconnected(agentOf(next)));
        long order = blocking.map(Member::leadOrder).orElse(0L);
        if (order == 0 || order != blockingOrder) {
            blockingOrder = order;
            blockingSinceNanos = world.now();
        } else if (times.isOver(
                Math.max(blockingSinceNanos, settledNanos()), times.passOverNanos(blockingSinceNanos))) {
            throw new Violation(
                    "bad line: " + blocking.orElseThrow().memberId() + " has no HTTP, but stays next in line");
        }
    }

    private long settledNanos() {
        return Math.max(conditions.nodesChangedNanos, conditions.seatsChangedNanos) + FailoverTimes.RETRY_NANOS;
    }

    /** A job runs until its grace time and its stop command are over. */
    private List<Integer> jobsOf(Agent agent) {
        List<Integer> jobs = new ArrayList<>();
        if (agent.leaders().stream().anyMatch(leader -> leader.leadsWith() != 0)) {
            jobs.add(LEAD);
        }
        agent.workers.forEach(worker -> worker.work.forEach((grant, work) -> {
            if (worker.isWorking(work)) {
                jobs.add(grant.shard());
            }
        }));
        simulation
                .stopCommands
                .running()
                .filter(one -> one.agent().equals(agent))
                .forEach(one -> jobs.add(one.job));
        return jobs;
    }

    private Agent agentOf(Member member) {
        return (Agent) simulation.clientOf(member);
    }

    private boolean isAble(Member member) {
        Agent agent = agentOf(member);
        return conditions.unfit(agent).isEmpty()
                && agent.isHealthy()
                && conditions.hasJoined(agent)
                && !member.eligibility().drained();
    }

    /** Without the API server, a pod that has given up its token gets no other. */
    private boolean mayLead(Member member) {
        return agentOf(member).takesTheLead()
                && (member.leadOrder() != 0
                        || passedOver.contains(member.incarnation())
                        || !conditions.lacksApiServer(agentOf(member)));
    }

    /** Whether able members can take all the work of this one. An older agent can't vouch that the API answers. */
    private boolean canReplace(Member holder, ShardMap shards, List<Member> leaders, List<Member> takers) {
        long held = IntStream.range(0, shards.summary().count())
                .filter(shard -> shards.owner(shard) == holder.incarnation())
                .count();
        boolean leads = agentOf(holder).takesTheLead()
                && conditions.state().leader(Faults.PAYMENTS).equals(Optional.of(holder));
        return takers.stream().mapToLong(taker -> room(taker, shards)).sum() >= held
                && (!leads || !leaders.isEmpty())
                && (held > 0 ? takers : leaders).stream().anyMatch(other -> !agentOf(other).isReleased);
    }

    private int room(Member member, ShardMap shards) {
        Agent agent = agentOf(member);
        Optional<ShardSummary.Taker> taker = shards.summary().takers().stream()
                .filter(one -> one.member().incarnation() == member.incarnation())
                .findFirst();
        int capacity = conditions.lacksApiServer(agent) || agent.workers.isEmpty()
                ? taker.map(ShardSummary.Taker::capacity).orElse(0)
                : agent.workers.getFirst().capacity;
        return capacity - taker.map(ShardSummary.Taker::held).orElse(0);
    }

    private void checkGap(int job, Optional<Member> holder, boolean runsOtherWork) {
        boolean isNew = !gaps.containsKey(job);
        Gap gap = gaps.computeIfAbsent(job, _ -> new Gap());
        long incarnation = holder.map(Member::incarnation).orElse(0L);
        Optional<Agent> agent = holder.map(this::agentOf);
        boolean isNewHolder = agent.map(gap.holders::add).orElse(gap.holder != 0);
        if (isNew || isNewHolder) {
            gap.sinceNanos = world.now();
            gap.allowedNanos = 0;
        }
        gap.holder = isNewHolder ? incarnation : gap.holder;
        gap.allowedNanos = Math.max(
                gap.allowedNanos,
                holder.map(member -> times.nanos(agentOf(member), member, runsOtherWork, gap.sinceNanos))
                        .orElseGet(() -> times.handoverNanos(gap.sinceNanos)));
        long sinceNanos = Math.max(gap.sinceNanos, settledNanos());
        if (agent.isPresent()) {
            Host host = agent.get().host;
            sinceNanos = Math.max(sinceNanos, host.changedNanos);
            if (host.isConnected()) {
                sinceNanos = Math.max(sinceNanos, host.disconnectedNanos + FailoverTimes.RETRY_NANOS);
            }
        }
        if (times.isOver(sinceNanos, gap.allowedNanos)) {
            throw new Violation("no work: " + agent.map(this::describe).orElse("there is no holder") + ", and "
                    + nameOf(job) + " has been idle for " + (world.now() - gap.sinceNanos) / World.SECOND + " s");
        }
    }

    private String describe(Agent holder) {
        String otherwise = conditions.lacksApiServer(holder) ? "has no API server" : "is connected";
        return "the holder " + conditions.unfit(holder).map(why -> why.text).orElse(otherwise) + " (" + holder.name()
                + ")";
    }

    private void checkJoin(Agent agent) {
        boolean couldJoin = conditions.unfit(agent).isEmpty()
                && !conditions.hasJoined(agent)
                && conditions.hasMajority()
                && !conditions.isFull()
                && !conditions.lacksApiServer(agent)
                && (!agent.isPod() || agent.applicationRuns())
                && times.isOver(agent.host.heartbeatsCutNanos, FailoverTimes.STAY_OUT_NANOS)
                && conditions
                        .state()
                        .member(agent.group, agent.memberId)
                        .filter(former -> former.revocation() != null)
                        .isEmpty();
        if (!couldJoin) {
            outSinceNanos.remove(agent);
        } else if (times.isOver(outSinceNanos.computeIfAbsent(agent, _ -> world.now()), FailoverTimes.JOIN_NANOS)) {
            throw new Violation("no join: " + agent.name() + " is healthy, and has not joined although there is room");
        }
    }
}
