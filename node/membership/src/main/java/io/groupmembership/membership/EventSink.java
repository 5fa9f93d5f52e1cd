package io.groupmembership.membership;

import java.util.Set;

/**
 * Receives the changes that a command makes to the state, in order. Its methods must return at once, and must not call
 * back into the state.
 *
 * <p>A node delivers the events only after it has applied the whole log entry ({@link EventBuffer}). By then the state
 * includes later commands, so each event carries the values that must date from its own command.
 */
public interface EventSink {
    /** Ignores all changes. */
    EventSink NONE = new EventSink() {};

    default void onViewChanged(ViewChange change) {}

    /**
     * A member has joined, or has a new assignment epoch.
     *
     * @param policy the group's policy at that moment. With a later, shorter one, a new monitor would not wait long
     *     enough
     */
    default void onAssigned(GroupKey group, Member member, GroupPolicy policy) {}

    /** A membership will end when its lease expires, or its successor has changed. */
    default void onRevoked(GroupKey group, Member member, GroupPolicy policy) {}

    /** A node's beat was committed. Called after the changes that it caused. */
    default void onBeatApplied(String nodeId, long nonce) {}

    default void onRemoved(GroupKey group, Member member) {}

    /**
     * A group without members was deleted, or dropped to make room for another. If it is created again, its view
     * numbers continue from a higher one.
     */
    default void onGroupDropped(GroupKey group) {}

    /**
     * The shards of a group have changed, or the members that can get some.
     *
     * @param incarnations the members whose shard lists have changed
     */
    default void onShardsChanged(GroupKey group, Set<Long> incarnations) {}

    /**
     * The {@code OwnState} of these members has changed in more than the view's number. That of a member that has left
     * is only reported by {@link #onRemoved}.
     *
     * @param position the position of the log entry, as in {@link ViewChange}
     */
    default void onOwnStateChanged(GroupKey group, Set<Long> incarnations, long position) {}

    default void onPolicyChanged(GroupKey group, GroupPolicy policy) {}

    /**
     * A node is new, has a new address or process, or has become live or down. Called before members move to or from
     * it, so it has its previous number of members.
     */
    default void onNodeChanged(NodeRecord node) {}

    /** The cluster was recovered by force: views, versions and positions continue from much higher numbers. */
    default void onRecovered() {}
}
