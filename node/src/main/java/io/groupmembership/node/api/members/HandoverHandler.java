package io.groupmembership.node.api.members;

import io.groupmembership.membership.Command.Amend;
import io.groupmembership.membership.Command.Amendment;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.CommandRequest.IdempotencyKey;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.Result;
import io.groupmembership.node.api.state.IdempotencyKeys;
import io.groupmembership.node.api.state.StateReader;
import io.groupmembership.node.api.state.StateWriter;
import io.groupmembership.node.raft.replica.FormatLevelException;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Handles a member's request to give up the lead. It takes away only the named fencing token, never a later one.
 *
 * <p>From {@link FormatLevel#LEVEL_3} on, the command names the token, and the state compares it. Below that level this
 * node compares it, and proposes the command without it. The node may be paused between those two steps while another
 * node handles a retry. So both use the same idempotency key, and the late command has no effect.
 *
 * <p>The amendments that callers pass include {@link #WITHOUT_TOKEN}.
 */
@ApplicationScoped
class HandoverHandler {
    static final Amendment WITHOUT_TOKEN = new Amendment.Leads(false);

    private final StateReader reads;
    private final StateWriter writes;

    HandoverHandler(StateReader reads, StateWriter writes) {
        this.reads = reads;
        this.writes = writes;
    }

    /**
     * Gives up the token. This raises the format level if the token is current and all nodes allow it. An unreachable
     * node does not block the handover, because both forms of the command lead to the same state.
     */
    CompletableFuture<Result> giveUp(Amend amend, long token, Optional<IdempotencyKey> key) {
        if (writes.level().includes(FormatLevel.LEVEL_3)) {
            return proposeWithToken(amend, token, key);
        }
        return holder(amend, token).thenCompose(holder -> {
            if (holder.isEmpty()) {
                return proposeOtherAmendments(amend, key);
            }
            return proposeWithToken(amend, token, key)
                    .exceptionallyCompose(
                            failure -> FormatLevelException.causeOf(failure).isPresent()
                                    ? compareTokenAndPropose(amend, token, key)
                                    : CompletableFuture.failedFuture(failure));
        });
    }

    /** Gives up the token without raising the format level to {@link FormatLevel#LEVEL_3}. */
    CompletableFuture<Result> giveUpAtPresentLevel(Amend amend, long token) {
        return writes.level().includes(FormatLevel.LEVEL_3)
                ? proposeWithToken(amend, token, Optional.empty())
                : compareTokenAndPropose(amend, token, Optional.empty());
    }

    /** Fails if the format level is below {@link FormatLevel#LEVEL_3}, and can't rise. */
    CompletableFuture<Result> proposeWithToken(Amend amend, long token, Optional<IdempotencyKey> key) {
        List<Amendment> amendments = amend.amendments().stream()
                .map(one -> one.equals(WITHOUT_TOKEN) ? new Amendment.GivesUp(token) : one)
                .toList();
        return propose(amend, amend.incarnation(), amendments, key);
    }

    private CompletableFuture<Result> compareTokenAndPropose(Amend amend, long token, Optional<IdempotencyKey> key) {
        return holder(amend, token).thenCompose(holder -> {
            if (holder.isEmpty()) {
                return proposeOtherAmendments(amend, key);
            }
            OptionalLong incarnation = amend.incarnation().isPresent() ? amend.incarnation() : holder;
            return propose(amend, incarnation, amend.amendments(), key.or(() -> keyOf(amend, token)));
        });
    }

    /** Proposes the rest of the request even if nothing is left, so that its key stops a late retry without a token. */
    private CompletableFuture<Result> proposeOtherAmendments(Amend amend, Optional<IdempotencyKey> key) {
        List<Amendment> others = amend.amendments().stream()
                .filter(one -> !one.equals(WITHOUT_TOKEN))
                .toList();
        return propose(amend, amend.incarnation(), others, key);
    }

    /** The incarnation of the member, if the token is its present one. */
    private CompletableFuture<OptionalLong> holder(Amend amend, long token) {
        return reads.readLatest(state -> state.member(amend.group(), amend.memberId())
                .filter(member -> member.leadOrder() == token)
                .map(member -> OptionalLong.of(member.incarnation()))
                .orElse(OptionalLong.empty()));
    }

    /**
     * Derives an idempotency key for a request without one. It is the same on all nodes, and never equals a client's
     * key.
     */
    private static Optional<IdempotencyKey> keyOf(Amend amend, long token) {
        return IdempotencyKeys.of(
                Optional.of(Long.toString(token)),
                "give up",
                Optional.empty(),
                List.of(amend.incarnation().toString(), amend.amendments().toString()),
                _ -> {});
    }

    private CompletableFuture<Result> propose(
            Amend amend, OptionalLong incarnation, List<Amendment> amendments, Optional<IdempotencyKey> key) {
        return writes.propose(
                new CommandRequest(key, new Amend(amend.group(), amend.memberId(), incarnation, amendments)));
    }
}
