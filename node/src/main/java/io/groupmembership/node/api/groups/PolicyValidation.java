package io.groupmembership.node.api.groups;

import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.detection.ClusterTiming;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.api.Policy;

/** Validates a policy before it is proposed. Absent fields get their defaults. */
public final class PolicyValidation {
    private PolicyValidation() {}

    /** Returns the policy with the seats that it needs in this cluster. */
    public static GroupPolicy policy(Policy request, ClusterTiming timing) {
        GroupPolicy policy = outlasting(request, policy(request));
        Integer max = request.seats();
        if (max != null && max != 1 && max != Member.THREE_SEATS.size()) {
            throw Problems.invalidField("seats", "must be 1 or 3, not " + max);
        }
        boolean onlyOne = max != null && max == 1;
        GroupPolicy.Seats seats = onlyOne ? GroupPolicy.Seats.ONE : timing.seatsFor(policy);
        timing.refusalReason(policy).filter(_ -> seats == GroupPolicy.Seats.ONE).ifPresent(reason -> {
            throw Problems.invalidField(
                    "intervalMillis",
                    "and misses do not fit this cluster: " + reason
                            + (onlyOne ? ", or three seats" : ": 3 always fit"));
        });
        return policy.with(seats).preempting(Boolean.TRUE.equals(request.preempt()));
    }

    private static GroupPolicy policy(Policy request) {
        Long intervalMillis = request.intervalMillis();
        Integer misses = request.misses();
        Integer maxMembers = request.maxMembers();
        return new GroupPolicy(
                within(
                        "intervalMillis",
                        intervalMillis == null ? GroupPolicy.DEFAULT.intervalMillis() : intervalMillis,
                        GroupPolicy.MIN_INTERVAL_MILLIS,
                        GroupPolicy.MAX_INTERVAL_MILLIS),
                (int) within(
                        "misses", misses == null ? GroupPolicy.DEFAULT.misses() : misses, 1, GroupPolicy.MAX_MISSES),
                (int) within(
                        "maxMembers",
                        maxMembers == null ? GroupPolicy.DEFAULT.maxMembers() : maxMembers,
                        1,
                        Limits.MAX_MEMBERS));
    }

    /**
     * Applies {@code outlastMillis}. The interval and the misses may be given too if they match the derived values, so
     * that a client can send back a policy that it has read.
     */
    private static GroupPolicy outlasting(Policy request, GroupPolicy plain) {
        Long millis = request.outlastMillis();
        if (millis == null) {
            return plain;
        }
        GroupPolicy policy = GroupPolicy.outlasting(
                within("outlastMillis", millis, GroupPolicy.MIN_OUTLAST_MILLIS, GroupPolicy.MAX_OUTLAST_MILLIS),
                plain.maxMembers());
        if ((request.intervalMillis() != null && plain.intervalMillis() != policy.intervalMillis())
                || (request.misses() != null && plain.misses() != policy.misses())) {
            throw Problems.invalidField("outlastMillis", "chooses intervalMillis and misses: leave them out");
        }
        return policy;
    }

    private static long within(String field, long value, long min, long max) {
        if (value < min || value > max) {
            throw Problems.invalidField(field, "must be " + min + " to " + max + ", not " + value);
        }
        return value;
    }
}
