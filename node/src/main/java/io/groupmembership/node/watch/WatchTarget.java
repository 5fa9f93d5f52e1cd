package io.groupmembership.node.watch;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.node.api.groups.GroupScope;
import io.groupmembership.node.api.groups.MetadataFilter;

/** What a stream watches. */
sealed interface WatchTarget {
    default String namespace() {
        return switch (this) {
            case Group group -> group.key().namespace();
            case Selection selection -> selection.key().namespace();
            case Everything everything -> everything.scope().namespace();
        };
    }
    /** One group. Positions are view numbers. */
    record Group(GroupKey key) implements WatchTarget {}

    /** Selected members of one group. Every view of the group is sent, with the changes to these members. */
    record Selection(GroupKey key, MetadataFilter filter) implements WatchTarget {}

    /** All groups of the cluster, or of a namespace. Positions are log indexes, which several changes may share. */
    record Everything(GroupScope scope) implements WatchTarget {}
}
