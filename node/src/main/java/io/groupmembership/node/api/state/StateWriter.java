package io.groupmembership.node.api.state;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.Result.Refusal;
import io.groupmembership.membership.state.KeptMembers;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.http.auth.AccessGrant;
import io.groupmembership.node.http.request.RequestHeaders;
import io.groupmembership.node.raft.replica.FormatLevelException;
import io.groupmembership.node.raft.replica.Replica;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Proposes validated commands, under the client's Idempotency-Key if there is one. */
@ApplicationScoped
public class StateWriter {
    private final Replica replica;

    public StateWriter(Replica replica) {
        this.replica = replica;
    }

    /**
     * @param resource the decoded names of the path
     * @param content adds the request's content to the fingerprint of the request
     * @return the result; fails with a problem if this node gave up on the batch, or if the key was already used for
     *     another request
     */
    public CompletableFuture<Result> propose(
            RoutingContext http, List<String> resource, Consumer<RequestDigest> content, Command command) {
        return propose(new CommandRequest(key(http, resource, content), command));
    }

    public CompletableFuture<Result> propose(CommandRequest request) {
        return replica.submit(request).thenApply(StateWriter::requireApplied);
    }

    /**
     * Returns a handler for {@code exceptionallyCompose} that falls back to an older form of a command if a node is
     * older, or holds the format level. It does not fall back if a node is merely unreachable, because the weaker form
     * would stay in effect after that node is back.
     */
    public static <T> Function<Throwable, CompletableFuture<T>> ifLevelIsTooLow(
            Supplier<CompletableFuture<T>> olderForm) {
        return failure -> FormatLevelException.causeOf(failure)
                .filter(cause -> !cause.isUndecided())
                .map(_ -> olderForm.get())
                .orElseGet(() -> CompletableFuture.failedFuture(failure));
    }

    /** The key for the request's Idempotency-Key, if it has one. */
    public static Optional<CommandRequest.IdempotencyKey> key(
            RoutingContext http, List<String> resource, Consumer<RequestDigest> content) {
        return IdempotencyKeys.of(
                RequestHeaders.single(http.request(), IdempotencyKeys.HEADER),
                http.request().method().name(),
                AccessGrant.of(http).map(grant -> grant.caller().id()),
                resource,
                content);
    }

    /** The format level, as far as this node knows. It may be higher by now, but never lower. */
    public FormatLevel level() {
        return replica.read(MembershipState::level);
    }

    /** Whether the member rejoins after a crash, as far as this node knows. */
    public boolean isKept(GroupKey group, String memberId) {
        return replica.read(state -> KeptMembers.isKept(state, group, memberId));
    }

    /** The member's metadata, as far as this node knows. */
    public Map<String, String> metadata(GroupKey group, String memberId) {
        return replica.read(state -> state.member(group, memberId)
                .map(member -> member.spec().metadata())
                .orElse(Map.of()));
    }

    private static Result requireApplied(Result result) {
        if (result instanceof Result.Refused refused
                && (refused.reason() == Refusal.GIVEN_UP || refused.reason() == Refusal.IDEMPOTENCY_KEY_REUSED)) {
            throw Refusals.problem(refused);
        }
        return result;
    }
}
