package io.groupmembership.membership;

import java.util.List;
import java.util.Set;

/**
 * Decides whether a node must propose a refused join again without its idempotency key.
 *
 * <p>The state remembers a refusal under that key, and a third-party agent may reuse its key while the cluster is full,
 * so it would keep getting the old refusal. Dropping the key is safe, because an instance joins only once.
 */
public final class JoinRetry {
    private static final Set<Result.Refusal> NO_ROOM =
            Set.of(Result.Refusal.TOO_MANY_GROUPS, Result.Refusal.TOO_MANY_HEARTBEATS, Result.Refusal.GROUP_FULL);

    private JoinRetry() {}

    /**
     * Returns whether an agent's join was refused for lack of room.
     *
     * @param result the result of the join with its key
     */
    public static boolean isNeeded(Command.Join join, Result result) {
        return join.joiners().size() == 1
                && join.joiners().getFirst().spec().hasAgent()
                && result instanceof Result.Joins(List<Result> results)
                && results.getFirst() instanceof Result.Refused refused
                && NO_ROOM.contains(refused.reason());
    }
}
