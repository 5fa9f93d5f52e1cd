package io.groupmembership.node.watch;

import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.NodeSettings;
import io.groupmembership.node.http.problem.ProblemException;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.node.raft.replica.StateListener;
import io.groupmembership.node.schedule.PeriodicJobs;
import io.quarkus.runtime.StartupEvent;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.jboss.logging.Logger;

/**
 * Ends this node's streams, except stale ones, when it loses contact with a majority ({@link MajorityContact}). Their
 * watchers could not tell its silence from a group that does not change.
 */
@ApplicationScoped
class MajorityCheck implements StateListener {
    private static final Logger LOG = Logger.getLogger(MajorityCheck.class);

    private final Replica replica;
    private final ViewFanOut fanOut;
    private final KeyWatchers keyWatchers;
    private final MemberWatchers memberWatchers;
    private final WatchStats stats;
    private final MajorityContact contact;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("gm-majority-check").factory());

    /** The latest barrier. It ends within the request timeout, and the next one waits for that. */
    private CompletableFuture<Void> barrier = CompletableFuture.completedFuture(null);

    MajorityCheck(
            Replica replica,
            ViewFanOut fanOut,
            KeyWatchers keyWatchers,
            MemberWatchers memberWatchers,
            WatchStats stats,
            NodeSettings settings) {
        this.replica = replica;
        this.fanOut = fanOut;
        this.keyWatchers = keyWatchers;
        this.memberWatchers = memberWatchers;
        this.stats = stats;
        this.contact = new MajorityContact(settings.electionTimeout());
    }

    void start(@Observes StartupEvent event) {
        replica.addListener(this);
        // a fixed rate would make up for the checks that a paused process has missed
        PeriodicJobs.schedule(thread, MajorityContact.CHECK_INTERVAL, this::check);
    }

    boolean isCutOff() {
        return contact.isLost();
    }

    /** The answer to a request for a stream while this node is cut off. */
    static ProblemException refusal() {
        return Problems.unavailable("this node has no contact with a majority of the nodes: use another node");
    }

    // ---- on the thread that applies entries

    @Override
    public void onApplied(long logIndex) {
        contact.onApplied();
    }

    @Override
    public void onStateReplaced(MembershipState state) {
        contact.onApplied();
    }

    @Override
    public void onSnapshotStart() {
        contact.onSnapshotStarted();
    }

    // ---- on its own thread

    private void check() {
        switch (contact.check()) {
            case NOTHING -> {}
            case REQUEST_BARRIER -> requestBarrier();
            case END_STREAMS -> endStreams();
        }
    }

    private void requestBarrier() {
        var _ = replica.isElecting().thenAccept(isElecting -> {
            if (isElecting) {
                contact.onMajorityElecting();
            }
        });
        if (barrier.isDone()) {
            barrier = replica.barrier().thenRun(contact::onBarrierPassed);
        }
    }

    private void endStreams() {
        if (stats.watchers() == 0) {
            // nothing to warn about: a node that has just started may well wait this long for the others
            return;
        }
        LOG.warnf(
                "no contact with a majority of the nodes for %d ms: ending all streams except those with"
                        + " consistency=stale",
                contact.timeout().toMillis());
        fanOut.onMajorityLost();
        keyWatchers.onMajorityLost();
        memberWatchers.endAll(refusal());
    }

    @PreDestroy
    void stop() {
        thread.shutdownNow();
    }
}
