package io.groupmembership.node.plans;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.availability.AvailabilityProber;
import io.groupmembership.membership.availability.TransfereeCheck;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.raft.RaftNode;
import io.groupmembership.node.raft.RaftRole;
import io.groupmembership.node.raft.replica.StateListener;
import io.groupmembership.node.recent.AvailabilityTracker;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a planner for each group that needs one, while this node is the Raft leader. It has its own thread, because a
 * large plan must not delay the leases of the nodes. A group has one proposal in flight at a time.
 */
public abstract sealed class PlannerLoop<P> implements StateListener, AutoCloseable
        permits ShardPlannerLoop, LeadPlannerLoop {
    private static final Logger LOG = LoggerFactory.getLogger(PlannerLoop.class);
    private static final long PERIOD_MILLIS = 500;
    private static final long NO_TERM = -1;

    final RaftNode raft;

    /** The planner of each group. Only the loop's thread changes the map. */
    final Map<GroupKey, P> planners = new ConcurrentHashMap<>();

    private final Set<GroupKey> changed = ConcurrentHashMap.newKeySet();
    private final Set<GroupKey> proposing = ConcurrentHashMap.newKeySet();

    /** The answers to probes, at most one for each member that a planner has asked about. */
    private final Queue<Runnable> answers = new ConcurrentLinkedQueue<>();

    final AvailabilityTracker tracker;
    private final Semaphore wakeups = new Semaphore(0);
    private final Thread thread;
    private volatile long term = NO_TERM;

    PlannerLoop(RaftNode raft, AvailabilityTracker tracker, String name) {
        this.tracker = tracker;
        this.raft = raft;
        thread = Thread.ofPlatform().name(name).daemon().unstarted(this::run);
    }

    /** Returns the groups that may need a planner when a Raft term begins. */
    abstract List<GroupKey> groupsIn(MembershipState state);

    abstract boolean isDue(P planner);

    /** Runs the group's planner, creating or removing it as needed. Returns its proposal, if it has made one. */
    abstract Optional<CompletableFuture<Result>> plan(GroupKey group, long leadingTerm);

    public final void start() {
        raft.addListener(this);
        thread.start();
    }

    final boolean isLeading() {
        return term != NO_TERM;
    }

    final TransfereeCheck newTransfereeCheck(GroupKey group) {
        AvailabilityProber prober = tracker.prober(answer -> {
            answers.add(() -> {
                answer.run();
                changed.add(group);
            });
            wakeups.release();
        });
        return new TransfereeCheck(group, prober, () -> raft.read(state -> state.policy(group)));
    }

    final void markChanged(GroupKey group) {
        if (changed.add(group)) {
            wakeups.release();
        }
    }

    @Override
    public final void onGroupDropped(GroupKey group) {
        markChanged(group);
    }

    private void run() {
        try {
            while (true) {
                boolean _ = wakeups.tryAcquire(PERIOD_MILLIS, TimeUnit.MILLISECONDS);
                wakeups.drainPermits();
                long begunNanos = System.nanoTime();
                try {
                    runOnce();
                } catch (RuntimeException e) {
                    term = NO_TERM;
                    LOG.warn("the {} failed", thread.getName(), e);
                }
                // sleeps as long as it has worked, so that a flood of joins can't make it take a whole core
                TimeUnit.NANOSECONDS.sleep(System.nanoTime() - begunNanos);
            }
        } catch (InterruptedException e) {
            // this node is stopping
        }
    }

    private void runOnce() {
        for (Runnable answer = answers.poll(); answer != null; answer = answers.poll()) {
            answer.run();
        }
        RaftRole role = raft.role();
        long leadingTerm = role.isLeader() && role.ready() && raft.servesClients() ? role.term() : NO_TERM;
        if (leadingTerm != term || leadingTerm == NO_TERM) {
            term = leadingTerm;
            planners.clear();
            changed.clear();
            changed.addAll(term == NO_TERM ? List.of() : raft.read(this::groupsIn));
        }
        if (term == NO_TERM) {
            return;
        }
        planners.forEach((group, planner) -> {
            if (isDue(planner)) {
                changed.add(group);
            }
        });
        for (GroupKey group : List.copyOf(changed)) {
            if (!proposing.contains(group)) {
                changed.remove(group);
                plan(group, term).ifPresent(proposal -> trackProposal(group, proposal));
            }
        }
    }

    private void trackProposal(GroupKey group, CompletableFuture<Result> proposal) {
        proposing.add(group);
        var _ = proposal.whenComplete((_, _) -> {
            proposing.remove(group);
            wakeups.release();
        });
    }

    @Override
    public final void close() {
        thread.interrupt();
    }
}
