package io.groupmembership.node.watch;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.node.api.groups.MetadataFilter;

/** What a stream watches. */
sealed interface WatchTarget {
    /** One group. Positions are view numbers. */
    record Group(GroupKey key) implements WatchTarget {}

    /** Selected members of one group. Every view of the group is sent, with the changes to these members. */
    record Selection(GroupKey key, MetadataFilter filter) implements WatchTarget {}

    /** All groups. Positions are log indexes, which several changes may share. */
    record Everything() implements WatchTarget {}
}
