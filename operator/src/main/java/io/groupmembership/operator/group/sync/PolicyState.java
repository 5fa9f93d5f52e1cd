package io.groupmembership.operator.group.sync;

import io.groupmembership.protocol.api.Policy;

/** What is known about a group's policy at the nodes. */
public sealed interface PolicyState {
    /** Whether to ask again as soon as a node answers. */
    default boolean isPending() {
        return this instanceof Unknown || this instanceof Unreachable;
    }

    /** The nodes have not been asked yet. */
    record Unknown() implements PolicyState {}

    record InForce(Policy policy) implements PolicyState {}

    /** The nodes refuse it. */
    record Refused(Policy policy, String detail) implements PolicyState {}

    /** No node could be reached. */
    record Unreachable() implements PolicyState {}
}
