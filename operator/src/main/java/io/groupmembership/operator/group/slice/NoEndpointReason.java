package io.groupmembership.operator.group.slice;

import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.pod.PodInfo;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.function.Function;

/**
 * Why a Service has no endpoint that can get traffic.
 *
 * @param reason the reason of the condition, in CamelCase
 */
public record NoEndpointReason(String reason, String message) {
    /** Whether traffic reaches one of these endpoints. A headless Service needs no ports. */
    public static boolean isUsable(ServiceInfo service, Map<SliceSet, SequencedMap<UUID, SliceEndpoint>> wanted) {
        return wanted.entrySet().stream()
                .filter(set -> service.headless() || !set.getKey().ports().isEmpty())
                .flatMap(set -> set.getValue().values().stream())
                .anyMatch(SliceEndpoint::ready);
    }

    /**
     * Finds the reason in the state of the leader, or of the first member that is a pod.
     *
     * @param members all members of the group
     * @param leaderOnly whether the Service follows the leader
     */
    public static NoEndpointReason of(
            GroupKey group,
            List<MirroredMember> members,
            Optional<MirroredMember> leader,
            boolean leaderOnly,
            Function<UUID, Optional<PodInfo>> pods) {
        if (members.isEmpty()) {
            return new NoEndpointReason("NoMembers", "the group has no members");
        }
        if (leaderOnly && leader.isEmpty()) {
            return new NoEndpointReason(
                    "NoLeader", "no member may lead: each is drained, is not ready, or has no sidecar");
        }
        MirroredMember member = leader.filter(one -> leaderOnly || one.podUid().isPresent())
                .or(() ->
                        members.stream().filter(one -> one.podUid().isPresent()).findFirst())
                .orElse(members.getFirst());
        NoEndpointReason cause = ofMember(group, member, leader, leaderOnly, pods);
        return new NoEndpointReason(
                cause.reason, (leaderOnly ? "leader " : "member ") + member.memberId() + " " + cause.message);
    }

    private static NoEndpointReason ofMember(
            GroupKey group,
            MirroredMember member,
            Optional<MirroredMember> leader,
            boolean leaderOnly,
            Function<UUID, Optional<PodInfo>> pods) {
        if (member.podUid().isEmpty()) {
            return new NoEndpointReason("NotAPod", "did not join as a labelled pod, and only those become endpoints");
        }
        Optional<PodInfo> found =
                member.podUid().flatMap(pods).filter(pod -> DesiredEndpoints.isMember(pod, group, member));
        if (found.isEmpty()) {
            return new NoEndpointReason("PodNotFound", "has no running pod with the label of this group");
        }
        PodInfo pod = found.get();
        if (pod.status().terminating()) {
            return new NoEndpointReason("PodTerminating", "is being deleted");
        }
        if (DesiredEndpoints.isDrained(pod, member)) {
            return new NoEndpointReason("Drained", "is drained");
        }
        if (!pod.status().ready()) {
            boolean advise = leaderOnly && !pod.leadsWhenReady() && !pod.lead().runsWhileLeader();
            return new NoEndpointReason(
                    "NotReady",
                    "is not ready"
                            + (advise
                                    ? "; with the annotation " + MemberPod.LEAD_ANNOTATION
                                            + ": ready, only ready pods lead"
                                    : ""));
        }
        return DesiredEndpoints.runsCommand(pod, member, leader)
                ? new NoEndpointReason(
                        "PortNotFound",
                        "has no port with the name of a targetPort, or no address of the Service's IP family")
                : new NoEndpointReason("NotReady", "stands by, or has not passed its check");
    }
}
