package io.groupmembership.membership;

import io.groupmembership.protocol.NamespaceLimit;
import java.util.List;
import java.util.Optional;

/** The result of a command. */
public sealed interface Result {
    /** One result for each joiner, in order. */
    record Joins(List<Result> results) implements Result {}

    /**
     * The joiner is a member.
     *
     * @param created false if this instance was a member already
     * @param view a view with the member; the first one if the membership was created
     * @param monitor the nodeId of its monitor, empty if no node is live
     */
    record Joined(boolean created, long incarnation, long view, String monitor, long intervalMillis, int misses)
            implements Result {}

    /** A membership that ended, and the first view without it. */
    record Left(long incarnation, long view) implements Result {}

    /** A membership that will end when its lease expires; for a joiner, the predecessor that it has to wait for. */
    record Revoked(long incarnation) implements Result {}

    /**
     * A member after a change.
     *
     * @param view the first view with the change, or a later one if nothing had to be changed
     */
    record Amended(long incarnation, long view, LeadEligibility leading) implements Result {}

    /** How many members a {@link Command.Remove} has removed. Those that were already gone don't count. */
    record Removed(int members) implements Result {}

    /** Done, without further data. */
    record Done() implements Result {}

    record Written(long version, boolean created) implements Result {}

    /**
     * The command was refused, and nothing has changed.
     *
     * @param number a detail whose meaning depends on the reason
     */
    record Refused(Refusal reason, long number) implements Result {}

    /** Why nothing was changed, and the meaning of the number. The order is part of the formats: add at the end. */
    enum Refusal {
        /** Another instance has the id; the number is its incarnation. */
        OTHER_INSTANCE,
        /** This instance was a member and no longer is; the number is the incarnation that it had. */
        MEMBERSHIP_ENDED,
        /** The number is how many members the group may have. */
        GROUP_FULL,
        /** The number is how many groups the cluster may have. */
        TOO_MANY_GROUPS,
        NOT_A_MEMBER,
        /** The number is the incarnation that the member has. */
        OTHER_INCARNATION,
        /** The number is the key's version, 0 if it does not exist. */
        CONDITION_FAILED,
        KEY_NOT_FOUND,
        /** The number is how many bytes the store may have. */
        STORE_FULL,
        /** The idempotency key was used for another request before. */
        IDEMPOTENCY_KEY_REUSED,
        /** The sender gave up the batch before it was applied, or so long ago that its results were dropped. */
        GIVEN_UP,
        LAST_LIVE_NODE,
        UNKNOWN_NODE,
        /** The number is how many nodes the cluster may ever register. */
        TOO_MANY_NODES,
        UNKNOWN_GROUP,
        /** The number is how many members the group has. */
        GROUP_NOT_EMPTY,
        /** The number is how many kept members may rejoin the group. */
        GROUP_AWAITS_MEMBERS,
        /** The member is no longer kept, or not at the address that answered. */
        NOT_KEPT,
        /** The token does not lead the group, or the group does not exist. */
        NOT_LEADER,
        /** The number is how many heartbeats a second the members with three seats may have. */
        TOO_MANY_HEARTBEATS,
        /** The number is how many shards the cluster may have. */
        TOO_MANY_SHARDS,
        /** The token is not the current one of the shard, or the shard does not exist. */
        NOT_OWNER,
        /** The member can't be fenced, so it can't own shards. */
        NO_LEASE,
        /** For this and the next four, the number is the namespace's limit. */
        NAMESPACE_KEY_BYTES,
        NAMESPACE_GROUPS,
        NAMESPACE_MEMBERS,
        NAMESPACE_SHARDS,
        NAMESPACE_HEARTBEATS,
        /** The limits were set as a whole. */
        LIMITS_MANAGED,
        /** The number is how many namespaces may have limits of their own. */
        TOO_MANY_LIMITS,
        UNKNOWN_NAMESPACE,
        /** The number is how many members the namespace has. */
        NAMESPACE_NOT_EMPTY,
        /** This and the next three say why a member can't lead. */
        DRAINED,
        NOT_READY,
        REVOKED,
        NO_TOKEN,
        /** The number is how many members may be ahead of the one that is to lead. */
        TOO_MANY_AHEAD;

        /** Returns the limit of a namespace that was reached, if that is the reason. */
        public Optional<NamespaceLimit> limit() {
            return Optional.ofNullable(
                    switch (this) {
                        case NAMESPACE_KEY_BYTES -> NamespaceLimit.KEY_BYTES;
                        case NAMESPACE_GROUPS -> NamespaceLimit.GROUPS;
                        case NAMESPACE_MEMBERS -> NamespaceLimit.MEMBERS;
                        case NAMESPACE_SHARDS -> NamespaceLimit.SHARDS;
                        case NAMESPACE_HEARTBEATS -> NamespaceLimit.HEARTBEATS;
                        default -> null;
                    });
        }
    }
}
