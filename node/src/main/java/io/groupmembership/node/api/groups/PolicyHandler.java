package io.groupmembership.node.api.groups;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.GroupView;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.detection.ClusterTiming;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.membership.state.NamespaceUsageReader;
import io.groupmembership.node.api.state.Refusals;
import io.groupmembership.node.api.state.StateWriter;
import io.groupmembership.node.http.body.CollectedBody;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.protocol.Durations;
import io.groupmembership.protocol.api.Policy;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sets and describes the heartbeat policies of groups. If a policy should have three seats (monitors for each member)
 * but can't get them, and also works with one, it gets one and a warning.
 */
@Singleton
class PolicyHandler {
    private static final String RISK = "so the death of the Raft leader may fence them";
    private static final String ABOVE_LIMIT = "three seats would exceed the limit of " + GroupPolicy.MAX_SEAT_HEARTBEATS
            + " heartbeats a second, or take the last " + GroupPolicy.RESERVED_SEAT_HEARTBEATS
            + ", which are kept for shorter policies";

    private final Replica replica;
    private final StateWriter writes;
    private final ClusterTiming timing;

    PolicyHandler(Replica replica, StateWriter writes, ClusterTiming timing) {
        this.replica = replica;
        this.writes = writes;
        this.timing = timing;
    }

    CompletableFuture<Policy> put(RoutingContext http, GroupKey group) {
        Policy requested = CollectedBody.json(http, Policy.class);
        GroupPolicy policy = PolicyValidation.policy(requested, timing);
        Optional<CommandRequest.IdempotencyKey> key =
                StateWriter.key(http, List.of(group.namespace(), group.name(), "policy"), digest -> {
                    digest.add(policy.intervalMillis()).add(policy.misses()).add(policy.maxMembers());
                    // the digest of any other policy stays the same as on older nodes
                    Optional.ofNullable(requested.seats()).ifPresent(seats -> digest.add(seats.toString()));
                    if (policy.preempts()) {
                        digest.add("preempt");
                    }
                    if (policy.outlasts()) {
                        digest.add(policy.outlastMillis());
                    }
                });
        if (policy.seats() != GroupPolicy.Seats.THREE_IF_ROOM) {
            return put(key, group, policy, null);
        }
        CommandRequest request = new CommandRequest(Optional.empty(), new Command.PutPolicy(group, policy));
        Optional<Result> refusal = replica.read(state -> state.resultIfUnchanged(request));
        if (refusal.isPresent()) {
            return putWithOneSeat(key, group, policy, aboveLimit(refusal));
        }
        return put(key, group, policy, null);
    }

    private CompletableFuture<Policy> putWithOneSeat(
            Optional<CommandRequest.IdempotencyKey> key, GroupKey group, GroupPolicy policy, String reason) {
        return put(key, group, policy.with(GroupPolicy.Seats.ONE), "members have one seat, " + RISK + ": " + reason);
    }

    private CompletableFuture<Policy> put(
            Optional<CommandRequest.IdempotencyKey> key, GroupKey group, GroupPolicy policy, @Nullable String warning) {
        return writes.propose(new CommandRequest(key, new Command.PutPolicy(group, policy)))
                .thenApply(result -> {
                    Refusals.requireAccepted(result);
                    return answer(
                            policy,
                            warning != null ? warning : replica.read(state -> slowMembers(state, group, policy)));
                });
    }

    static Policy describe(MembershipState state, GroupKey group) {
        GroupPolicy policy = state.policy(group);
        long aboveLimit = policy.seats() != GroupPolicy.Seats.THREE_IF_ROOM
                ? 0
                : members(state, group).stream()
                        .filter(member -> member.spec().supportsSeats() && !member.hasSeats())
                        .count();
        return answer(
                policy,
                aboveLimit > 0
                        ? have(aboveLimit) + " one seat, " + RISK + ": "
                                + aboveLimit(new NamespaceUsageReader(state).refusalOfSeats(group))
                        : slowMembers(state, group, policy));
    }

    private static String aboveLimit(Optional<Result> refusal) {
        return refusal.orElse(null) instanceof Result.Refused refused
                        && refused.reason().limit().isPresent()
                ? "three seats would exceed " + Refusals.limit(refused)
                : ABOVE_LIMIT;
    }

    private static @Nullable String slowMembers(MembershipState state, GroupKey group, GroupPolicy policy) {
        GroupPolicy slow = policy.singleSeatFallback();
        long count = slow.equals(policy)
                ? 0
                : members(state, group).stream()
                        .filter(member -> policy.forMember(member.spec()).equals(slow))
                        .count();
        return count == 0
                ? null
                : have(count) + " one seat and the policy " + Durations.text(slow.intervalMillis()) + " x "
                        + slow.misses() + ": three seats need a current agent with the heartbeat mode udp";
    }

    private static List<Member> members(MembershipState state, GroupKey group) {
        return state.view(group).map(GroupView::members).orElse(List.of());
    }

    private static String have(long members) {
        return members + (members == 1 ? " member has" : " members have");
    }

    private static Policy answer(GroupPolicy policy, @Nullable String warning) {
        return new Policy(
                policy.intervalMillis(),
                policy.misses(),
                policy.maxMembers(),
                policy.seats() == GroupPolicy.Seats.ONE ? null : Member.THREE_SEATS.size(),
                warning,
                policy.preempts() ? true : null,
                policy.outlasts() ? policy.outlastMillis() : null);
    }
}
