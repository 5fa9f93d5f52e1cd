package io.groupmembership.membership.simulation;

import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.protocol.lease.Drift;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What is really wrong with the nodes and the members of {@link Plan#ofLiveness}, whatever any of them believes. */
final class GroundTruth {
    /** Why an agent can't take work. */
    enum Unfit {
        GONE("has ended"),
        SILENT("gets no heartbeats"),
        DISCONNECTED("has no HTTP"),
        STOPPING("is stopping");

        final String text;

        Unfit(String text) {
            this.text = text;
        }
    }

    boolean apiServerIsDown;

    /** When a node last stopped or started. */
    long nodesChangedNanos;

    /** When a policy last changed the number of monitors, which gives all members new ones. */
    long seatsChangedNanos = Host.NEVER;

    // when each outage was last seen
    long outageNanos = Host.NEVER;
    long apiOutageNanos = Host.NEVER;

    private final Simulation simulation;
    private final Map<String, Host> hosts = new HashMap<>();
    private final Map<Agent, Long> fitNanos = new HashMap<>();

    /** When each policy was last in force. */
    private final Map<GroupPolicy, Long> policies = new HashMap<>();

    private long liveNodes = Long.MAX_VALUE;

    GroundTruth(Simulation simulation) {
        this.simulation = simulation;
    }

    Host host(String memberId) {
        return hosts.computeIfAbsent(memberId, _ -> new Host());
    }

    void observe() {
        long now = simulation.world.now();
        outageNanos = hasMajority() ? outageNanos : now;
        apiOutageNanos = apiServerIsDown ? now : apiOutageNanos;
        long live = state().nodes().stream().filter(NodeRecord::live).count();
        if (live > liveNodes
                && now - nodesChangedNanos > FailoverTimes.RETRY_NANOS
                && now - nodesChangedNanos < Drift.BOUND.waited(FailoverTimes.RETURN_NANOS)) {
            // a node that has restarted twice gets its members back only after a wait
            nodesChangedNanos = now;
        }
        liveNodes = live;
        policies.put(policy(), now);
        for (Host host : hosts.values()) {
            host.disconnectedNanos = host.isConnected() ? host.disconnectedNanos : now;
            host.heartbeatsCutNanos = host.heartbeatsAreCut ? now : host.heartbeatsCutNanos;
        }
        for (Agent agent : simulation.agents()) {
            if (unfit(agent).isEmpty() || !fitNanos.containsKey(agent)) {
                fitNanos.put(agent, now);
            }
        }
    }

    /** Whether a node has died while it held a second seat of this member, in place of a node that was down. */
    boolean hasLostDoubleSeat(Member member) {
        return liveNodes < member.seats().size()
                && state().nodes().stream()
                        .filter(holder -> member.seats().stream()
                                        .filter(seat -> seat.slot() == holder.slot())
                                        .count()
                                > 1)
                        .anyMatch(holder -> simulation.nodes().stream()
                                .anyMatch(node -> !node.alive && node.nodeId.equals(holder.nodeId())));
    }

    boolean hasMajority() {
        return 2 * simulation.nodes().stream().filter(node -> node.alive).count()
                > simulation.nodes().size();
    }

    /** The newest one, even if its node is down. */
    MembershipState state() {
        return simulation.nodes().stream()
                .max(Comparator.comparingInt(node -> node.appliedTo))
                .orElseThrow()
                .state;
    }

    GroupPolicy policy() {
        return state().policy(Faults.PAYMENTS);
    }

    /** The policies whose leases may have been running at that time or later. */
    List<GroupPolicy> policiesSince(long nanos) {
        policies.put(policy(), simulation.world.now());
        return policies.entrySet().stream()
                .filter(one -> one.getValue() + Drift.BOUND.waited(one.getKey().leaseMillis() * World.MILLI) >= nanos)
                .map(Map.Entry::getKey)
                .toList();
    }

    boolean isFull() {
        return policy().maxMembers() == 1;
    }

    Optional<Member> memberOf(Agent agent) {
        return agent.memberIn(state());
    }

    Optional<Unfit> unfit(Agent agent) {
        if (!agent.alive || agent.left) {
            return Optional.of(Unfit.GONE);
        }
        if (agent.host.heartbeatsAreCut) {
            return Optional.of(Unfit.SILENT);
        }
        if (!agent.host.isConnected()) {
            return Optional.of(Unfit.DISCONNECTED);
        }
        return agent.wantsMembership && !agent.needsItsLease ? Optional.empty() : Optional.of(Unfit.STOPPING);
    }

    /** When it last could take work. */
    long fitNanos(Agent agent) {
        return fitNanos.getOrDefault(agent, simulation.world.now());
    }

    boolean lacksApiServer(Agent agent) {
        return apiServerIsDown && agent.isPod();
    }

    /** Whether it has a lease, and in a pod, whether the present run of its application may use that. */
    boolean hasJoined(Agent agent) {
        return agent.hasValidLease()
                && (!agent.isPod() || agent.applications.getFirst().reliesOn(agent.instance))
                && memberOf(agent).filter(member -> member.revocation() == null).isPresent();
    }
}
