package io.groupmembership.node.access;

import io.groupmembership.node.access.PodSource.PodAddresses;
import io.groupmembership.node.access.PodSource.PodIdentity;
import io.groupmembership.node.access.PodSource.PodLookup;
import io.groupmembership.protocol.PodRun;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Defines what a pod may do without being granted any right: join a group of its own namespace under its own name,
 * leave it, and read it while it is a member or has its label. A pod is identified by its uid, so it does not own a
 * member that another pod of the same name created.
 */
public final class PodSelfAccess {
    /** The metadata key with the uid of the member's pod. */
    public static final String POD_UID = PodRun.POD_UID;

    /** A condition that the replicated state must meet before the request is allowed. */
    public enum Condition {
        /** Whether the group has this pod as a member. If not, the group's label on the pod counts too. */
        IS_MEMBER,
        /** Whether the member with the pod's name, if there is one, is this pod. */
        IS_NOT_ANOTHER
    }

    private PodSelfAccess() {}

    /** Returns the condition under which a pod may do this, or empty if the request is not about the pod itself. */
    public static Optional<Condition> condition(PodIdentity pod, Operations.Match match, ResourceAttributes wanted) {
        if (!pod.namespace().equals(wanted.namespace())) {
            return Optional.empty();
        }
        boolean itself = pod.name().equals(match.parameters().get("memberId"));
        return switch (wanted.resource()) {
            case "members" ->
                itself && (wanted.verb().equals("delete") || wanted.verb().equals("update"))
                        ? Optional.of(Condition.IS_NOT_ANOTHER)
                        : Optional.empty();
            case "removals" -> itself ? Optional.of(Condition.IS_NOT_ANOTHER) : Optional.empty();
            case "groups" ->
                wanted.isWrite() || !match.parameters().containsKey("group")
                        ? Optional.empty()
                        : Optional.of(Condition.IS_MEMBER);
            case "policies" -> wanted.verb().equals("get") ? Optional.of(Condition.IS_MEMBER) : Optional.empty();
            default -> Optional.empty();
        };
    }

    /**
     * Evaluates a condition.
     *
     * @param metadata the metadata of the member with the pod's name, if there is one
     */
    public static boolean isMet(Condition condition, PodIdentity pod, Optional<Map<String, String>> metadata) {
        return metadata.map(one -> pod.uid().equals(one.get(POD_UID))).orElse(condition == Condition.IS_NOT_ANOTHER);
    }

    /** Why a pod may not join with this request, as a phrase that begins with the field; empty if it may. */
    public static Optional<String> joinProblem(
            PodIdentity pod, String namespace, String memberId, Map<String, String> metadata) {
        if (!pod.namespace().equals(namespace)) {
            return Optional.of("namespace must be the pod's own, " + pod.namespace());
        }
        if (!pod.name().equals(memberId)) {
            return Optional.of("memberId must be the pod's own, " + pod.name());
        }
        if (!pod.uid().equals(metadata.get(POD_UID))) {
            return Optional.of("metadata " + POD_UID + " must be the uid of the pod that the token was issued to");
        }
        return Optional.empty();
    }

    /** Returns why a pod may not join with this host in an address, or empty if the host is its own. */
    public static Optional<String> addressProblem(String field, String host, Set<InetAddress> podAddresses) {
        return ipAddress(host).filter(podAddresses::contains).isPresent()
                ? Optional.empty()
                : Optional.of(field + " must be an IP address of the pod itself");
    }

    /**
     * Whether a host may be an address of the pod that the kubelet has not reported yet. A new pod's status has no
     * address, and after a restart of its machine it has the former one. So the host may be right if the pod has an
     * injected sidecar, which gets its address from the kubelet, or if the request comes from there.
     *
     * @param caller the address from which the request comes
     */
    public static boolean mayBeUnreported(String host, String caller, PodLookup.Found found) {
        Optional<InetAddress> address = ipAddress(host);
        PodAddresses reported = found.addresses();
        return address.isPresent()
                && !reported.areFinal()
                && (reported.ips().isEmpty() || found.pod().injected() || address.equals(ipAddress(caller)));
    }

    /** Returns empty for a host name, which may resolve differently later. */
    private static Optional<InetAddress> ipAddress(String host) {
        try {
            return Optional.of(InetAddress.ofLiteral(host));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
