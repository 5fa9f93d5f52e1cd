package io.groupmembership.sidecar.rules;

import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.heartbeat.Availability;
import io.groupmembership.protocol.heartbeat.RunningWork;
import io.groupmembership.sidecar.rules.command.CommandController;
import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.context.AgentContextSupport;
import io.groupmembership.sidecar.rules.membership.ApiCheck;
import io.groupmembership.sidecar.rules.membership.MemberLifecycle;
import io.groupmembership.sidecar.rules.membership.WatchStage;
import io.groupmembership.sidecar.rules.promise.Candidacy;
import io.groupmembership.sidecar.rules.reader.ReaderRegistry;
import io.groupmembership.sidecar.rules.settings.FenceAction;
import io.groupmembership.sidecar.rules.shard.MemberShards;

/**
 * Decides what the agent's heartbeats say about its ability to work.
 *
 * <p>The agent is disconnected if it has no working stream, or can't deliver the request that hands its work on. It is
 * also stalled if its application waits for the lead or for shards, and the end of the lease would stop nothing. If it
 * is not stalled, it says what it runs. Only the nodes know whether it holds work that another member could do, so they
 * decide what follows.
 */
public final class AvailabilityReporter extends AgentContextSupport {

    private final ReaderRegistry readers;
    private final MemberShards shards;
    private final MemberLifecycle lifecycle;
    private final CommandController commands;
    private final ApiCheck apiCheck;

    AvailabilityReporter(
            AgentContext context,
            ReaderRegistry readers,
            MemberShards shards,
            MemberLifecycle lifecycle,
            CommandController commands,
            ApiCheck apiCheck) {
        super(context);
        this.readers = readers;
        this.shards = shards;
        this.lifecycle = lifecycle;
        this.commands = commands;
        this.apiCheck = apiCheck;
    }

    public Availability current() {
        if (commands.isStopping()) {
            // otherwise the shards that have stopped would stay idle until the slowest one has
            return hasFailedToRelease() ? Availability.DISCONNECTED : Availability.STOPPING;
        }
        if (isConnected()) {
            // a stream that has just ended may be the first sign of a fault, so a grant waits for the next one
            if (lifecycle.watch().filter(WatchStage::isReconnecting).isPresent()) {
                return Availability.CONNECTING;
            }
            return apiCheck.hasPassed() ? Availability.RESPONSIVE : Availability.AVAILABLE;
        }
        if (lifecycle.watch().filter(WatchStage::isConnecting).isPresent()) {
            return Availability.CONNECTING;
        }
        RunningWork.Lead lead = lead();
        if (lead == RunningWork.Lead.RUNNING || runsOtherWork()) {
            return Availability.DISCONNECTED;
        }
        if (lead == RunningWork.Lead.AWAITED) {
            return Availability.WAITS_FOR_LEAD;
        }
        return shards.wasRequested() ? Availability.WAITS_FOR_SHARDS : Availability.DISCONNECTED;
    }

    /**
     * Returns what an ack says besides this availability. If only the member's writes fail, this also requests an
     * {@link ApiCheck}, and says nothing while that reaches the API: the nodes are overloaded, and no path is broken.
     */
    public RunningWork runningWork(Availability availability) {
        if (availability != Availability.DISCONNECTED) {
            return RunningWork.UNKNOWN;
        }
        if (lifecycle.watch().filter(WatchStage::isConnected).isPresent()) {
            apiCheck.request();
            if (apiCheck.reachesApi()) {
                return RunningWork.UNKNOWN;
            }
        }
        return new RunningWork(lead(), shards.countInUse());
    }

    private RunningWork.Lead lead() {
        // a member without a lease never leads
        boolean wantsLead = settings.heartbeat() == HeartbeatMode.UDP
                && (settings.whileLeader().isPresent() || readers.wantLead());
        if ((wantsLead && member.candidacy().leads())
                || (settings.whileLeader().isPresent() && commands.hasRuns())
                || readers.leaveMode(false) != Candidacy.Goodbye.LEAVE) {
            return RunningWork.Lead.RUNNING;
        }
        return wantsLead ? RunningWork.Lead.AWAITED : RunningWork.Lead.UNUSED;
    }

    /**
     * Whether the agent has a working stream, and can hand its work on. A failed request for more work does not count:
     * the nodes refuse those while Kubernetes' API server is down.
     */
    private boolean isConnected() {
        return lifecycle.watch().filter(WatchStage::isConnected).isPresent()
                && !lifecycle.leadRequests().hasFailed(step -> step instanceof Candidacy.Step.GiveUp)
                && !hasFailedToRelease();
    }

    private boolean hasFailedToRelease() {
        return shards.reports().hasFailed(report -> !report.released().isEmpty());
    }

    private boolean runsOtherWork() {
        boolean commandNeedsLease = settings.hasDeadlines() || settings.onFence() != FenceAction.NOTIFY;
        return (commandNeedsLease && commands.hasRuns()) || shards.isInUse();
    }
}
