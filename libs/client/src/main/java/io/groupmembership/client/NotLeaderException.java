package io.groupmembership.client;

/** The token of a write does not lead its group. Stop working as the leader: trying again does not help. */
public final class NotLeaderException extends RefusedException {
    private static final long serialVersionUID = 1L;

    NotLeaderException(String group, long token) {
        super("not-leader", "token " + token + " does not lead the group " + group + ": nothing was changed");
    }
}
