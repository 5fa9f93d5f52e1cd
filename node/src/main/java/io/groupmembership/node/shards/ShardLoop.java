package io.groupmembership.node.shards;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.ShardMap;
import io.groupmembership.membership.shards.ShardPlanner;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.raft.RaftNode;
import io.groupmembership.node.raft.RaftRole;
import io.groupmembership.node.raft.replica.StateListener;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link ShardPlanner} of each group while this node leads. It has its own thread, because a large plan must not
 * delay the leases of the nodes. A group has one proposal under way at a time.
 */
public final class ShardLoop implements StateListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShardLoop.class);
    private static final long PERIOD_MILLIS = 500;
    private static final long NO_TERM = -1;

    private final RaftNode raft;
    private final Set<GroupKey> changed = ConcurrentHashMap.newKeySet();
    private final Set<GroupKey> proposing = ConcurrentHashMap.newKeySet();
    private final Semaphore news = new Semaphore(0);
    private final Thread thread =
            Thread.ofPlatform().name("shard-planner").daemon().unstarted(this::run);
    private final Map<GroupKey, ShardPlanner> planners = new HashMap<>();
    private long term = NO_TERM;

    public ShardLoop(RaftNode raft) {
        this.raft = raft;
    }

    public void start() {
        thread.start();
    }

    @Override
    public void shardsChanged(GroupKey group, Set<Long> incarnations) {
        if (changed.add(group)) {
            news.release();
        }
    }

    @Override
    public void groupForgotten(GroupKey group) {
        shardsChanged(group, Set.of());
    }

    private void run() {
        try {
            while (true) {
                boolean _ = news.tryAcquire(PERIOD_MILLIS, TimeUnit.MILLISECONDS);
                news.drainPermits();
                long begunNanos = System.nanoTime();
                try {
                    turn();
                } catch (RuntimeException e) {
                    term = NO_TERM;
                    LOG.warn("could not plan the moves of shards", e);
                }
                // so that a flood of joins can't make it take a whole core
                TimeUnit.NANOSECONDS.sleep(System.nanoTime() - begunNanos);
            }
        } catch (InterruptedException e) {
            // this node is stopping
        }
    }

    private void turn() {
        RaftRole role = raft.standing();
        long leadingTerm = role.leads() && role.ready() && raft.servesClients() ? role.term() : NO_TERM;
        if (leadingTerm != term || leadingTerm == NO_TERM) {
            term = leadingTerm;
            planners.clear();
            changed.clear();
            changed.addAll(term == NO_TERM ? List.of() : raft.read(MembershipState::shardedGroups));
        }
        if (term == NO_TERM) {
            return;
        }
        planners.forEach((group, planner) -> {
            if (planner.isDue(System.nanoTime())) {
                changed.add(group);
            }
        });
        for (GroupKey group : List.copyOf(changed)) {
            if (!proposing.contains(group)) {
                changed.remove(group);
                raft.read(state -> state.shards(group))
                        .ifPresentOrElse(map -> plan(group, map), () -> planners.remove(group));
            }
        }
    }

    private void plan(GroupKey group, ShardMap map) {
        List<Command.Move> moves =
                planners.computeIfAbsent(group, _ -> new ShardPlanner()).plan(map, System.nanoTime());
        if (!moves.isEmpty()) {
            proposing.add(group);
            var _ = raft.submitInTerm(term, new Command.MoveShards(group, moves))
                    .whenComplete((_, _) -> {
                        proposing.remove(group);
                        news.release();
                    });
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
