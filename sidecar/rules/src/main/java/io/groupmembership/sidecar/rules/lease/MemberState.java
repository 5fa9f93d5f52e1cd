package io.groupmembership.sidecar.rules.lease;

import java.util.Locale;

/** The state of the member as the agent knows it. */
public enum MemberState {
    /** Asking the nodes for a membership, or waiting for its first confirmation. */
    JOINING,
    /** The member is in the group, under the current incarnation, and with a valid lease if there are leases. */
    MEMBER,
    /**
     * The lease has run out, so others may have been told that the member is gone. A new confirmation ends this state.
     */
    FENCED,
    /** Removed from the group by others. Final if another instance has replaced it; otherwise the agent joins again. */
    REMOVED,
    /** Has left the group for good. */
    LEFT;

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
