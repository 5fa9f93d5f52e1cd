package io.groupmembership.sidecar.rules;

import io.groupmembership.protocol.heartbeat.Availability;
import io.groupmembership.protocol.lease.Candidacy;
import io.groupmembership.sidecar.rules.command.CommandController;
import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.context.AgentContextSupport;
import io.groupmembership.sidecar.rules.membership.MemberLifecycle;
import io.groupmembership.sidecar.rules.membership.WatchStage;
import io.groupmembership.sidecar.rules.reader.ReaderRegistry;
import io.groupmembership.sidecar.rules.settings.FenceAction;
import io.groupmembership.sidecar.rules.shard.MemberShards;

/**
 * Decides what the agent's heartbeats say about its ability to work.
 *
 * <p>The agent is disconnected if it has no working stream, or can't deliver the request that hands its work on. It is
 * also stalled if its application waits for the lead or for shards, and the end of the lease would stop nothing. Only
 * the nodes know whether it holds work that another member could do, so they decide what follows.
 */
public final class AvailabilityReporter extends AgentContextSupport {

    private final ReaderRegistry readers;
    private final MemberShards shards;
    private final MemberLifecycle lifecycle;
    private final CommandController commands;

    AvailabilityReporter(
            AgentContext context,
            ReaderRegistry readers,
            MemberShards shards,
            MemberLifecycle lifecycle,
            CommandController commands) {
        super(context);
        this.readers = readers;
        this.shards = shards;
        this.lifecycle = lifecycle;
        this.commands = commands;
    }

    public Availability current() {
        if (commands.isStopping()) {
            return Availability.STOPPING;
        }
        if (isConnected()) {
            return Availability.AVAILABLE;
        }
        if (lifecycle.watch().filter(WatchStage::isConnecting).isPresent()) {
            return Availability.CONNECTING;
        }
        boolean wantsLead = settings.whileLeader().isPresent() || readers.wantLead();
        if (runsWork() || (wantsLead && member.candidacy().leads())) {
            return Availability.DISCONNECTED;
        }
        if (wantsLead) {
            return Availability.WAITS_FOR_LEAD;
        }
        return shards.wasRequested() ? Availability.WAITS_FOR_SHARDS : Availability.DISCONNECTED;
    }

    /**
     * Whether the agent has a working stream, and can hand its work on. A failed request for more work does not count:
     * the nodes refuse those while Kubernetes' API server is down.
     */
    private boolean isConnected() {
        return lifecycle.watch().filter(WatchStage::isConnected).isPresent()
                && !lifecycle.leadRequests().hasFailed(step -> step instanceof Candidacy.Step.GiveUp)
                && !shards.reports().hasFailed(report -> !report.released().isEmpty());
    }

    private boolean runsWork() {
        boolean commandNeedsLease = settings.hasDeadlines() || settings.onFence() != FenceAction.NOTIFY;
        return (commandNeedsLease && commands.hasRuns())
                || readers.leaveMode(false) != Candidacy.Goodbye.LEAVE
                || shards.isInUse();
    }
}
