package io.groupmembership.operator.group.cache;

import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.GroupMembershipClusterSpec;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.pod.NonMemberReason;
import io.groupmembership.protocol.NamespaceLimit;
import io.groupmembership.protocol.api.Namespaces;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The last known state of the mirrored cluster. */
public final class MirroredCluster {
    private final ClusterKey key;
    private volatile GroupMembershipCluster resource;

    /** Holds only the namespaces that have reached their limit of members or groups. */
    private volatile Map<String, Map<NamespaceLimit, Long>> reached = Map.of();

    public MirroredCluster(GroupMembershipCluster resource) {
        this.key = ClusterKey.of(resource);
        this.resource = resource;
    }

    public ClusterKey key() {
        return key;
    }

    public GroupMembershipCluster resource() {
        return resource;
    }

    public GroupMembershipClusterSpec spec() {
        return resource.getSpec();
    }

    /** Stores what the namespaces use; returns those that have reached a limit, or no longer have. */
    public Set<String> update(List<Namespaces.Usage> namespaces) {
        Map<String, Map<NamespaceLimit, Long>> now = new HashMap<>();
        for (Namespaces.Usage usage : namespaces) {
            for (NamespaceLimit limit : List.of(NamespaceLimit.MEMBERS, NamespaceLimit.GROUPS)) {
                Long max = usage.limits().get(limit.word());
                if (max != null && usage.used().getOrDefault(limit.word(), 0L) >= max) {
                    now.computeIfAbsent(usage.namespace(), _ -> new EnumMap<>(NamespaceLimit.class))
                            .put(limit, max);
                }
            }
        }
        Map<String, Map<NamespaceLimit, Long>> before = reached;
        reached = now;
        return Stream.concat(before.keySet().stream(), now.keySet().stream())
                .filter(name -> !Objects.equals(before.get(name), now.get(name)))
                .collect(Collectors.toSet());
    }

    /** Why the nodes refuse another member in a group that has this many members. */
    public Optional<NonMemberReason> refusalOfMembers(GroupObject group, int members) {
        Integer max = group.spec().maxMembers();
        if (max != null && members >= max) {
            return Optional.of(
                    new NonMemberReason("GroupFull", "the group is full: raise its spec.maxMembers of " + max));
        }
        return reached.getOrDefault(group.namespace(), Map.of()).entrySet().stream()
                .filter(limit -> limit.getKey() == NamespaceLimit.MEMBERS || members == 0)
                .findFirst()
                .map(limit -> new NonMemberReason(
                        "NamespaceFull",
                        "the namespace has reached its limit of "
                                + limit.getKey().word() + ", " + limit.getValue() + ": ask the owner of cluster " + key
                                + " to raise it"));
    }

    /** Stores a newer state; returns whether the change affects groups. */
    public boolean update(GroupMembershipCluster later) {
        GroupMembershipClusterSpec before = resource.getSpec();
        GroupMembershipClusterSpec after = later.getSpec();
        resource = later;
        return !Objects.equals(before.heartbeatOrDefault(), after.heartbeatOrDefault())
                || !Objects.equals(before.allowedNamespacesOrDefault(), after.allowedNamespacesOrDefault());
    }
}
