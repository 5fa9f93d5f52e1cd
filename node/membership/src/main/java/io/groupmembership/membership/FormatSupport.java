package io.groupmembership.membership;

import io.groupmembership.protocol.Release;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The {@link FormatLevel}s that one node accepts. They are numbers, because a later release knows levels that this one
 * does not.
 *
 * @param known the highest level that the node's release knows
 * @param heldAt the level above which the cluster must not rise, if the node has that setting
 * @param addsPeer whether the hold is only for a peer that this node is adding
 * @param release empty if the node {@link #isOld}
 */
public record FormatSupport(int known, OptionalInt heldAt, boolean addsPeer, Optional<String> release) {
    /** A hold below {@link FormatLevel#FLOOR} counts as that level. */
    public static FormatSupport ofThisRelease(OptionalInt heldAt) {
        return new FormatSupport(
                FormatLevel.LATEST.number(),
                heldAt.stream()
                        .map(level -> Math.max(level, FormatLevel.FLOOR.number()))
                        .findAny(),
                false,
                Optional.of(Release.VERSION));
    }

    /** Describes a node of 0.5.0 or earlier. */
    public static FormatSupport ofOldRelease(int known) {
        return new FormatSupport(known, OptionalInt.empty(), false, Optional.empty());
    }

    /** Returns whether the node runs 0.5.0 or earlier, with which this release does not mix. */
    public boolean isOld() {
        return !knows(FormatLevel.LEVEL_9);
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
