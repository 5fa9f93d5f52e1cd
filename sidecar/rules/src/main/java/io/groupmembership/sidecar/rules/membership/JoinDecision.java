package io.groupmembership.sidecar.rules.membership;

import io.groupmembership.protocol.api.Problem;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides what to do if a node has not accepted a join.
 *
 * <p>The rules by status:
 *
 * <ol>
 *   <li>202: a predecessor's lease is still running. Retry the request later.
 *   <li>409 with a living incarnation: another instance has this memberId. If this process has never been a member,
 *       that is its predecessor, and this instance replaces it. If the incarnation is greater than all that this
 *       process has had, that is its successor, and this instance gives way. Otherwise two processes with the same
 *       memberId would replace each other forever.
 *   <li>409 {@code older-node}: the cluster is held below the level of standby checks. Keep trying,
 *       because an upgrade may be in progress.
 *   <li>Any other 409: the membership of this instance has ended. Another instance may join.
 *   <li>425: Kubernetes does not report yet that the application next to this agent runs. Retry the request later.
 *   <li>408, 429 and all 5xx: temporary. Try another node, after the Retry-After if there is one.
 *   <li>All other 4xx: the request is wrong or not allowed, until somebody changes that.
 * </ol>
 */
sealed interface JoinDecision {
    /** The longest wait that a node can ask for with Retry-After. */
    Duration MAX_RETRY_AFTER = Duration.ofSeconds(30);

    /** Retry the request at the same node after this time. */
    record Await(Duration time) implements JoinDecision {}

    /** Retry the request at the same node, when the application may be running. */
    record AwaitApplication(Duration time, String reason) implements JoinDecision {}

    /** Retry the request at another node, after this time at the earliest. */
    record TryAnotherNode(Duration time, String reason) implements JoinDecision {}

    /** Send a new request that replaces the living incarnation. */
    record Replace(long incarnation) implements JoinDecision {}

    /** A successor has joined, so this instance ends. */
    record GiveWay(long incarnation) implements JoinDecision {}

    /** Send a new request as a new instance. */
    record UseNewInstance() implements JoinDecision {}

    /** Tell the user this, and give up. Only an injected sidecar keeps trying. */
    record Refused(String message) implements JoinDecision {}

    /**
     * @param status the response's status
     * @param retryAfter the response's Retry-After
     * @param problem the response's body
     * @param highestHeld the greatest incarnation that this process has had; 0 before the first
     */
    static JoinDecision of(int status, Optional<Duration> retryAfter, Problem problem, long highestHeld) {
        Duration requested = retryAfter.orElse(Duration.ZERO);
        Duration wait = requested.compareTo(MAX_RETRY_AFTER) > 0 ? MAX_RETRY_AFTER : requested;
        if (status == 202) {
            return new Await(wait);
        }
        if (status == 425) {
            return new AwaitApplication(wait, describe(problem));
        }
        if (problem.type().equals(Problem.TYPE_PREFIX + "older-node")) {
            return new TryAnotherNode(
                    wait, "the member's check requires that all nodes are upgraded: " + describe(problem));
        }
        if (status == 409) {
            Long living = problem.incarnation();
            if (living == null) {
                return new UseNewInstance();
            }
            return highestHeld > 0 && living > highestHeld ? new GiveWay(living) : new Replace(living);
        }
        boolean wrongRequest = status >= 400 && status < 500 && status != 408 && status != 429;
        return wrongRequest ? new Refused(describe(problem)) : new TryAnotherNode(wait, describe(problem));
    }

    private static String describe(Problem problem) {
        String field = problem.field();
        String text = field == null || problem.detail().startsWith(field)
                ? problem.detail()
                : field + ": " + problem.detail();
        return text.replaceAll("\\p{Cc}+", " ");
    }
}
