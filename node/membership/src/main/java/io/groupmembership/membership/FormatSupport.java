package io.groupmembership.membership;

import java.util.OptionalInt;

/**
 * The {@link FormatLevel}s that one node accepts. They are numbers, because a later release knows levels that this one
 * does not.
 *
 * @param known the highest level that the node's release knows
 * @param heldAt the level above which the cluster must not rise, if the node has that setting
 * @param addsPeer whether the hold is only for a peer that this node is adding
 */
public record FormatSupport(int known, OptionalInt heldAt, boolean addsPeer) {
    public FormatSupport(int known, OptionalInt heldAt) {
        this(known, heldAt, false);
    }

    public static FormatSupport ofThisRelease(OptionalInt heldAt) {
        return new FormatSupport(FormatLevel.LATEST.number(), heldAt);
    }

    /** Describes a node whose release has no setting to hold the level. */
    public static FormatSupport upTo(FormatLevel known) {
        return new FormatSupport(known.number(), OptionalInt.empty());
    }

    public boolean knows(FormatLevel level) {
        return level.number() <= known;
    }

    /** Returns whether this node lets the cluster rise to the level. */
    public boolean allows(FormatLevel level) {
        return level.number() <= highestAllowed();
    }

    public int highestAllowed() {
        return Math.min(known, heldAt.orElse(known));
    }
}
