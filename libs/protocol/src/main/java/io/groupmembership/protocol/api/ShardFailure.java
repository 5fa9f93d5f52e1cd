package io.groupmembership.protocol.api;

/**
 * A shard whose work keeps failing on a member.
 *
 * @param exitCode the exit code of the last run; 0 for work that runs inside an application
 * @param avoided whether the member asks that others take the shard. It stays listed for a while after it has moved
 */
public record ShardFailure(int shard, int exitCode, boolean avoided) {
    /** For each member. */
    public static final int MAX = 256;

    public static final int LAST_EXIT_CODE = 255;

    /** For work that runs inside an application. */
    public static final int NO_EXIT_CODE = 0;
}
