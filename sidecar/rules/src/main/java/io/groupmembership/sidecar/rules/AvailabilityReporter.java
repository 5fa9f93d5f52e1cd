package io.groupmembership.sidecar.rules;

import io.groupmembership.protocol.heartbeat.Availability;
import io.groupmembership.protocol.lease.Candidacy;
import java.time.Duration;

/**
 * Decides what the agent's heartbeats say about its ability to work.
 *
 * <p>The agent is disconnected if it has no working stream, or can't deliver the request that hands its work on. It is
 * also stalled if its application waits for the lead or for shards, and the end of the lease would stop nothing. Only the
 * nodes know whether it holds work that another member could do, so they decide what follows.
 */
public final class AvailabilityReporter {

    /** An application that polls asks at least once in each promise. */
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(15);

    private final AgentState agent;
    private long pollsUntilNanos;

    AvailabilityReporter(AgentState agent) {
        this.agent = agent;
        pollsUntilNanos = agent.timer.now();
    }

    /** The application has asked whether it leads. */
    void onLeadPolled() {
        pollsUntilNanos = agent.timer.after(POLL_TIMEOUT);
    }

    public Availability current() {
        if (agent.commands().isStopping()) {
            return Availability.STOPPING;
        }
        if (isConnected()) {
            return Availability.AVAILABLE;
        }
        if (agent.lifecycle().watch().filter(WatchStage::isConnecting).isPresent()) {
            return Availability.CONNECTING;
        }
        boolean wantsLead = agent.settings.whileLeader().isPresent()
                || agent.readers().isAnyConnected()
                || agent.presence().isMissing()
                || pollsUntilNanos - agent.timer.now() > 0;
        if (runsWork() || (wantsLead && agent.candidacy().leads())) {
            return Availability.DISCONNECTED;
        }
        if (wantsLead) {
            return Availability.WAITS_FOR_LEAD;
        }
        return agent.shards().wasRequested() ? Availability.WAITS_FOR_SHARDS : Availability.DISCONNECTED;
    }

    /** A failed request for more work does not count: the nodes refuse those while Kubernetes' API server is down. */
    private boolean isConnected() {
        return agent.lifecycle().watch().filter(WatchStage::isConnected).isPresent()
                && !agent.lifecycle().leadRequests().hasFailed(step -> step instanceof Candidacy.Step.GiveUp)
                && !agent.shards()
                        .reports()
                        .hasFailed(report -> !report.released().isEmpty());
    }

    private boolean runsWork() {
        boolean commandNeedsLease = agent.settings.hasDeadlines() || agent.settings.onFence() != FenceAction.NOTIFY;
        return (commandNeedsLease && !agent.commands().runs.isEmpty())
                || agent.readers().leaveMode(false) != Candidacy.Goodbye.LEAVE
                || agent.shards().isInUse();
    }
}
