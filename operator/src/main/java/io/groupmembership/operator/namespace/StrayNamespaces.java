package io.groupmembership.operator.namespace;

import io.groupmembership.crds.Conditions.Finding;
import io.groupmembership.crds.Conditions.Status;
import io.groupmembership.crds.GroupMembershipClusterStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.stream.Collectors;

/**
 * The namespaces that have data at the nodes, but should not.
 *
 * @param deleted Kubernetes does not have them
 * @param notAllowed the cluster does not allow them
 */
record StrayNamespaces(SortedSet<String> deleted, SortedSet<String> notAllowed) {
    private static final int MAX_NAMED = 10;

    Finding finding() {
        List<String> parts = new ArrayList<>();
        if (!deleted.isEmpty()) {
            parts.add("deleted namespaces still have data: " + named(deleted));
        }
        if (!notAllowed.isEmpty()) {
            parts.add("namespaces outside spec.allowedNamespaces have data, and can go on writing until you allow or"
                    + " remove them: " + named(notAllowed));
        }
        return parts.isEmpty()
                ? new Finding(GroupMembershipClusterStatus.STRAY_DATA, Status.FALSE, "NoStrayData", "")
                : new Finding(
                        GroupMembershipClusterStatus.STRAY_DATA,
                        Status.TRUE,
                        deleted.isEmpty() ? "NamespaceNotAllowed" : "NamespaceDeleted",
                        String.join("; ", parts) + ". To remove the data of one: gm namespaces delete NAMESPACE");
    }

    private static String named(SortedSet<String> names) {
        return names.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
                + (names.size() > MAX_NAMED ? " and " + (names.size() - MAX_NAMED) + " more" : "");
    }
}
