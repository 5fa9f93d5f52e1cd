package io.groupmembership.client;

/** The token of a write does not own its shard. Stop working on the shard: trying again does not help. */
public final class NotOwnerException extends RefusedException {
    private static final long serialVersionUID = 1L;

    NotOwnerException(String group, int shard, long token) {
        super(
                "not-owner",
                "token " + token + " does not own shard " + shard + " of the group " + group + ": nothing was changed");
    }
}
