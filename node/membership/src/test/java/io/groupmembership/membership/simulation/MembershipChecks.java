package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.LogEntry;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.ViewChange;
import io.groupmembership.membership.state.SimulatedState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;

/** The four properties, looked at whenever something happens that could break them. */
final class MembershipChecks {
    private static final int MAX_ENTRIES_IN_FLIGHT = 4;

    private record View(GroupKey group, long number) {}

    private record Name(GroupKey group, String memberId) {}

    private record JoinRequest(GroupKey group, String memberId, UUID instance) {}

    private final Simulation simulation;
    private final Map<View, String> views = new HashMap<>();
    private final Set<JoinRequest> joinRequests = new HashSet<>();
    private final Map<Long, UUID> incarnations = new HashMap<>();
    private final Map<UUID, Long> instances = new HashMap<>();
    private final Set<Long> removed = new HashSet<>();
    private final Map<UUID, Long> admittedNanos = new HashMap<>();
    private final Map<Long, List<Client>> holders = new HashMap<>();
    private final Map<Long, LeaveReason> reasons = new HashMap<>();

    private final Set<Long> believed = new HashSet<>();

    /** Revoked under faults, or before their first lease. Takeovers can delay the removal until all is calm. */
    private final Set<Long> rightlyRevoked = new HashSet<>();

    private int removals;
    private int falseRemovals;

    /** Is told of each removal, when the first node installs it. */
    BiConsumer<Member, ViewChange> whenLeft = (member, change) -> {};

    /** Live members that a trial may rightly remove. */
    final Set<Client> excused = new HashSet<>();

    MembershipChecks(Simulation simulation) {
        this.simulation = simulation;
    }

    boolean wasRemoved(long incarnation) {
        return removed.contains(incarnation);
    }

    /**
     * A successor that has died while it waited for one long lease is admitted. Its own lease, and a third one if its monitor
     * changes, last longer than a schedule.
     */
    private boolean isDeadSuccessor(Member member) {
        UUID instance = member.spec().instance().orElseThrow();
        return simulation.plan.outlasts()
                && admittedNanos.getOrDefault(instance, 0L) > Simulation.FAULTS_NANOS
                && simulation.clients().stream().noneMatch(client -> client.alive && instance.equals(client.instance));
    }

    /** Who was removed as crashed. */
    int removals() {
        return removals;
    }

    /** Live members that were removed as crashed. */
    int falseRemovals() {
        return falseRemovals;
    }

    void onJoinRequested(GroupKey group, String memberId, UUID instance) {
        joinRequests.add(new JoinRequest(group, memberId, instance));
    }

    /** Validity, on the side of the joiner: nobody is given the membership of another. */
    void onJoinAnswered(long incarnation, UUID instance) {
        if (!instance.equals(incarnations.get(incarnation))) {
            throw new Violation("validity: " + instance + " was given incarnation " + incarnation
                    + ", which is that of " + incarnations.get(incarnation));
        }
    }

    /** A process holds the incarnation from now on; another may too, where that was broken. */
    void onAdopted(Client client) {
        holders.computeIfAbsent(client.heartbeat.incarnation(), incarnation -> new ArrayList<>())
                .add(client);
    }

    void onViewInstalled(Node node, ViewChange change) {
        String content = describe(change);
        String before = views.putIfAbsent(new View(change.group(), change.view()), content);
        if (before != null) {
            if (!before.equals(content)) {
                throw new Violation("uniform agreement: " + node.nodeId + " installs view " + change.view() + " as "
                        + content + ", another node as " + before);
            }
            return;
        }
        simulation.world.trace(() ->
                change.group().name() + " view " + change.view() + ": " + content + " (" + node.nodeId + " is first)");
        simulation.leadChecks.onViewInstalled(node, change.group());
        change.joined().forEach(member -> onJoined(change.group(), member));
        if (simulation.plan.outlasts()) {
            change.joined().forEach(this::checkStillDrained);
        }
        change.left().forEach(left -> onLeft(left.member(), left.reason(), change));
        simulation.liveness.ifPresent(liveness -> liveness.onViewInstalled(change));
    }

    /** Validity: only the named incarnation is condemned, and the first reason for a membership's end stays. */
    void onRevoked(Node node, Member member, LogEntry entry) {
        LeaveReason reason = Objects.requireNonNull(member.revocation()).reason();
        if (entry.batch().requests().stream()
                .allMatch(request ->
                        request.command() instanceof Command.RevokeSuspected(List<Command.SuspectedMember> named)
                                && named.stream().noneMatch(one -> one.incarnation() == member.incarnation()))) {
            throw new Violation(
                    "validity: " + node.nodeId + " condemns " + member.memberId() + " for another's silence");
        }
        LeaveReason first = reasons.putIfAbsent(member.incarnation(), reason);
        if (first == null && (!simulation.isCalm() || !believed.contains(member.incarnation()))) {
            rightlyRevoked.add(member.incarnation());
        }
        if (first != null && first != reason) {
            throw new Violation(
                    "validity: " + member.memberId() + " was revoked as " + first + ", and now as " + reason);
        }
    }

    /** A cluster that has lost entries may admit an instance again, or still have a member that was removed. */
    void forgetLostEntries() {
        instances.clear();
        reasons.clear();
        removed.clear();
    }

    /** Accuracy, as applications see it: the goodbye may take effect at once. */
    void onLeaseReleased(Agent from, UUID instance) {
        for (Agent agent : simulation.agents()) {
            if (agent.memberId.equals(from.memberId) && agent.isReliedOn(instance)) {
                throw new Violation(
                        "accuracy: a process of " + agent.name() + " relies on its lease after a late goodbye");
            }
        }
    }

    private void checkStillDrained(Member member) {
        if (simulation.clientOf(member) instanceof Agent agent
                && agent.isCurrent
                && agent.wasToldDrained
                && member.spec().instance().equals(Optional.of(agent.instance))
                && !member.eligibility().drained()) {
            throw new Violation("drain: " + agent.name() + " has joined again, and is no longer drained");
        }
    }

    private static String describe(ViewChange change) {
        List<Long> joined = change.joined().stream().map(Member::incarnation).toList();
        List<String> left = change.left().stream()
                .map(gone -> gone.member().incarnation() + " " + gone.reason())
                .toList();
        return "joined " + joined + " left " + left + " leader " + change.leader();
    }

    private void onJoined(GroupKey group, Member member) {
        UUID instance = member.spec().instance().orElseThrow();
        admittedNanos.put(instance, simulation.world.now());
        if (!joinRequests.contains(new JoinRequest(group, member.memberId(), instance))) {
            throw new Violation("validity: " + member.memberId() + " never asked to join " + group);
        }
        if (incarnations.put(member.incarnation(), instance) != null) {
            throw new Violation("validity: incarnation " + member.incarnation() + " was given twice");
        }
        if (instances.put(instance, member.incarnation()) != null) {
            throw new Violation("validity: " + member.memberId() + " came back as the same instance");
        }
    }

    private void onLeft(Member member, LeaveReason reason, ViewChange change) {
        removed.add(member.incarnation());
        whenLeft.accept(member, change);
        if (reason == LeaveReason.CRASHED) {
            removals++;
        }
        for (Client client : holders.getOrDefault(member.incarnation(), List.of())) {
            if (client.heartbeat.incarnation() == member.incarnation()) {
                if (client.believesItIsMember()) {
                    throw new Violation(
                            "accuracy: view " + change.view() + " is without " + client.name() + " incarnation "
                                    + member.incarnation() + " (" + reason + "), which believes to be in for another "
                                    + client.heartbeat.leftNanos(client.clockNow()) / World.MILLI + " ms");
                }
                if (reason == LeaveReason.CRASHED && client.isRunning() && client.wantsMembership) {
                    falseRemovals++;
                    if (simulation.isCalm()
                            && !excused.contains(client)
                            && !rightlyRevoked.contains(member.incarnation())) {
                        throw new Violation(
                                "accuracy: " + client.name() + " lives, nothing is amiss, and it is removed");
                    }
                }
            }
        }
    }

    /** Accuracy, afterwards: nothing that arrives late may make a member believe again. */
    void checkStaysFenced(Client client) {
        if (client.believesItIsMember()) {
            believed.add(client.heartbeat.incarnation());
        }
        if (removed.contains(client.heartbeat.incarnation()) && client.believesItIsMember()) {
            throw new Violation("accuracy: " + client.name() + " incarnation " + client.heartbeat.incarnation()
                    + " has been removed, and believes again");
        }
    }

    /** What must be so when all has been well for long enough. */
    void checkFinalState() {
        Node reference = simulation.mostRecent().orElseThrow();
        byte[] state = SimulatedState.snapshot(reference.state);
        for (Node node : simulation.nodes()) {
            if (simulation.isFaulty(node)) {
                continue;
            }
            if (node.appliedTo < reference.appliedTo - MAX_ENTRIES_IN_FLIGHT) {
                throw new Violation("completeness: " + node.nodeId + " has applied " + node.appliedTo + " of "
                        + reference.appliedTo + " entries");
            }
            if (node.appliedTo == reference.appliedTo) {
                if (!Arrays.equals(SimulatedState.snapshot(node.state), state)) {
                    throw new Violation("uniform agreement: " + node.nodeId + " has another state than "
                            + reference.nodeId + " after entry " + reference.appliedTo);
                }
                node.checkMonitoredMembers();
            }
        }
        checkCompleteness(reference);
        if (!simulation.plan.ending().lasts()) {
            simulation.leadChecks.checkFinalState(reference.state);
            simulation.shardChecks.checkFinalState(Faults.PAYMENTS);
        }
    }

    /** Completeness: whoever is gone is out, and whoever asks is in and believes it. */
    private void checkCompleteness(Node reference) {
        Map<Name, Boolean> served = new HashMap<>();
        for (Client client : simulation.clients()) {
            if (reference
                    .state
                    .member(client.group, client.memberId)
                    .filter(this::isDeadSuccessor)
                    .isPresent()) {
                continue;
            }
            boolean in = reference
                    .state
                    .member(client.group, client.memberId)
                    .filter(member -> member.spec().instance().orElseThrow().equals(client.instance))
                    .isPresent();
            if (client.alive && client.wantsMembership && client.isStayingOut() && excused.contains(client)) {
                continue;
            }
            if (client.alive && client.wantsMembership) {
                // where several want the same name, they replace each other, one after the other
                served.merge(
                        new Name(client.group, client.memberId),
                        in
                                && (client.isServed()
                                        || !client.hasLease()
                                        || simulation.plan.ending().lasts()),
                        Boolean::logicalOr);
            } else if (in && (!client.alive || client.left)) {
                throw new Violation("completeness: " + client.name() + " is gone, and still in");
            }
        }
        served.forEach((name, well) -> {
            if (!well) {
                throw new Violation("completeness: " + name.memberId() + " asks to join, and is not in or is fenced");
            }
        });
    }
}
