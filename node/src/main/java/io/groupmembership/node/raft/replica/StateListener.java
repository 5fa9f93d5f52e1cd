package io.groupmembership.node.raft.replica;

import io.groupmembership.membership.EventSink;
import io.groupmembership.membership.state.MembershipState;

/**
 * Receives every change, in log order, on the thread that applies entries. Must return at once. The new state is
 * visible to readers before {@link #onApplied} is called.
 */
public interface StateListener extends EventSink {
    /** The state was loaded from a snapshot: everything may be different. */
    default void onStateReplaced(MembershipState state) {}

    /** An entry was applied, after the events of all its commands. */
    default void onApplied(long logIndex) {}

    /** This node begins to write a snapshot, and applies no entries until it has finished. */
    default void onSnapshotStart() {}
}
