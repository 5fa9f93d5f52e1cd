package io.groupmembership.node.api.state;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.Result.Refusal;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.http.auth.AccessGrant;
import io.groupmembership.node.http.request.RequestHeaders;
import io.groupmembership.node.raft.replica.Replica;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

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

    /** The member's metadata, as far as this node knows. */
    public Map<String, String> metadata(GroupKey group, String memberId) {
        return replica.read(state -> state.member(group, memberId)
                .map(member -> member.spec().metadata())
                .orElse(Map.of()));
    }

    /** Returns the format level, as far as this node knows it. */
    public FormatLevel level() {
        return replica.read(MembershipState::level);
    }

    private static Result requireApplied(Result result) {
        if (result instanceof Result.Refused refused
                && (refused.reason() == Refusal.GIVEN_UP || refused.reason() == Refusal.IDEMPOTENCY_KEY_REUSED)) {
            throw Refusals.problem(refused);
        }
        return result;
    }
}
