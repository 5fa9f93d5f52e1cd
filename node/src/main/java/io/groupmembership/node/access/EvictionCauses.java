package io.groupmembership.node.access;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.Evidence.Probe;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.pod.ObservedPod;
import io.groupmembership.membership.pod.PodJoinDecision;
import io.groupmembership.membership.pod.PodRunRules.RunStatus;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.access.PodSource.PodLookup;
import io.groupmembership.node.raft.replica.StateListener;
import io.groupmembership.protocol.PodRun;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Finds out why a pod's membership was revoked, for the record of its removal. A revocation in the log has no cause, so
 * the Raft leader looks up the pod while the lease runs out. If the leader changes meanwhile, the record names no
 * cause.
 */
public final class EvictionCauses implements StateListener {
    private static final String POD = "pod";

    private final String nodeId;
    private final PodSource pods;
    private final BooleanSupplier leads;

    /** The cause for each revoked incarnation, which is kept until the member is removed. */
    private final Map<Long, Optional<Probe>> causes = new ConcurrentHashMap<>();

    /** @param leads whether this node leads the cluster */
    public EvictionCauses(String nodeId, PodSource pods, BooleanSupplier leads) {
        this.nodeId = nodeId;
        this.pods = pods;
        this.leads = leads;
    }

    /** Describes what happened to a pod, for the record of a removal. Returns empty if the member stays. */
    public static Optional<Probe> finding(String nodeId, RunStatus status) {
        return switch (status) {
            case RunStatus.Running _ -> Optional.empty();
            case RunStatus.Ended(boolean _, String detail) -> Optional.of(new Probe(nodeId, "kubelet", detail));
            case RunStatus.Superseded(String detail) -> Optional.of(new Probe(nodeId, "kubelet", detail));
            case RunStatus.Unlabelled _ -> Optional.of(new Probe(nodeId, POD, "its pod lost the label of the group"));
        };
    }

    @Override
    public void onRevoked(GroupKey group, Member member, GroupPolicy policy) {
        if (PodRun.ofMember(member.spec().metadata()).isEmpty()
                || causes.putIfAbsent(member.incarnation(), Optional.empty()) != null) {
            return;
        }
        // not on this thread, which applies the log
        Thread.ofVirtual().name("gm-eviction-cause").start(() -> {
            if (leads.getAsBoolean()) {
                PodLookup lookup =
                        pods.lookUp(group.namespace(), member.memberId()).join();
                causes.replace(member.incarnation(), cause(lookup, group, member.spec()));
            }
        });
    }

    private Optional<Probe> cause(PodLookup lookup, GroupKey group, MemberSpec member) {
        return switch (lookup) {
            case PodLookup.Found(ObservedPod pod, var _)
            when PodJoinDecision.belongsTo(member, pod) && !pod.deleting() ->
                finding(nodeId, PodJoinDecision.status(pod, group.name(), member));
            case PodLookup.Found _, PodLookup.NotFound _ -> Optional.of(new Probe(nodeId, POD, "its pod was deleted"));
            case PodLookup.NotAllowed _, PodLookup.Unavailable _ -> Optional.empty();
        };
    }

    @Override
    public void onRemoved(GroupKey group, Member member) {
        causes.remove(member.incarnation());
    }

    @Override
    public void onStateReplaced(MembershipState state) {
        causes.clear();
    }

    /** Returns the same removal, with the cause as its first evidence if it is known. */
    public Command.Removal withCause(Command.Removal target) {
        Optional<Probe> cause = causes.getOrDefault(target.incarnation(), Optional.empty());
        if (cause.isEmpty()) {
            return target;
        }
        Evidence evidence = target.evidence();
        List<Probe> probes =
                Stream.concat(cause.stream(), evidence.probes().stream()).toList();
        return new Command.Removal(
                target.group(),
                target.memberId(),
                target.incarnation(),
                target.assignmentEpoch(),
                target.reason(),
                new Evidence(evidence.lastAckMillisAgo(), probes, evidence.monitorHealth()));
    }
}
