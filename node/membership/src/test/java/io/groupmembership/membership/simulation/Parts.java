package io.groupmembership.membership.simulation;

import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.availability.AvailabilityProber;
import io.groupmembership.membership.availability.FailoverCoordinator;
import io.groupmembership.membership.availability.TransfereeCheck;
import io.groupmembership.membership.detection.ClusterTiming;
import io.groupmembership.membership.detection.MonitorActions;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.membership.detection.NodeFlapHistory;
import io.groupmembership.membership.detection.NodeLiveness;
import io.groupmembership.membership.detection.NodeMonitor;
import io.groupmembership.membership.detection.SeatVoteCounter;
import io.groupmembership.membership.lead.LeadPlanner;
import io.groupmembership.membership.shards.ShardPlanner;
import io.groupmembership.membership.state.RestoreLeaseWait;
import io.groupmembership.membership.state.SimulatedState;
import io.groupmembership.protocol.api.ShardFailure;
import io.groupmembership.protocol.heartbeat.Availability;
import io.groupmembership.protocol.heartbeat.RunningWork;
import io.groupmembership.protocol.lease.Drift;
import io.groupmembership.protocol.lease.MemberHeartbeat;
import io.groupmembership.protocol.lease.SeatHeartbeats;
import io.groupmembership.protocol.lease.StopTime;
import io.groupmembership.sidecar.rules.AgentState;
import io.groupmembership.sidecar.rules.RuleFactory;
import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.health.StandbyCheck;
import io.groupmembership.sidecar.rules.lease.ApplicationLease;
import io.groupmembership.sidecar.rules.lease.LeaseRelease;
import io.groupmembership.sidecar.rules.membership.StreamSuspension;
import io.groupmembership.sidecar.rules.output.AgentLog;
import io.groupmembership.sidecar.rules.promise.Candidacy;
import io.groupmembership.sidecar.rules.promise.CommandDeadline;
import io.groupmembership.sidecar.rules.promise.Ownership;
import io.groupmembership.sidecar.rules.promise.Promises;
import io.groupmembership.sidecar.rules.reader.JobLocks;
import io.groupmembership.sidecar.rules.reader.PodStopCommand;
import io.groupmembership.sidecar.rules.settings.AgentSettings;
import io.groupmembership.sidecar.rules.timing.StreamLag;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/** What a simulation is made of: the classes of production, but where a mutation puts another in the place of one. */
class Parts implements SimulatedState.Mutation {
    static final Parts PRODUCTION = new Parts();

    MemberHeartbeat memberHeartbeat(LongSupplier clock) {
        return new MemberHeartbeat(Drift.BOUND);
    }

    SeatHeartbeats seatHeartbeats(LongSupplier clock) {
        return new SeatHeartbeats(() -> memberHeartbeat(clock));
    }

    /** Under which seat an agent counts a datagram. */
    int countedSeat(int seat, Node sender) {
        return seat;
    }

    boolean oldAgentsAnnounceSeats() {
        return false;
    }

    SeatVoteCounter seatVotes(long nowNanos) {
        return new SeatVoteCounter(nowNanos);
    }

    boolean repeatsSeatReports() {
        return true;
    }

    /** @param clock of the node */
    NodeMonitor.LeaseFactory leases(LongSupplier clock) {
        return NodeMonitor.LeaseFactory.DEFAULT;
    }

    NodeMonitor nodeMonitor(
            String nodeId,
            ClusterTiming timing,
            MonitorActions actions,
            ToLongFunction<MonitoredMember> phase,
            LongSupplier clock) {
        return new NodeMonitor(nodeId, timing, leases(clock), actions, phase);
    }

    NodeLiveness nodeLiveness(ClusterTiming timing, NodeFlapHistory returns, long nowNanos) {
        return new NodeLiveness(timing, returns, nowNanos);
    }

    Candidacy candidacy(long incarnation, LongSupplier clock) {
        return new Candidacy(incarnation, new Promises());
    }

    Candidacy checkedCandidacy(long incarnation, Candidacy.Role role) {
        return new Candidacy(incarnation, new Promises(), role);
    }

    CommandDeadline deadline(long promiseEndsNanos, StopTime time) {
        return new CommandDeadline(promiseEndsNanos, time);
    }

    boolean launcherHasDeadline() {
        return true;
    }

    boolean waitsForAllProcesses() {
        return true;
    }

    boolean nodesKnowStandbys() {
        return true;
    }

    boolean joinsAsUnfit() {
        return true;
    }

    PodStopCommand podStopCommand(AgentContext context) {
        return new PodStopCommand(context);
    }

    StandbyCheck standbyCheck(AgentContext context, BooleanSupplier hasRuns) {
        return new StandbyCheck(context, hasRuns);
    }

    Ownership ownership(long nowNanos) {
        return new Ownership(nowNanos);
    }

    /** What the nodes find out about the availability of members. */
    AvailabilityProber prober(AvailabilityProber real) {
        return real;
    }

    FailoverCoordinator failoverCoordinator(FailoverCoordinator.Log log, AvailabilityProber prober) {
        return new FailoverCoordinator(log, prober);
    }

    /** What an agent's heartbeats say. */
    Availability availability(Availability real) {
        return real;
    }

    RunningWork runningWork(RunningWork real) {
        return real;
    }

    boolean renewsTokensOfPassedOver() {
        return true;
    }

    ShardPlanner shardPlanner(TransfereeCheck transferees) {
        return new ShardPlanner(transferees);
    }

    LeadPlanner leadPlanner(TransfereeCheck transferees) {
        return new LeadPlanner(transferees);
    }

    AgentState agentState(AgentSettings settings, RuleFactory parts, AgentLog output, long nowNanos) {
        return new AgentState(settings, parts, output::warn, output, nowNanos);
    }

    JobLocks jobs(Agent agent, AgentContext context) {
        return new JobLocks(context);
    }

    ApplicationLease ownLease() {
        return new ApplicationLease();
    }

    LeaseRelease leaseRelease(AgentContext context) {
        return new LeaseRelease(
                context.settings(),
                context.timer(),
                context.log(),
                context.factory().random(),
                context.member()) {};
    }

    SupervisorModel.Mistake supervisorMistake() {
        return SupervisorModel.Mistake.NONE;
    }

    boolean renewsRefusedKey() {
        return true;
    }

    boolean nodesRetryJoins() {
        return true;
    }

    boolean joinsDrained() {
        return true;
    }

    /** What the nodes hear of an agent's failures. */
    List<ShardFailure> reported(List<ShardFailure> failures) {
        return failures;
    }

    boolean launcherHearsOfBothTimes() {
        return true;
    }

    Duration idleTimeout(Duration usual) {
        return usual;
    }

    StreamLag streamLag(long nowNanos) {
        return new StreamLag(nowNanos);
    }

    StreamSuspension streamSuspension(SplittableRandom random) {
        return new StreamSuspension(random);
    }

    /** How many pings of a notice a node sends. */
    int noticePings() {
        return Integer.MAX_VALUE;
    }

    boolean probesOfferWork() {
        return true;
    }

    boolean notifiesNextInLine() {
        return true;
    }

    boolean newMonitorsKnowFingerprints() {
        return true;
    }

    /** What a heartbeat says about the last change of its member's state. */
    long ownPosition(long position) {
        return position;
    }

    boolean notifiesOwnStateChanges() {
        return true;
    }

    boolean leadsWithoutLease() {
        return false;
    }

    boolean readsEarlierTerms() {
        return true;
    }

    boolean recoveryRenewsTokens() {
        return true;
    }

    boolean waitsForEarlierLeases() {
        return true;
    }

    RestoreLeaseWait restoreWait(long nowNanos) {
        return new RestoreLeaseWait(nowNanos);
    }

    /** With which policy a node takes a member over. */
    GroupPolicy policyOfAssignment(GroupPolicy ofEvent, GroupPolicy afterEntry) {
        return ofEvent;
    }

    boolean timesAcks() {
        return true;
    }

    boolean movesSeats() {
        return true;
    }

    /** Whether a machine's clock stands still while it is suspended. */
    boolean memberClockStops() {
        return false;
    }

    boolean nodeClockStops() {
        return false;
    }

    /** @param beats how many this process has made */
    long nonce(SplittableRandom random, long beats) {
        return random.nextLong();
    }
}
