package io.groupmembership.node.api.state;

import io.groupmembership.membership.Result;
import io.groupmembership.membership.Result.Refused;
import io.groupmembership.node.http.problem.ProblemException;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.request.EntityTags;
import io.groupmembership.protocol.NamespaceLimit;

/** Maps refusals by the replicated state to problems. */
public final class Refusals {
    private Refusals() {}

    /** Returns the result, or throws its problem if it is a refusal. */
    public static Result requireAccepted(Result result) {
        if (result instanceof Refused refused) {
            throw problem(refused);
        }
        return result;
    }

    public static ProblemException problem(Refused refused) {
        long number = refused.number();
        return switch (refused.reason()) {
            case OTHER_INSTANCE ->
                Problems.conflict(
                        "other-instance",
                        "another instance is a member under this memberId, with incarnation " + number
                                + ": to replace it, set replaces to this incarnation",
                        number);
            case MEMBERSHIP_ENDED ->
                Problems.conflict(
                        "membership-ended",
                        "this instance was a member, with incarnation " + number
                                + ", and no longer is: join again with a new instance");
            case GROUP_FULL ->
                Problems.conflict("group-full", "the group is full: its policy allows " + number + " members");
            case TOO_MANY_GROUPS ->
                Problems.full("too-many-groups", "the cluster is full: it holds " + number + " groups at most");
            case NOT_A_MEMBER -> Problems.notFound("not-a-member", "the group has no member with this memberId");
            case OTHER_INCARNATION ->
                Problems.conflict("other-incarnation", "the current member has incarnation " + number, number);
            case CONDITION_FAILED -> Problems.conditionFailed(number, EntityTags.of(number));
            case KEY_NOT_FOUND -> Problems.notFound("key-not-found", "the key does not exist");
            case STORE_FULL ->
                Problems.full("store-full", "the key-value store is full: it holds " + number + " bytes at most");
            case GIVEN_UP -> Problems.outcomeUnknown("this node gave up on the request");
            case IDEMPOTENCY_KEY_REUSED -> Problems.idempotencyKeyReused();
            case UNKNOWN_GROUP -> Problems.notFound("unknown-group", "the group does not exist");
            case GROUP_NOT_EMPTY ->
                Problems.conflict(
                        "group-not-empty", "the group has " + members(number) + ": only an empty group can be deleted");
            case GROUP_AWAITS_MEMBERS ->
                Problems.conflict(
                        "group-not-empty",
                        "the group waits for " + members(number)
                                + " that joined with keep: find the names among its removals (gm history), and remove each (gm leave)");
            case NOT_LEADER ->
                Problems.conflict("not-leader", "this token does not lead the group: nothing was changed");
            case TOO_MANY_HEARTBEATS ->
                Problems.full(
                        "too-many-heartbeats",
                        "members with three seats may have " + number
                                + " heartbeats a second in a cluster, and each has"
                                + " three in an interval: choose a longer interval for this group or another one");
            case TOO_MANY_SHARDS ->
                Problems.full("too-many-shards", "all groups of a cluster together may have " + number + " shards");
            case NOT_OWNER -> Problems.conflict("not-owner", "this token does not own the shard: nothing was changed");
            case NO_LEASE ->
                Problems.conflict(
                        "no-lease", "only a member with the heartbeat mode udp has a lease, and can own shards");
            case NAMESPACE_KEY_BYTES, NAMESPACE_GROUPS, NAMESPACE_MEMBERS, NAMESPACE_SHARDS, NAMESPACE_HEARTBEATS ->
                Problems.full(
                        "namespace-limit",
                        "this would exceed " + limit(refused)
                                + ": use less, or ask the cluster's administrator for more");
            case LIMITS_MANAGED ->
                Problems.conflict(
                        "limits-managed",
                        "the limits are managed as a whole: on Kubernetes, change spec.namespaceLimits of the cluster");
            case TOO_MANY_LIMITS ->
                Problems.full("too-many-limits", "at most " + number + " namespaces may have limits of their own");
            case UNKNOWN_NAMESPACE -> Problems.notFound("unknown-namespace", "the namespace has no groups and no keys");
            case NAMESPACE_NOT_EMPTY ->
                Problems.conflict(
                        "namespace-not-empty",
                        "the namespace has " + members(number)
                                + ", so nothing was deleted: stop or evict all members (--evict)");
            case DRAINED -> cannotLead("it is drained");
            case NOT_READY -> cannotLead("it is not ready");
            case REVOKED -> cannotLead("it is being removed");
            case NO_TOKEN ->
                cannotLead(
                        "it has no token. Its agent has not asked for a new one yet, or it has no lease, so that it never gets one");
            case TOO_MANY_AHEAD -> cannotLead("more than " + number + " members are ahead of it");
            case NOT_KEPT -> Problems.conflict("refused", "the member is no longer kept");
            case LAST_LIVE_NODE, UNKNOWN_NODE, TOO_MANY_NODES ->
                Problems.conflict("refused", "the cluster's current nodes do not allow it");
        };
    }

    private static ProblemException cannotLead(String reason) {
        return Problems.conflict("cannot-lead", "the member can't lead now: " + reason);
    }

    /** Names the limit of a namespace that caused the refusal. */
    public static String limit(Refused refused) {
        NamespaceLimit limit = refused.reason().limit().orElseThrow();
        return "the namespace's limit on " + limit.unit() + " (" + limit.word() + ": " + refused.number() + ")";
    }

    private static String members(long count) {
        return count + (count == 1 ? " member" : " members");
    }
}
