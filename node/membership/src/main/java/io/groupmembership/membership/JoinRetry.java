package io.groupmembership.membership;

import java.util.List;
import java.util.Set;

/**
 * The state remembers a refusal under its idempotency key, and agents up to 0.3.0 repeat their key while the cluster is
 * full. So a node proposes such a join again without the key. That is safe, because an instance joins only once.
 */
public final class JoinRetry {
    private static final Set<Result.Refusal> NO_ROOM =
            Set.of(Result.Refusal.TOO_MANY_GROUPS, Result.Refusal.TOO_MANY_HEARTBEATS, Result.Refusal.GROUP_FULL);

    private JoinRetry() {}

    /** @param result of the join with its key */
    public static boolean isNeeded(Command.Join join, Result result) {
        return join.joiners().size() == 1
                && join.joiners().getFirst().spec().hasAgent()
                && result instanceof Result.Joins(List<Result> results)
                && results.getFirst() instanceof Result.Refused refused
                && NO_ROOM.contains(refused.reason());
    }
}
