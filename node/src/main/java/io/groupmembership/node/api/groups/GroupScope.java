package io.groupmembership.node.api.groups;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.node.http.request.Requester;
import io.groupmembership.node.http.request.ResourceNames;

/** The groups of one namespace, or those of the whole cluster. */
public record GroupScope(String namespace) {
    public static final GroupScope CLUSTER = new GroupScope(Requester.CLUSTER);

    /** Throws a problem if the name is invalid. */
    public static GroupScope of(String namespace) {
        return new GroupScope(ResourceNames.namespace(namespace));
    }

    public boolean includes(GroupKey group) {
        return includes(group.namespace());
    }

    boolean includes(String other) {
        return equals(CLUSTER) || namespace.equals(other);
    }
}
