package io.groupmembership.protocol.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** One result for each member of the batch, in order. */
public record BatchJoinResponse(List<Result> results) {
    /**
     * @param status the HTTP status that a single join would return
     * @param member the answer if the join was accepted, otherwise null
     * @param problem the refusal if the join was rejected, otherwise null
     */
    public record Result(
            int status,
            @Nullable JoinResponse member,
            @Nullable Problem problem) {}
}
