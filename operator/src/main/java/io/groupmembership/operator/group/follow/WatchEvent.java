package io.groupmembership.operator.group.follow;

import java.util.List;
import java.util.OptionalLong;

/** An event of a node's {@code GET /v1/watch}. */
sealed interface WatchEvent {
    /** The log index of this event, from which a follower can resume; not every event has one. */
    OptionalLong id();

    /**
     * The whole view of one group. The views of all groups follow each other, and the last one has the id.
     *
     * @param members the receiver of the event may change it
     */
    record FullView(GroupKey group, long view, PackedMemberList members, OptionalLong id) implements WatchEvent {}

    /**
     * The difference between a view and the previous one; apply departures first.
     *
     * @param amended members that were in the previous view too, with their new state
     */
    record Change(
            GroupKey group,
            long view,
            List<MirroredMember> joined,
            List<Departure> left,
            List<MirroredMember> amended,
            OptionalLong id)
            implements WatchEvent {}

    /** An event with only an id, which is the whole state of a cluster without groups. */
    record NoGroups(OptionalLong id) implements WatchEvent {}
}
