package io.groupmembership.membership.simulation;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.ShardSummary;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.protocol.lease.Grant;
import io.groupmembership.protocol.lease.ShardList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What holds for shards, as applications see it. */
final class ShardChecks {
    private static final long REBALANCE_NANOS = 15 * World.SECOND;

    private record Shard(GroupKey group, int number) {}

    private record Term(long token, ShardWorker worker, int life) {}

    private final Simulation simulation;
    private final Map<Shard, Term> latest = new HashMap<>();
    private final Set<Grant> granted = new HashSet<>();
    private int handovers;

    ShardChecks(Simulation simulation) {
        this.simulation = simulation;
    }

    /** How often work on a shard began with a new token. */
    int handovers() {
        return handovers;
    }

    private List<Agent> agentsOf(GroupKey group) {
        return simulation.agents().stream()
                .filter(agent -> agent.group.equals(group))
                .toList();
    }

    /** A grant goes only to a member that asks, is ready, and is neither drained nor about to be removed. */
    void onShardsChanged(MembershipState state, GroupKey group, Set<Long> incarnations) {
        state.shardSummary(group).orElse(ShardSummary.NONE).takers().stream()
                .map(ShardSummary.Taker::member)
                .filter(member -> incarnations.contains(member.incarnation()))
                .forEach(member -> onListed(
                        member,
                        state.shardsOf(group, member.memberId(), member.incarnation())
                                .orElseThrow()));
    }

    private void onListed(Member member, ShardList list) {
        LeadEligibility own = member.eligibility();
        boolean takes = list.capacity() > 0 && !own.drained() && !own.unready() && member.revocation() == null;
        for (Grant grant : list.kept()) {
            if (granted.add(grant) && !takes) {
                throw new Violation("taker: " + member.memberId() + " gets " + grant + " with " + own + ", capacity "
                        + list.capacity() + " and revocation " + member.revocation());
            }
        }
    }

    /** One owner for each key, and growing tokens. Under another count, any two shards may share keys. */
    void onWorkStarted(ShardWorker worker, Grant grant, int count) {
        GroupKey group = worker.agent.group;
        for (Agent agent : agentsOf(group)) {
            for (ShardWorker rival : agent.workers) {
                rival.work.forEach((other, work) -> {
                    boolean overlaps = other.shard() == grant.shard() || work.count() != count;
                    if (overlaps && rival.isWorking(work) && !(rival.equals(worker) && other.equals(grant))) {
                        throw new Violation("two owners: " + worker.name() + " begins " + grant + " of " + count
                                + ", and " + rival.name() + " works on " + other + " of " + work.count());
                    }
                });
            }
        }
        Term term = new Term(grant.token(), worker, worker.generation());
        Term before = latest.put(new Shard(group, grant.shard()), term);
        if (before == null || term.token > before.token) {
            handovers++;
            simulation.stopCommands.onWorkStarted(grant.shard());
            simulation.world.trace(() -> worker.name() + " begins " + grant + " of " + count);
        } else if (!term.equals(before)) {
            throw new Violation("tokens: " + worker.name() + " begins " + grant + ", after " + before.worker.name()
                    + " with " + before.token);
        }
    }

    /**
     * At the end, the shards are spread evenly over the members that can take them, and all are being worked on. A late
     * join or a late request may have begun a rebalance, which gets the time to finish.
     */
    void checkFinalState(GroupKey group) {
        boolean isTried = agentsOf(group).stream().anyMatch(agent -> agent.isBroken);
        // a broken member tries shards again from time to time
        for (int left = isTried ? 3 : 1; left > 0 && imbalance(group).isPresent(); left--) {
            simulation.world.runUntil(simulation.world.now() + REBALANCE_NANOS);
        }
        imbalance(group).ifPresent(what -> {
            throw new Violation(what);
        });
    }

    private Optional<String> imbalance(GroupKey group) {
        MembershipState state = simulation.mostRecent().orElseThrow().state;
        ShardSummary summary = state.shardSummary(group).orElse(ShardSummary.NONE);
        int working = 0;
        int room = 0;
        int most = 0;
        int leastWithRoom = Integer.MAX_VALUE;
        for (Agent agent : agentsOf(group)) {
            int shards = agent.workers.stream()
                    .mapToInt(worker -> (int) worker.work.values().stream()
                            .filter(worker::isWorking)
                            .count())
                    .sum();
            working += shards;
            if (takes(agent, state)) {
                int capacity = agent.workers.getFirst().capacity;
                room += capacity;
                most = Math.max(most, shards);
                leastWithRoom = shards < capacity ? Math.min(leastWithRoom, shards) : leastWithRoom;
            } else if (shards > 0) {
                most = Integer.MAX_VALUE;
            }
        }
        if (summary.count() != summary.nextCount() || working < Math.min(room, summary.count())) {
            return Optional.of("no owner: " + working + " of " + summary.nextCount() + " shards of " + group.name()
                    + " are being worked on");
        }
        // a shard also counts for a member that avoids it
        if (most - leastWithRoom > 1
                && summary.takers().stream().allMatch(taker -> taker.failures().isEmpty())) {
            return Optional.of("balance: members of " + group.name() + " have " + leastWithRoom + " to " + most);
        }
        return Optional.empty();
    }

    private static boolean takes(Agent agent, MembershipState state) {
        return agent.hasValidLease()
                && !agent.isBroken
                && agent.workers.stream().anyMatch(worker -> worker.alive)
                && agent.memberIn(state)
                        .map(Member::eligibility)
                        .filter(own -> !own.drained() && !own.unready())
                        .isPresent();
    }
}
